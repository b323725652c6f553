/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/stale_mark.h"

#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/metadata_search.h"
#include "lib/metadata/mir_sub.h"
#include "lib/metadata/move.h"
#include "lib/mirror/mir_legs.h"
#include "lib/mirror/rollback.h"
#include "lib/mirror/vg_policy.h"

#define TAGS_PER_COMMAND 48U	/* liblvm2cmd takes 64 words */

/* What lies on a PV. An area is one stripe of one segment. */
struct pv_use {
	uint32_t areas, stale_areas, down_areas;
	const char *raid_lv;		/* a sub-LV of a RAID LV */
	const char *inactive_lv;	/* a mirror with a stale leg that does not run here */
	bool is_needed;			/* by an LV that cannot start without it */
	bool has_stale_origin;		/* or store: a snapshot's name bypasses the skip flag */
	bool is_hidden;			/* from the command at hand */
};

struct planner {
	const struct stale_input *in;
	const struct dm_config_tree *tree;
	struct mir_src src;
	struct stale_plan *plan;
	struct stale_step **tail;
	struct pv_use *use;		/* in the order of in->pvs */
	const char *stale_lvs;		/* "/NAME/NAME/" for those that will have a stale mark */
	bool is_rebuilding;
	int error;
};

static bool leg_has_tag(const struct mir *mir, const struct mir_sub *sub, const char *prefix)
{
	size_t len = strlen(prefix);

	for (const char **tag = mir->tag; tag && *tag; tag++)
		if (!strncmp(*tag, prefix, len) && !strcmp(*tag + len, sub->uuid))
			return true;
	return false;
}

bool stale_leg_is_marked(const struct mir *mir, const struct mir_sub *sub)
{
	return leg_has_tag(mir, sub, STALE_TAG_LEG);
}

bool stale_leg_needs_comparison(const struct mir *mir, const struct mir_sub *sub)
{
	return leg_has_tag(mir, sub, STALE_TAG_COMPARE);
}

static uint32_t legs_with_tag(const struct mir *mir, const char *prefix)
{
	struct mir_legs legs;
	uint32_t tagged = 0;

	mir_legs_get(mir, &legs);
	for_each_leg(nr, leg_set_all(&legs.set))
		if (leg_has_tag(mir, mir_legs_sub(mir, &legs, nr), prefix))
			tagged |= leg_bit(nr);
	return tagged;
}

uint32_t stale_legs_marked(const struct mir *mir)
{
	return legs_with_tag(mir, STALE_TAG_LEG);
}

uint32_t stale_legs_offline(const struct mir *mir)
{
	return legs_with_tag(mir, STALE_TAG_OFFLINE) & stale_legs_marked(mir);
}

void stale_mirror_fill(struct stale_mirror *mirror, const struct cml_legs_status *status)
{
	const struct leg_states *states = &status->states;

	mirror->set = status->set;
	mirror->stale = legs_behind(status);
	mirror->added = leg_set_real(&status->set) & ~states->current & ~mirror->stale;
	mirror->down = mirror->stale & ~states->live;
	if (status->set.logs || !states->gen)
		return;
	/* The next start takes the first unmarked leg as its source. */
	mirror->stale |= mirror->added & (leg_bit(leg_next(states->current, 0)) - 1);
	mirror->offline = mirror->stale & states->offline;
	mirror->has_failed_move = leg_set_temporary(&status->set) & ~states->live;
}

bool stale_text_has_marks(const char *text)
{
	return metadata_has_tag_prefix(text, STALE_TAG_LEG) ||
	       metadata_has_tag_prefix(text, STALE_TAG_SKIP) ||
	       metadata_has_tag_prefix(text, STALE_TAG_PV) ||
	       metadata_has_tag_prefix(text, STALE_TAG_COMPARE) || rollback_text_is_tagged(text);
}

static void out_of_memory(struct planner *p)
{
	cm_err_set(p->src.err, "out of memory");
	p->error = -ENOMEM;
}

