/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_leave.c - legs leave a mirror: they are gone, or an LV (mir_split.c). With one left it is no
 * mirror. Or its log leaves it. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/metadata/mir_sub.h"
#include "lib/mirror/mir_legs.h"

struct leaving {
	const char *const *leg_lv;
	uint32_t leg_lv_count;
	const char *new_lv;
};

/* ---- the list `mirrors`: a name and an extent for each leg ---- */

static int unlist(struct mir_edit *e, const struct dm_config_node *seg, const char *name)
{
	struct dm_config_node *list = mir_edit_child(seg, "mirrors", true);
	struct dm_config_value *count = mir_edit_child(seg, "mirror_count", true)->v;
	struct dm_config_value **at = &list->v;

	while (*at && strcmp((*at)->v.str, name))
		at = &(*at)->next->next;
	if (!*at) {
		cm_err_set(e->src.err, "%s/%s is not a leg of %s", e->src.vg_name, name,
			   e->mir->lv_name);
		return -ENOENT;
	}
	if (count->v.i == 1) {
		cm_err_set(e->src.err, "the last leg of %s/%s cannot be removed", e->src.vg_name,
			   e->mir->lv_name);
		return -EINVAL;
	}
	*at = (*at)->next->next;
	count->v.i--;
	return 0;
}

/* ---- one leg is left ---- */

/* @mirror gets the segments of its last image, which goes. */
static void become_linear(struct mir_edit *e, struct dm_config_node *mirror)
{
	const struct dm_config_node *seg = mir_edit_child(mirror, "segment1", false);
	const struct dm_config_node *list = mir_edit_child(seg, "mirrors", true);
	struct dm_config_node *leg = mir_edit_child(e->lvs, list->v->v.str, false);

	mir_edit_unlink(e, leg);
	mir_edit_segments_take(mirror, leg);
}

/* Plain LVM activates a linear LV, and would silently skip it until clvmd clears the marks. */
static int marks_drop(struct mir_edit *e, struct dm_config_node *lv)
{
	for (uint32_t i = 0; i < mir_sub_count(e->mir); i++) {
		const char *tag = mir_src_join(&e->src, STALE_TAG_LEG, mir_sub_at(e->mir, i)->uuid);

		if (!tag)
			return -ENOMEM;
		mir_edit_tag_drop(lv, tag);
	}
	/* With snapshots, the flag may stand for a stale leg of a store. */
	if (e->mir->snapshot_count || !mir_src_has_word(lv, "tags", STALE_TAG_SKIP))
		return 0;
	mir_edit_tag_drop(lv, STALE_TAG_SKIP);
	return mir_edit_word_set(e, lv, "flags", "ACTIVATION_SKIP", false);
}

/* ---- copies of a mirrored log; masks are of mir->log_copy ---- */

static uint32_t copies_named(const struct mir *mir, const char *name)
{
	for (uint32_t i = 0; mir->log_count > 1 && i < mir->log_count; i++)
		if (!strcmp(mir->log_copy[i].lv_name, name))
			return leg_bit(i);
	return 0;
}

static uint32_t copies_leaving(const struct mir *mir, const struct leaving *leaving)
{
	struct mir_legs legs;
	uint32_t copies = 0;

	mir_legs_get(mir, &legs);
	for (uint32_t i = 0; i < leaving->leg_lv_count; i++) {
		copies |= copies_named(mir, leaving->leg_lv[i]);
		for_each_leg(nr, legs.set.images & legs.set.logs)
			if (!strcmp(mir->leg[nr].lv_name, leaving->leg_lv[i]))
				copies |= leg_bit(legs.copy[nr]);
	}
	/* One stays, even if none of the remaining legs has a copy. */
	return copies == leg_bit(mir->log_count) - 1 ? copies & ~1u : copies;
}

static int copies_leave(struct mir_edit *e, const struct leaving *leaving)
{
	const struct mir *mir = e->mir;
	uint32_t count = mir->log_count;

	for_each_leg(i, copies_leaving(mir, leaving)) {
		struct dm_config_node *log = mir_edit_child(e->lvs, mir->log_name, false);
		int r = unlist(e, mir_edit_child(log, "segment1", false), mir->log_copy[i].lv_name);

		if (r)
			return r;
		mir_edit_unlink(e, mir_edit_child(e->lvs, mir->log_copy[i].lv_name, false));
		if (--count == 1)
			become_linear(e, log);
	}
	return 0;
}

static bool is_the_log(const struct mir_edit *e, const struct leaving *leaving)
{
	return leaving->leg_lv_count == 1 && !leaving->new_lv && e->mir->has_log &&
	       !strcmp(leaving->leg_lv[0], e->mir->log_name);
}

static int leave(struct mir_edit *e, const void *arg)
{
	struct dm_config_node *copy = NULL;	/* of the mirror as it was, for what is split off */
	const struct leaving *leaving = arg;
	int r = 0;

	if (is_the_log(e, leaving)) {
		mir_edit_value_drop(e->count->parent, "mirror_log");
		mir_edit_log_unlink(e);
		return 0;
	}
	if (leaving->new_lv) {
		copy = dm_config_clone_node(e->tree, e->lv, 0);
		r = copy ? 0 : -ENOMEM;
	}
	for (uint32_t i = 0; !r && i < leaving->leg_lv_count; i++) {
		if (!leaving->new_lv && copies_named(e->mir, leaving->leg_lv[i]))
			continue;
		r = unlist(e, e->count->parent, leaving->leg_lv[i]);
		if (!r && !leaving->new_lv)
			mir_edit_unlink(e, mir_edit_child(e->lvs, leaving->leg_lv[i], false));
	}
	if (!r && leaving->new_lv)
		r = mir_edit_split(e, copy, leaving->leg_lv, leaving->leg_lv_count,
				   leaving->new_lv);
	if (r || e->count->v->v.i > 1)
		return r ? r : copies_leave(e, leaving);
	mir_edit_log_unlink(e);
	become_linear(e, e->lv);
	return marks_drop(e, e->lv);
}

int mir_edit_leave(const char *text, const char *vg_name, const char *lv_name,
		   const char *const *leg_lv, uint32_t leg_lv_count, const char *new_lv,
		   char **out, struct cm_errmsg *err)
{
	struct leaving leaving = { leg_lv, leg_lv_count, new_lv };
	MIR_AUTO *mir = NULL;
	int r;

	CM_ASSERT(leg_lv_count);
	r = mir_edit_run(text, vg_name, lv_name, leave, &leaving, out, err);
	if (r || !new_lv)
		return r;
	r = mir_any_from_text(*out, vg_name, new_lv, &mir, err);
	if (!r)
		return 0;
	free(*out);
	*out = NULL;
	return r == -ENOMEM ? r : -EBADMSG;
}
