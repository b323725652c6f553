/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_log_copies.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/conf.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/edit/mir_edit.h"
#include "lib/lvm/lvm_version.h"
#include "lib/metadata/shadow_vg.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_newlegs.h"
#include "tools/cmlvm/ops/cmlvm_placement.h"

#define STATUS_TIMEOUT_S 10

enum log_copies log_copies_asked(const struct opts *opts)
{
	const char *type = opts_value(opts, "mirrorlog");

	if (type && !strcmp(type, "mirrored"))
		return LOG_COPIES_NEEDED;
	return type || opts_has(opts, "corelog") ? LOG_COPIES_NONE : LOG_COPIES_WANTED;
}

struct node_format {
	unsigned long format;
	struct cm_errmsg reason;
};

/* The node's object comes before those of its mirrors. */
static void format_line(void *ctx, const char *key, const char *value)
{
	struct node_format *node = ctx;

	if (!node->format && !strcmp(key, "log_format"))
		node->format = strtoul(value, NULL, 10);
	else if (!*node->reason.text && !strcmp(key, "format_reason"))
		cm_err_set(&node->reason, " (%s)", value);
}

static bool is_format_pinned(void)
{
	struct cm_errmsg ignored;
	struct conf conf;

	conf_defaults(&conf);
	return !conf_read(CM_CONF_FILE, &conf, &ignored) && conf.log_format == 1;
}

static bool format_suffices(struct cm_errmsg *err)
{
	struct node_format node = { .format = 0 };

	if (!is_format_pinned() &&
	    !ctl_client_call(CLVMD_SOCKET, "status", STATUS_TIMEOUT_S, format_line, &node, err) &&
	    node.format >= 2)
		return true;
	cm_err_set(err, "it needs log format 2 on every node%s; see log_format in cmirror.conf(5)",
		   node.reason.text);
	return false;
}

bool log_copies_are_supported(void)
{
	struct cm_errmsg ignored;

	return format_suffices(&ignored);
}

static int obstacle_report(enum log_copies copies, const struct opts *opts, const char *reason)
{
	if (copies == LOG_COPIES_NEEDED) {
		(void)fprintf(stderr, "  --mirrorlog mirrored: %s.\n", reason);
		return STOCK_FAILED;
	}
	if (!opts_has(opts, "quiet"))
		(void)fprintf(stderr, "  WARNING: The log is not mirrored: %s.\n", reason);
	return STOCK_OK;
}

int log_copies_check(enum log_copies *copies, const struct opts *opts)
{
	enum log_copies asked = *copies;
	struct cm_errmsg err;

	*copies = LOG_COPIES_NONE;
	/* With these settings, the administrator has chosen a single log as the default. */
	if (asked == LOG_COPIES_NONE ||
	    (asked == LOG_COPIES_WANTED &&
	     (is_format_pinned() || settings_bool(SEPARATE_LOG, false))))
		return STOCK_OK;
	if (!format_suffices(&err))
		return obstacle_report(asked, opts, err.text);
	*copies = asked;
	return STOCK_OK;
}

/*
 * Copies on other PVs would fail independently of the legs. A split of the storage link could then
 * leave the current leg in one site and the current log in the other, and stop both.
 */
void log_copies_warn_not_separate(const struct vg_lv *lv)
{
	if (settings_bool(SEPARATE_LOG, false))
		(void)fprintf(stderr, "  WARNING: The mirrored log of %s/%s has its copies on the "
			      "legs' PVs, despite " SEPARATE_LOG ". For a separate log, use "
			      "--mirrorlog disk.\n", lv->vg, lv->lv);
}

bool log_copies_suffice(enum log_copies copies, const struct opts *opts)
{
	const char *extents = opts_value(opts, "extents");

	return copies && opts->positional_count < 2 && !(extents && strchr(extents, '%')) &&
	       !settings_bool(SEPARATE_LOG, false);
}

