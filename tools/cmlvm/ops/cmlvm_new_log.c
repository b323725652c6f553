/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_new_log.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/activate/leg_wipe.h"
#include "lib/activate/sparse_leg.h"
#include "lib/edit/new_tag.h"
#include "lib/locking/lvmlockd.h"
#include "tools/cmlvm/cli/cmlvm_cached.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

struct completion {
	struct new_log *log;
	bool is_done;
};

/* A cached text names the devices that clvmd would use. clvmd also records --nosync for scrubs. */
static bool is_direct(const struct new_log *log)
{
	const char *backup = opts_value(log->opts, "autobackup"); /* "y" overrides lvm.conf */
	char *text = cached_text(log->lv->vg, NULL, log->opts);
	bool is_possible = text && log->start != LOG_START_NOSYNC && (!backup || *backup == 'n');

	free(text);
	return is_possible;
}

/* Plain LVM ignores the tag, so only the LV's lock shows that no node has activated it. */
static int log_write(struct new_log *log, const struct mir *mir, struct cm_errmsg *err)
{
	const struct lvmlockd_lv lock = {
		.vg_name = mir->vg_name, .vg_lock_args = mir->vg_lock_args, .lv_name = mir->lv_name,
		.lv_uuid = mir->lv_uuid, .lv_lock_args = "dlm",
	};
	int fd, r = lvmlockd_lv_hold(&lock, &fd, err);

	if (r)
		return r;
	r = log_init(mir, log->start, 0, err);
	log->are_legs_blank = !r && mir->has_log && log->start == LOG_START_EMPTY &&
			      sparse_start_is_safe(mir) && leg_is_blank(&mir->leg[0]);
	(void)close(fd);
	return r;
}

/* Anything unexpected is left to clvmd and LVM. */
static int completion_edit(void *ctx, const char *committed, char **edited)
{
	struct completion *c = ctx;
	const struct vg_lv *lv = c->log->lv;
	char *text = cached_text(lv->vg, lv->lv, c->log->opts);
	struct mir *mir = NULL;
	struct cm_errmsg err;
	int r;

	if (text && !mir_from_text(text, lv->vg, lv->lv, &mir, &err) &&
	    !strcmp(mir->dm_uuid, lv->dm_uuid))
		*edited = new_tag_remove(committed, mir->lv_uuid, c->log->skips_autoactivation);
	c->is_done = mir && *edited;
	r = c->is_done ? log_write(c->log, mir, &err) : 0;
	if (r)
		(void)fprintf(stderr, "  Cannot create %s/%s: %s.\n", lv->vg, lv->lv, err.text);
	mir_free(mir);
	free(text);
	return r ? STOCK_FAILED : STOCK_OK;
}

static int log_request(const struct new_log *log)
{
	if (log->start == LOG_START_EMPTY)
		return clvmd_initlog_empty(log->lv);
	return clvmd_initlog(log->lv, log->start == LOG_START_NOSYNC);
}

int new_log_finish(struct new_log *log)
{
	struct completion c = { log, false };
	int code = STOCK_OK;

	if (is_direct(log))
		code = metadata_patch(log->lv->vg, "lvcreate", log->opts, completion_edit, &c);
	if (code != STOCK_OK || c.is_done)
		return code;
	if (!log->is_core && log_request(log))
		return STOCK_FAILED;
	if (log->skips_autoactivation)
		code = act_stock("lvchange", "--setautoactivation=n", log->lv, log->opts);
	if (code == STOCK_OK)
		code = act_stock("lvchange", "--deltag=" MIR_TAG_NEW, log->lv, log->opts);
	return code;
}