static CM_PRINTF(2, 3) const char *format(struct planner *p, const char *fmt, ...)
{
	char *text, *copy = NULL;
	va_list args;

	va_start(args, fmt);
	if (vasprintf(&text, fmt, args) >= 0) {
		copy = dm_pool_strdup(p->src.mem, text);
		free(text);
	}
	va_end(args);
	if (!copy)
		out_of_memory(p);
	return copy ? copy : "";
}

/* What follows @prefix in @tag, or NULL. */
static const char *tag_suffix(const struct dm_config_value *tag, const char *prefix)
{
	if (tag->type != DM_CFG_STRING || strncmp(tag->v.str, prefix, strlen(prefix)))
		return NULL;
	return tag->v.str + strlen(prefix);
}

static const char *tagged_leg(const struct dm_config_value *tag)
{
	return tag_suffix(tag, STALE_TAG_LEG) ?: tag_suffix(tag, STALE_TAG_COMPARE) ?:
	       tag_suffix(tag, STALE_TAG_OFFLINE);
}

static bool has_tag(struct planner *p, const struct dm_config_node *node, const char *prefix,
		    const char *uuid)
{
	return mir_src_has_word(node, "tags", format(p, "%s%s", prefix, uuid));
}

/* pvs->count if there is no such PV. */
static uint32_t pv_index(const struct vgtext_pvs *pvs, const char *uuid)
{
	uint32_t i = 0;

	while (i < pvs->count && strcmp(pvs->pv[i].uuid, uuid))
		i++;
	return i;
}

static const char *devices_list(struct planner *p)
{
	const char *list = "";

	for (uint32_t i = 0; i < p->in->pvs->count; i++)
		if (*p->in->pvs->pv[i].path == '/' && !p->use[i].is_hidden)
			list = format(p, "%s%s%s", list, *list ? "," : "", p->in->pvs->pv[i].path);
	return list;
}

static struct stale_step *step_add(struct planner *p, const char *words, const char *message)
{
	struct stale_step *step = dm_pool_alloc(p->src.mem, sizeof(*step));

	if (!step) {
		out_of_memory(p);
		return NULL;
	}
	*step = (struct stale_step){ *p->tail, words, devices_list(p), message, NULL, false };
	*p->tail = step;
	p->tail = &step->next;
	return step;
}

/* ---- LVs ---- */

static void areas_count(struct planner *p, const struct dm_config_node *lv)
{
	for (const struct dm_config_node *seg = lv->child; seg; seg = seg->sib) {
		for (const struct dm_config_value *v = mir_src_list(seg, "stripes"); v;
		     v = v->next) {
			const struct dm_config_node *pv = v->type == DM_CFG_STRING ?
				mir_src_child(p->src.pvs, v->v.str) : NULL;
			struct pv_use *use;

			if (!pv)
				continue;
			use = &p->use[pv_index(p->in->pvs,
					       dm_config_find_str(pv->child, "id", ""))];
			use->areas++;
			/* Only a mirror starts without one of its parts. */
			use->is_needed |= p->in->is_for_activation && !strstr(lv->key, "_mlog") &&
					  !strstr(lv->key, "_mimage_");
			if (strstr(lv->key, "_rimage_") || strstr(lv->key, "_rmeta_"))
				use->raid_lv = lv->key;
		}
	}
}

static void stale_areas_count(struct planner *p, const struct mir *mir, const struct mir_sub *sub,
			      bool is_down, const char *inactive_lv)
{
	for_each_sub_area(area, sub) {
		struct pv_use *use = &p->use[pv_index(p->in->pvs, area->pv_uuid)];

		use->stale_areas++;
		use->down_areas += is_down;
		use->has_stale_origin |= mir->snapshot_count || mir->is_store;
		if (inactive_lv)
			use->inactive_lv = inactive_lv;
	}
}

static const struct stale_mirror *running_find(struct planner *p, const struct dm_config_node *lv)
{
	const char *uuid = dm_config_find_str(lv->child, "id", "");

	for (uint32_t i = 0; i < p->in->running_count; i++)
		if (!strcmp(p->in->running[i].lv_uuid, uuid))
			return &p->in->running[i];
	return NULL;
}

