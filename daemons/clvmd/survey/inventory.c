/* SPDX-License-Identifier: GPL-2.0-only */
/* inventory.c - a VG's metadata, reduced to what the cluster view shows. */
#include "daemons/clvmd/survey/inventory.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/device/array_id.h"
#include "lib/metadata/free_extents.h"
#include "lib/metadata/metadata_copies.h"
#include "lib/metadata/metadata_room.h"
#include "lib/metadata/move.h"
#include "lib/mirror/failure_domain.h"
#include "lib/mirror/mir_legs.h"
#include "lib/mirror/short_lun.h"
#include "lib/mirror/stale_mark.h"
#include "lib/mirror/vg_survey.h"

static json_t *lv_add(json_t *lvs, const char *dm_uuid, const struct mir *mir, const char *name)
{
	json_t *lv = doc_child(lvs, dm_uuid);

	doc_printf(lv, "name", "%s/%s", mir->vg_name, name);
	doc_set_text(lv, "vg", mir->vg_uuid);
	return lv;
}

static json_t *pvs_of(const struct mir_sub *sub)
{
	json_auto_t *seen = json_object();
	json_t *pvs = json_array();

	for_each_sub_area(area, sub)
		doc_set_add(seen, area->pv_uuid);
	DOC_EACH_MEMBER(pv, seen)
		doc_append(pvs, json_incref(pv));
	return pvs;
}

static json_t *legs_of(const struct mir *mir, uint32_t offline)
{
	json_t *list = json_array();
	struct mir_legs legs;

	mir_legs_get(mir, &legs);
	for (uint32_t nr = 0; nr < legs.set.count; nr++) {
		bool is_log = nr >= mir->leg_count;
		const struct mir_sub *sub = is_log ? mir_legs_sub(mir, &legs, nr) : &mir->leg[nr];
		const char *role = nr < mir_real_leg_count(mir) ? "data" : "move";
		json_t *leg = doc_append(list, json_object());

		doc_set_number(leg, "index", nr);
		doc_set_text(leg, "role", is_log ? "log" : role);
		doc_set(leg, "pvs", pvs_of(sub));
		doc_set_number(leg, "id", legs.set.id[nr]);
		doc_set_text(leg, "name", sub->lv_name);
		if (stale_leg_is_marked(mir, sub))
			doc_set_text(leg, "state", offline & leg_bit(nr) ? "offline" : "stale");
	}
	return list;
}

static json_t *move_of(const struct move *move)
{
	json_t *plan = json_object();
	uint64_t sect = 0;

	for (uint32_t i = 0; i < move->range_count; i++)
		sect += move->range[i].len_sect;
	doc_set_number(plan, "size_bytes", sect * 512);
	doc_set_text(plan, "from", move->source_pv);
	doc_set_text(plan, "to", move->range_count ? move->range->destination.pv_uuid : NULL);
	doc_set(plan, "plain", json_boolean(!strcmp(move->tag, MOVE_TAG_PLAIN)));
	return plan;
}

void inventory_add(json_t *inventory, const struct mir *mir, struct marked_legs marked)
{
	struct mir_legs legs;
	json_t *lv;

	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &mir->snapshot[i];

		lv = lv_add(doc_child(inventory, "snapshots"), snapshot->dm_uuid, mir,
			    snapshot->store.lv_name);
		doc_printf(lv, "origin", "%s/%s", mir->vg_name, mir->lv_name);
		doc_set_number(lv, "store_bytes", snapshot->store.len_sect * 512);
		doc_set(lv, "pvs", pvs_of(&snapshot->store));
		doc_set(lv, "mirrored", json_boolean(snapshot->mirror));
		doc_set(lv, "merging", json_boolean(snapshot == mir->merging));
		doc_set(lv, "invalid", json_boolean(snapshot->is_marked_invalid));
	}
	if (mir->is_plain)
		return;
	lv = lv_add(doc_child(inventory, "mirrors"), mir->dm_uuid, mir, mir->lv_name);
	doc_set_number(lv, "size_bytes", mir->len_sect * 512);
	doc_set(lv, "legs", legs_of(mir, marked.offline));
	mir_legs_get(mir, &legs);
	if (legs.set.images & ~legs.set.logs)
		doc_set_number(lv, "without_log", legs.set.images & ~legs.set.logs);
	if (marked.dropped)
		doc_set_number(lv, "dropped", marked.dropped);
	if (mir_depends_on_one_pv(mir))
		doc_set(lv, "one_pv", json_true());
	if (mir->is_new)
		doc_set(lv, "unfinished", json_true());
	else if (!mir->has_log)
		doc_set(lv, "core_log", json_true());
	if (mir->move)
		doc_set(lv, "move", move_of(mir->move));
}

