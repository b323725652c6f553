/* SPDX-License-Identifier: GPL-2.0-only */
/* work_misc.c - initlog and resolve. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "daemons/clvmd/worker/scrub_legs.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/activate/log_init.h"
#include "lib/locking/lvmlockd.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"
#include "lib/mirror/leg_view.h"

/* ---- initlog ---- */

static uint32_t offline_legs;	/* of the new mirror */

static void offline_inherit(const struct mir *mir, const struct mir *other)
{
	struct mir_legs legs;
	struct leg_view view;

	mir_legs_get(mir, &legs);
	leg_view_read(other, &view);
	for_each_leg(theirs, view.states.offline & ~view.states.diverged)
		for_each_leg(nr, leg_set_all(&legs.set))
			if (mir_subs_share_pv(mir_legs_sub(mir, &legs, nr),
					      mir_legs_sub(other, &view.legs, theirs)))
				offline_legs |= leg_bit(nr);
}

/* An array that is in maintenance gets no I/O from a new mirror either. */
static void offline_find(const struct mir *mir, const char *text)
{
	struct dm_config_tree *tree = metadata_parse(text);
	const struct dm_config_node *vg = tree ? mir_src_vg(tree, mir->vg_name) : NULL;
	const struct dm_config_node *lvs = vg ? mir_src_child(vg, "logical_volumes") : NULL;
	struct cm_errmsg ignored;
	struct mir *other;

	for (const struct dm_config_node *lv = lvs ? lvs->child : NULL; lv; lv = lv->sib) {
		if (!mir_src_has_word(lv, "status", "VISIBLE") ||
		    mir_any_from_tree(tree, mir->vg_name, lv->key, &other, &ignored))
			continue;
		offline_inherit(mir, other);
		mir_free(other);
	}
	if (tree)
		dm_config_destroy(tree);
}

static int initlog_prepare(struct work *w, struct cm_errmsg *err)
{
	char *text = NULL;
	int r = work_read_mir(w, err);	/* under the VG lock: nothing checks the extents again */

	if (!r && leg_subs_missing(w->mir))
		r = metadata_read(w->vg, METADATA_PROGRAM, &text, err);
	if (text)
		offline_find(w->mir, text);
	free(text);
	return r;
}

static enum log_start log_start_of(const struct work *w)
{
	if (w->is_sync)
		return LOG_START_NOSYNC;
	return w->is_empty ? LOG_START_EMPTY : LOG_START_RESYNC;
}

/* Another node may have the mirror exclusively, by stock lvm: only its lock tells. */
static int initlog_go(struct work *w, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	struct lvmlockd_lv lv = {
		.vg_name = w->vg, .vg_lock_args = mir->vg_lock_args, .lv_name = w->lv,
		.lv_uuid = mir->lv_uuid,
		.lv_lock_args = *mir->lv_lock_args ? mir->lv_lock_args : "dlm",
	};
	int fd = -1, r = strcmp(mir->lock_type, "dlm") ? 0 : lvmlockd_lv_hold(&lv, &fd, err);

	if (!r)
		r = log_init(mir, log_start_of(w), offline_legs, err);
	if (fd >= 0)
		(void)close(fd);
	if (!r && w->is_sync)
		scrub_legs_store_nosync(mir);
	else if (!r)
		scrub_legs_store_resync(mir);
	return r;
}

const struct work_ops work_initlog_ops = {
	.verb = "initlog", .prepare = initlog_prepare, .go = initlog_go,
};

/* ---- resolve: vg/lv to its dm uuid ---- */

static int resolve_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = work_read_any_cached(w, err);	/* a linear LV may become a mirror */

	if (!r)
		work_say("found %s", w->mir->dm_uuid);
	return r;
}

const struct work_ops work_resolve_ops = { .verb = "resolve", .prepare = resolve_prepare };