/* These two return the UUIDs of the stale sub-LVs, each after a blank. */
static const char *stale_by_state(struct planner *p, const struct mir *mir,
				  const struct mir_legs *legs, const struct stale_mirror *running)
{
	uint32_t stale = running->stale |
			 (vg_policy_of(mir_vg_tags(mir)).mirrors ? running->added : 0);
	bool sees_current = !stale;
	const char *uuids = "";

	for_each_leg(nr, stale) {
		bool is_down = running->down & leg_bit(nr);

		uuids = format(p, "%s %s", uuids, mir_legs_sub(mir, legs, nr)->uuid);
		if (legs->set.images & leg_bit(nr))
			stale_areas_count(p, mir, &mir->leg[nr], is_down, NULL);
		if (legs->set.logs & leg_bit(nr))
			stale_areas_count(p, mir, &mir->log_copy[legs->copy[nr]], is_down, NULL);
		p->is_rebuilding |= !is_down;
	}
	for_each_leg(nr, legs->set.images & ~stale)
		sees_current |= mir_sub_is_visible(&mir->leg[nr]);
	if (!sees_current) {
		cm_err_set(p->src.err, "this node sees no current leg of %s", mir->lv_name);
		p->error = -ENODEV;
	}
	return uuids;
}

static const char *stale_by_tags(struct planner *p, const struct mir *mir,
				 const struct dm_config_node *lv, uint32_t further)
{
	const char *uuids = "";

	for (uint32_t i = 0; !mir->is_plain && i < mir_sub_count(mir); i++) {
		const struct mir_sub *sub = mir_sub_at(mir, i);

		if (!(further & leg_bit(i)) && !has_tag(p, lv, STALE_TAG_LEG, sub->uuid))
			continue;
		uuids = format(p, "%s %s", uuids, sub->uuid);
		stale_areas_count(p, mir, sub, false, lv->key);
	}
	return uuids;
}

static bool has_stale_store(struct planner *p, const struct mir *mir)
{
	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		const struct mir *store = mir->snapshot[i].mirror;
		const struct stale_mirror *running =
			store ? running_find(p, mir_src_lv(&p->src, store->lv_name)) : NULL;

		if (running ? running->stale : store && stale_legs_marked(store))
			return true;
	}
	return false;
}

/* Appends to @options what sets or clears the flag that keeps plain LVM from activating @lv. */
static const char *skip_options(struct planner *p, const struct dm_config_node *lv, bool skips,
				const char *options)
{
	if (skips && !mir_src_has_word(lv, "flags", "ACTIVATION_SKIP"))
		return format(p, "%s\t-ky\t--addtag=" STALE_TAG_SKIP, options);
	if (!skips && has_tag(p, lv, STALE_TAG_SKIP, ""))
		return format(p, "%s\t-kn\t--deltag=" STALE_TAG_SKIP, options);
	return options;
}

/* The marks that only a core log needs. */
static const char *core_options(struct planner *p, const struct mir *mir,
				const struct stale_mirror *running)
{
	uint32_t offline = stale_legs_offline(mir);
	const char *options = "";

	if (running->has_failed_move && mir->move->range_count && !mir->move->has_failed)
		options = "\t--addtag=" MOVE_TAG_FAILED;
	for_each_leg(nr, (offline ^ running->offline) & running->stale)
		options = format(p, "%s\t--%stag=" STALE_TAG_OFFLINE "%s", options,
				 offline & leg_bit(nr) ? "del" : "add", mir->leg[nr].uuid);
	return options;
}