/* The accepted risks of an LV or VG, as a new set; NULL if there are none. */
static json_t *acceptances_of(const struct dm_config_node *node)
{
	size_t len = strlen(POLICY_TAG_ACCEPT);
	json_t *set = NULL;

	for (const struct dm_config_value *tag = mir_src_list(node, "tags"); tag; tag = tag->next) {
		if (tag->type != DM_CFG_STRING || strncmp(tag->v.str, POLICY_TAG_ACCEPT, len) != 0)
			continue;
		set = set ?: json_object();
		doc_set_add(set, tag->v.str + len);
	}
	return set;
}

static void acceptances_add(json_t *vg, const struct dm_config_node *lv)
{
	json_t *accepted = acceptances_of(lv);

	if (accepted)
		doc_set(doc_child(vg, "accepted"), lv->key, accepted);
	if (mir_src_has_word(lv, "tags", POLICY_TAG_EXEMPT))
		doc_set_number(doc_child(vg, "exempt"), lv->key, 1);
}

static bool is_in_two_domains(const char **vg_tags, const char **pv_tags)
{
	unsigned int count = 0;

	for (; *pv_tags; pv_tags++)
		count += domain_of_pv(vg_tags, (const char *[]){ *pv_tags, NULL }, NULL) != NULL;
	return count > 1;
}

static void pv_space_add(json_t *pv, const struct mir_src *src, const struct dm_config_node *node)
{
	uint64_t extent_bytes =
		(uint64_t)dm_config_find_int64(src->vg->child, "extent_size", 0) * 512;
	uint64_t free_count = 0;
	struct bits map;

	if (mir_src_has_word(node, "status", "ALLOCATABLE") && !free_extents_map(src, node, &map)) {
		free_count = bits_weight(&map);
		bits_free(&map);
	}
	doc_set_number(pv, "size_bytes",
		       (uint64_t)dm_config_find_int64(node->child, "pe_count", 0) * extent_bytes);
	doc_set_number(pv, "free_bytes", free_count * extent_bytes);
}

static void policy_add(json_t *inventory, struct mir_src *src, const struct dm_config_tree *tree)
{
	json_t *vg = doc_get(inventory, "vg");
	struct vg_survey survey;

	if (vg_survey_from_tree(tree, src->vg_name, &survey, src->err))
		return;
	doc_set_number(vg, "mirror_free_bytes", survey.mirror_free_bytes);
	doc_set_number(vg, "used_percent", survey.used_percent);
	doc_set_number(vg, "fence_after", survey.policy.fence_after_s);
	for (uint32_t i = 0; i < survey.lv_count; i++) {
		const struct survey_lv *lv = &survey.lv[i];

		if (lv->needs_mirror)
			doc_set_add(doc_child(vg, "bare_stores"), lv->name);
		if (survey.policy.mirrors && policy_state_violates(lv->state))
			doc_set_add(doc_child(inventory, "violations"), lv->name);
	}
	vg_survey_free(&survey);
}