int log_copies_lvcreate(const char *vg, struct args *words, enum log_copies *copies,
			const struct opts *opts, void (*row)(void *ctx, const char *line),
			void *ctx)
{
	int code = metadata_run_lvcreate(vg, words, opts, row, ctx);

	if (!metadata_refused_vg())
		return code;
	if (*copies) {
		*copies = LOG_COPIES_NEEDED;
		if (!args_hold(words, "--corelog"))
			args_add(words, "--corelog");
		args_add(words, SHADOW_ABSENT_LEGS);
	} else if (!args_hold(words, "--corelog") && !args_hold(words, "--mirrorlog=core")) {
		(void)fputs("  While PVs are missing, a new mirror cannot have a single disk log: "
			    "use --mirrorlog mirrored.\n", stderr);
		stock_close();
		return code;
	}
	return metadata_run_partial(vg, words, opts, row, ctx);
}

struct creation {
	const struct vg_lv *lv;
	struct log_request request;
	bool is_degraded, lacks_log;
	int result;
	struct cm_errmsg err;
};

static int creation_edit(void *ctx, const char *text, char **edited)
{
	struct creation *c = ctx;
	struct mir *mir = NULL;
	char *ordered = NULL;

	c->result = mir_from_text(text, c->lv->vg, c->lv->lv, &mir, &c->err);
	if (!c->result && !mir->is_new) {
		cm_err_set(&c->err, "another command has changed %s/%s", c->lv->vg, c->lv->lv);
		c->result = -ESTALE;
	}
	c->lacks_log = !c->result && !mir->has_log;
	c->is_degraded = !c->result && mir_check_complete(mir, &c->err);
	if (c->is_degraded)
		c->result = mir_edit_present_first(text, c->lv->vg, c->lv->lv, &ordered, &c->err);
	if (!c->result)
		c->result = mir_edit_log_copies(ordered ? ordered : text, c->lv->vg, c->lv->lv,
						&c->request, edited, &c->err);
	free(ordered);
	mir_free(mir);
	return STOCK_OK;
}

/* A size in percent is an upper limit, so the legs give up the extents that the copies need. */
static bool legs_shorten(const struct vg_lv *lv, const struct opts *opts)
{
	const char *extents = opts_value(opts, "extents"), *stripes = opts_value(opts, "stripes");
	struct args words = ARGS_EMPTY;
	struct cm_errmsg ignored;
	struct legs legs;
	bool is_done;

	if (!extents || !strchr(extents, '%'))
		return false;
	is_done = legs_read(lv, opts, &legs) == STOCK_OK;
	args_add(&words, "lvreduce");
	args_add(&words, "--force");
	args_addf(&words, "--extents=-%" PRIu64, (stripes ? strtoul(stripes, NULL, 10) : 1) *
		  newlegs_log_extents(legs.extent_bytes, legs.lv_bytes, legs.region_bytes,
				      &ignored));
	if (lvm_has(LVM_FS_CHECK))
		args_add(&words, "--fs=ignore");
	opts_emit_only(opts, "autobackup " OPTS_EVERYWHERE, &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	is_done = is_done && metadata_run(&words, opts, NULL, NULL) == STOCK_OK;
	args_free(&words);
	legs_free(&legs);
	return is_done;
}

int log_copies_create(const struct vg_lv *lv, enum log_copies copies, const struct opts *opts)
{
	struct creation c = { .lv = lv, .request.is_new = true };
	struct args named = ARGS_EMPTY;
	int code;

	if (copies == LOG_COPIES_NONE)
		return STOCK_OK;
	code = newlegs_named_pvs(lv, opts, &named);
	c.request.pv = (const char *const *)named.word;
	c.request.pv_count = (uint32_t)named.count;
	if (code == STOCK_OK)
		code = metadata_edit(lv->vg, opts, creation_edit, &c);
	if (c.result == -ENOSPC && copies == LOG_COPIES_NEEDED && legs_shorten(lv, opts))
		code = metadata_edit(lv->vg, opts, creation_edit, &c);
	args_free(&named);
	if (c.result && c.lacks_log && copies == LOG_COPIES_WANTED)
		return LOG_COPIES_RETRY;
	if (code == STOCK_OK && !c.result)
		log_copies_warn_not_separate(lv);
	if (code == STOCK_OK && !c.result && c.is_degraded)
		(void)fprintf(stderr, "  WARNING: %s/%s has a leg on a missing PV, and is degraded "
			      "until that PV is back.\n", lv->vg, lv->lv);
	return code == STOCK_OK && c.result ? obstacle_report(copies, opts, c.err.text) : code;
}