static void lv_change(struct planner *p, const struct mir *mir, const struct dm_config_node *lv,
		      const char *stale, const char *options)
{
	/* Plain LVM activates a store or a pool's mirror with another LV, despite its flag. */
	bool skips = (*stale && !mir->is_store && !mir->pool_dm_uuid) || has_stale_store(p, mir);
	const char *news = *stale || skips ?
		"recorded a stale leg in the metadata; plain LVM will not activate the LV" :
		*options ? "recorded that the destination of its move has failed" :
			   "removed the record of stale legs from the metadata";
	struct stale_step *step;

	for (const struct dm_config_value *tag = mir_src_list(lv, "tags"); tag; tag = tag->next) {
		const char *uuid = tagged_leg(tag);

		if (uuid && !strstr(stale, uuid))
			options = format(p, "%s\t--deltag=%s", options, tag->v.str);
	}
	for (uint32_t i = 0; *stale && i < mir_sub_count(mir); i++) {
		const char *uuid = mir_sub_at(mir, i)->uuid;

		if (strstr(stale, uuid) && !has_tag(p, lv, STALE_TAG_LEG, uuid))
			options = format(p, "%s\t--addtag=" STALE_TAG_LEG "%s", options, uuid);
	}
	if (*stale && p->in->short_legs) {
		for_each_leg(nr, p->in->short_legs(mir)) {
			const char *uuid = mir->leg[nr].uuid;

			if (strstr(stale, uuid) && !has_tag(p, lv, STALE_TAG_COMPARE, uuid))
				options = format(p, "%s\t--addtag=" STALE_TAG_COMPARE "%s", options,
						 uuid);
		}
	}
	options = skip_options(p, lv, skips, options);
	if (*stale)
		p->stale_lvs = format(p, "%s%s/", p->stale_lvs, lv->key);
	p->plan->leaves_marks |= *stale != '\0';
	if (!*options)
		return;
	step = step_add(p, format(p, "lvchange%s\t%s/%s", options, mir->vg_name, lv->key),
			format(p, "%s/%s: %s", mir->vg_name, lv->key, news));
	if (!step)
		return;
	step->lv = format(p, "%s", lv->key);
	step->is_hidden = mir->is_merging || mir->pool_dm_uuid;
}

/* Before the origin's marks, which start its healing and so end the evidence. */
static void snapshots_invalidate(struct planner *p, const struct mir *mir,
				 const struct rollback *rollback)
{
	for (uint32_t i = 0; i < rollback->snapshot_count; i++) {
		const char *vg = p->in->vg_name, *name = rollback->snapshot[i]->store.lv_name;
		bool is_merging = rollback->snapshot[i] == mir->merging;
		struct stale_step *step = step_add(p,
			format(p, "lvchange\t--addtag=" MIR_TAG_INVALID "%s\t%s/%s",
			       is_merging ? "\t--addtag=" MIR_TAG_BROKEN_MERGE : "", vg, name),
			format(p, "snapshot %s/%s is invalid, because a PV was restored to an "
			       "earlier state", vg, name));

		if (step && is_merging) {
			step->lv = format(p, "%s", name);
			step->is_hidden = true;
		}
	}
}

static void lv_plan(struct planner *p, const struct lv_node *node)
{
	const struct dm_config_node *lv = node->section;
	const struct stale_mirror *running = running_find(p, lv);
	bool is_marked = has_tag(p, lv, STALE_TAG_SKIP, "");
	bool may_add = !running && p->in->unvouched && node->has_visible_flag &&
		       lv_child(node, LV_ROLE_LOG);
	bool may_be_old = p->in->rollback && node->has_visible_flag;
	struct rollback rollback = { .legs = 0 };
	struct mir_legs legs;
	struct mir *mir;
	int r;

	if (lv_clustered_pool(p->src.graph, node))
		return;
	for (const struct dm_config_value *tag = mir_src_list(lv, "tags"); tag; tag = tag->next)
		is_marked |= tagged_leg(tag) != NULL;
	if (!is_marked && !may_add && !may_be_old && !lv_mirrored_store_next(node, NULL) &&
	    !(running && (running->stale || running->added || running->has_failed_move)))
		return;
	r = mir_any_from_tree(p->tree, p->in->vg_name, lv->key, &mir, p->src.err);
	if (r) {
		/* Plain LVM has converted it to another type. That must not block other LVs. */
		p->error = r == -ENOTSUP ? p->error : r;
		return;
	}
	if (may_be_old)
		p->in->rollback(mir, &rollback);
	snapshots_invalidate(p, mir, &rollback);
	mir_legs_get(mir, &legs);
	/* During a change, the states are those of other legs. */
	if (running && running->set.count == legs.set.count &&
	    !memcmp(running->set.id, legs.set.id, legs.set.count * sizeof(*legs.set.id)))
		lv_change(p, mir, lv, stale_by_state(p, mir, &legs, running),
			  core_options(p, mir, running));
	else
		lv_change(p, mir, lv, stale_by_tags(p, mir, lv, rollback.legs ?:
						    may_add ? p->in->unvouched(mir) : 0), "");
	mir_free(mir);
}