void inventory_complete(json_t *inventory, struct mir_src *src, const struct dm_config_tree *tree)
{
	json_t *vg = doc_child(inventory, "vg");
	const struct dm_config_node *node;
	const char **vg_tags;

	if (!src->vg || !src->pvs)
		return;
	doc_set_text(vg, "name", src->vg_name);
	doc_set_text(vg, "uuid", dm_config_find_str(src->vg->child, "id", ""));
	doc_set_number(vg, "seqno", dm_config_find_int64(src->vg->child, "seqno", 0));
	vg_tags = mir_src_tags(src, &src->vg, 1);
	for (node = src->pvs->child; node; node = node->sib) {
		const char *uuid = dm_config_find_str(node->child, "id", "");
		const char **tags = mir_src_tags(src, &node, 1);
		json_t *pv = doc_child(doc_child(vg, "pvs"), uuid);

		doc_set_text(pv, "domain",
			     vg_tags && tags ? domain_of_pv(vg_tags, tags, NULL) : NULL);
		pv_space_add(pv, src, node);
		if (doc_get(doc_get(inventory, "short"), uuid))
			doc_set_number(doc_get(inventory, "short"), uuid,
				       dm_config_find_int64(node->child, "dev_size", 0));
		if (vg_tags && tags && is_in_two_domains(vg_tags, tags))
			doc_set(pv, "two_domains", json_true());
		if (mir_src_has_word(node, "flags", "MISSING"))
			doc_set(pv, "marked_missing", json_true());
		if (mir_src_has_word(node, "tags", VGTEXT_TAG_OFFLINE))
			doc_set(pv, "offline", json_true());
	}
	for (const char **tag = vg_tags; tag && *tag; tag++)
		if (domain_declared_by(*tag))
			doc_set_add(doc_child(vg, "domains"), domain_declared_by(*tag));
	for_each_lv(lv, src->graph)
		acceptances_add(vg, lv->section);
	doc_set(vg, "accepted_setup", acceptances_of(src->vg));
	policy_add(inventory, src, tree);
	inventory_add_plain(inventory, src);
}

void inventory_add_devices(json_t *inventory, const json_t *previous,
			   const struct metadata_copies *copies)
{
	const json_t *known = doc_get(doc_get(previous, "vg"), "pvs");

	DOC_EACH_MEMBER(pv, doc_get(doc_get(inventory, "vg"), "pvs")) {
		const struct metadata_copy *copy = metadata_copies_find(copies, DOC_KEY(pv));

		doc_copy(pv, doc_get(known, DOC_KEY(pv)), "ids", "lacks_metadata", NULL);
		if (copy && copy->is_damaged)
			doc_set(pv, "damaged_metadata", json_true());
		if (!copy || copy->is_missing)
			continue;
		doc_set_text(pv, "ids", array_ids_of(copy->path).text);
		doc_set(pv, "lacks_metadata", json_boolean(!copy->stamp));
		doc_set_number(doc_child(inventory, "sizes"), copy->uuid,
			       short_lun_size_sect(copy->path));
	}
}

void inventory_add_room(json_t *inventory, const struct metadata_copies *copies, const char *text)
{
	struct vgtext_pvs pvs = { .pv = calloc(copies->count, sizeof(*pvs.pv)) };

	for (uint32_t i = 0; pvs.pv && i < copies->count; i++)
		if (copies->copy[i].text)
			pvs.pv[pvs.count++] = (struct vgtext_pv){ .uuid = copies->copy[i].uuid,
								  .path = copies->copy[i].path };
	doc_set_number(inventory, "metadata_percent",
		       metadata_room_percent(text, vgtext_room(&pvs)));
	free(pvs.pv);
}

void inventory_add_short(json_t *inventory, const struct mir *mir)
{
	for (uint32_t i = 0; i < mir_sub_count(mir); i++) {
		struct cm_errmsg err;
		const struct mir_area *area = short_lun_area(mir_sub_at(mir, i), &err);

		if (area)
			doc_set_add(doc_child(inventory, "short"), area->pv_uuid);
	}
}

bool inventory_has_shrunk(const json_t *inventory, const json_t *previous)
{
	DOC_EACH_MEMBER(pv, doc_get(inventory, "short"))
		if (doc_number(doc_get(inventory, "sizes"), DOC_KEY(pv)) !=
		    doc_number(doc_get(previous, "sizes"), DOC_KEY(pv)))
			return true;
	return false;
}

int inventory_save(const json_t *inventory, const char *vg)
{
	char path[PATH_MAX];
	int r;

	(void)snprintf(path, sizeof(path), INVENTORY_VG_FORMAT, vg);
	r = doc_save(inventory, path, FILE_CACHED);
	if (r)
		(void)unlink(path);
	return r;
}

json_t *inventory_load(const char *vg)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), INVENTORY_VG_FORMAT, vg);
	return json_load_file(path, 0, NULL);
}
