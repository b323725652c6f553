/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/new_log.h"

#include <string.h>
#include <unistd.h>

#include "lib/activate/scrub_legs.h"
#include "lib/locking/lvmlockd.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"
#include "lib/mirror/leg_view.h"

static void offline_inherit(const struct mir *mir, const struct mir *other, uint32_t *offline)
{
	struct mir_legs legs;
	struct leg_view view;

	mir_legs_get(mir, &legs);
	leg_view_read(other, &view);
	for_each_leg(theirs, view.states.offline & ~view.states.diverged)
		for_each_leg(nr, leg_set_all(&legs.set))
			if (mir_subs_share_pv(mir_legs_sub(mir, &legs, nr),
					      mir_legs_sub(other, &view.legs, theirs)))
				*offline |= leg_bit(nr);
}

/* An array that is in maintenance gets no I/O from a new mirror either. */
static void offline_find(const struct mir *mir, const char *text, uint32_t *offline)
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
		offline_inherit(mir, other, offline);
		mir_free(other);
	}
	if (tree)
		dm_config_destroy(tree);
}

int new_log_write(const struct mir *mir, const char *text, enum log_start start,
		  struct cm_errmsg *err)
{
	const struct lvmlockd_lv lv = {
		.vg_name = mir->vg_name, .vg_lock_args = mir->vg_lock_args, .lv_name = mir->lv_name,
		.lv_uuid = mir->lv_uuid,
		.lv_lock_args = *mir->lv_lock_args ? mir->lv_lock_args : "dlm",
	};
	int fd = -1, r = strcmp(mir->lock_type, "dlm") != 0 ? 0 : lvmlockd_lv_hold(&lv, &fd, err);
	uint32_t offline = 0;

	if (r)
		return r;
	if (leg_subs_missing(mir))
		offline_find(mir, text, &offline);
	r = log_init(mir, start, offline, err);
	if (fd >= 0)
		(void)close(fd);
	if (!r && start == LOG_START_NOSYNC)
		scrub_legs_store_nosync(mir);
	else if (!r)
		scrub_legs_store_resync(mir);
	return r;
}