static bool is_planned_stale(struct planner *p, const char *name)
{
	return strstr(p->stale_lvs, format(p, "/%s/", name));
}

/* Plain LVM would start the mirrors below a thin pool or volume from their first legs. */
static void thin_plan(struct planner *p, const struct lv_node *node)
{
	const struct lv_node *pool = lv_clustered_pool(p->src.graph, node);
	const char *vg = p->in->vg_name, *options;
	struct stale_step *step;
	bool skips;

	if (!pool)
		return;
	skips = is_planned_stale(p, dm_config_find_str(node->segment->child, "external_origin",
						       ""));
	for_each_lv_child(part, pool, LV_ROLE_PART)
		skips |= is_planned_stale(p, part->name);
	options = skip_options(p, node->section, skips, "");
	if (!*options)
		return;
	step = step_add(p, format(p, "lvchange%s\t%s/%s", options, vg, node->name),
			format(p, "%s/%s: plain LVM %s", vg, node->name, skips ?
			       "will not activate it while a mirror below it has a stale leg" :
			       "may activate it again"));
	if (step)
		step->lv = format(p, "%s", node->name);
}

/* ---- PVs ---- */

/* A rebuild can take hours. The stale mirrors keep their skip flags meanwhile. */
static bool awaits_rebuild(const struct vgtext_pv *pv, const struct pv_use *use)
{
	return use->stale_areas && (!use->is_needed || use->down_areas || pv->is_offline ||
				    use->has_stale_origin || use->raid_lv);
}

/* Returns whether the PV's tag has served its purpose. */
static bool pv_restore(struct planner *p, const struct vgtext_pv *pv, const struct pv_use *use)
{
	const char *vg = p->in->vg_name;
	bool waits = awaits_rebuild(pv, use);

	if (*pv->path != '/')
		return false;
	if (pv->is_flagged && waits && use->inactive_lv)
		p->plan->obstacle = format(p, "%s stays marked as missing until %s/%s has been "
					   "rebuilt", pv->path, vg, use->inactive_lv);
	else if (pv->is_flagged && waits && use->is_needed)
		p->plan->obstacle = format(p, "%s stays marked as missing until its legs have been "
					   "rebuilt", pv->path);
	if (waits || !pv->is_flagged)
		return !use->stale_areas;
	if (use->raid_lv) {
		p->plan->obstacle = format(p, "%s stays marked as missing because it holds %s/%s: "
					   "run vgextend --restoremissing %s %s, then refresh that "
					   "RAID LV", pv->path, vg, use->raid_lv, vg, pv->path);
		return false;
	}
	step_add(p, format(p, "vgextend\t--restoremissing\t%s\t%s", vg, pv->path),
		 format(p, "%s: %s is no longer marked as missing; check any unmirrored LVs that "
			"were in use on it", vg, pv->path));
	return !use->stale_areas;
}

static void pvs_restore(struct planner *p)
{
	for (const struct dm_config_value *tag = mir_src_list(p->src.vg, "tags"); tag;
	     tag = tag->next) {
		const char *uuid = tag_suffix(tag, STALE_TAG_PV);
		uint32_t i;

		if (!uuid)
			continue;
		i = pv_index(p->in->pvs, uuid);
		if (i < p->in->pvs->count && !pv_restore(p, &p->in->pvs->pv[i], &p->use[i]))
			p->plan->leaves_marks = true;
		else
			step_add(p, format(p, "vgchange\t--deltag=%s\t%s", tag->v.str,
					   p->in->vg_name), NULL);
	}
}

/* The LVs have their marks now. A PV that refuses writes would only be tagged again. */
static void rollbacks_end(struct planner *p)
{
	for (const struct dm_config_value *tag = mir_src_list(p->src.vg, "tags"); tag;
	     tag = tag->next) {
		if (!tag_suffix(tag, STALE_TAG_ROLLBACK))
			continue;
		if (p->in->has_rolled_back_copy)
			p->plan->leaves_marks = true;
		else
			step_add(p, format(p, "vgchange\t--deltag=%s\t%s", tag->v.str,
					   p->in->vg_name), NULL);
	}
}

/* Any commit flags the PVs that it does not see, so the first one records which those are. */
static void pvs_claim(struct planner *p)
{
	const struct vgtext_pvs *committed = p->in->committed;
	const char *options = "";
	uint32_t count = 0;

	p->tail = &p->plan->first;
	for (uint32_t i = 0; i < p->in->pvs->count; i++) {
		const struct vgtext_pv *pv = &p->in->pvs->pv[i];
		uint32_t at = pv_index(committed, pv->uuid);
		bool was_flagged = at < committed->count && committed->pv[at].is_flagged;
		struct pv_use *use = &p->use[i];

		if (has_tag(p, p->src.vg, STALE_TAG_PV, pv->uuid))
			continue;
		use->is_hidden = !was_flagged && use->areas && use->areas == use->down_areas &&
				 p->in->may_hide;
		if (use->stale_areas || (*pv->path != '/' && !was_flagged && p->plan->first) ||
		    (was_flagged && (use->areas || *pv->path == '/') && p->in->owns_flags))
			options = format(p, "%s\t--addtag=" STALE_TAG_PV "%s", options, pv->uuid);
		else
			continue;
		p->plan->leaves_marks = true;
		if (++count % TAGS_PER_COMMAND)
			continue;
		step_add(p, format(p, "vgchange%s\t%s", options, p->in->vg_name), NULL);
		options = "";
	}
	if (*options)
		step_add(p, format(p, "vgchange%s\t%s", options, p->in->vg_name), NULL);
}

static void vg_plan(struct planner *p)
{
	const char *lock_args = dm_config_find_str(p->src.vg->child, "lock_args", NULL);

	p->stale_lvs = "/";
	p->plan->lock_args = lock_args ? format(p, "%s", lock_args) : NULL;
	for_each_lv(lv, p->src.graph) {
		if (p->error)
			break;
		areas_count(p, lv->section);
		lv_plan(p, lv);
	}
	for_each_lv(lv, p->src.graph)
		thin_plan(p, lv);
	rollbacks_end(p);
	pvs_restore(p);
	p->plan->only_recommits = !p->plan->first && p->in->has_torn_commit;
	/* A rebuild can take hours, in which the PVs with the newer copy may fail. */
	if (!p->plan->first && p->in->has_older_copy &&
	    (p->is_rebuilding || p->in->has_torn_commit))
		step_add(p, format(p, "vgck\t--updatemetadata\t%s", p->in->vg_name),
			 format(p, "%s: a PV had older metadata; committed again", p->in->vg_name));
	pvs_claim(p);
}

int stale_plan_make(const struct stale_input *input, struct stale_plan *plan,
		    struct cm_errmsg *err)
{
	CONFIG_AUTO *tree = metadata_parse(input->text);
	struct planner p = { .in = input, .tree = tree, .plan = plan, .tail = &plan->first };

	*plan = (struct stale_plan){ .mem = dm_pool_create("stale marks", 4096) };
	p.src = (struct mir_src){ .vg_name = input->vg_name, .err = err, .mem = plan->mem };
	if (!mir_src_find(&p.src, tree))
		p.src.graph = vg_graph_of(tree, input->vg_name);
	if (plan->mem)	/* the extra entry is for pv_index() of an unknown PV */
		p.use = dm_pool_zalloc(plan->mem, (input->pvs->count + 1) * sizeof(*p.use));
	if (!p.use) {
		out_of_memory(&p);
	} else if (!p.src.graph) {
		cm_err_set(err, "cannot parse the metadata of volume group %s", input->vg_name);
		p.error = -EBADMSG;
	} else {
		vg_plan(&p);
	}
	return p.error;
}

void stale_plan_free(struct stale_plan *plan)
{
	if (plan->mem)
		dm_pool_destroy(plan->mem);
	*plan = (struct stale_plan){ .mem = NULL };
}
