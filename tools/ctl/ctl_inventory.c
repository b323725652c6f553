/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_inventory.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/free_extents.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/pv_match.h"
#include "lib/metadata/pv_place.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/redundancy.h"

static void users_find(struct inventory_pv *pv, struct mir_src *src, const char *pv_key)
{
	for_each_lv(lv, src->graph) {
		for_each_area(area, lv->section) {
			if (strcmp(area.below, pv_key) != 0)
				continue;
			pv->is_used = true;
			if (!strstr(lv->name, "_mimage_") && !strstr(lv->name, "_mlog"))
				pv->plain_lv = mir_src_join(src, lv->name, "") ?: "";
		}
	}
}

static int pv_add(struct inventory *inventory, struct mir_src *src,
		  const struct dm_config_node *node)
{
	struct inventory_pv *pv = dm_pool_zalloc(src->mem, sizeof(*pv)), **end = &inventory->pvs;
	struct pv_place place;
	struct bits free_map;

	if (!pv || pv_place_read(src, node, inventory->vg_tag, NULL, &place))
		return -ENOMEM;
	if (place.is_allocatable && !place.is_offline && !free_extents_map(src, node, &free_map)) {
		pv->free_sect = bits_weight(&free_map) * (inventory->survey.extent_bytes / 512);
		bits_free(&free_map);
	}
	pv->id = (struct mir_area){ .pv_uuid = place.uuid, .pv_device = place.device,
				    .pv_tag = place.tags, .is_missing = place.is_missing };
	pv->vg = src->vg_name;
	pv->start_sect = (uint64_t)dm_config_find_int64(node->child, "pe_start", 0);
	pv->domain = place.domain;
	users_find(pv, src, node->key);
	while (*end)
		end = &(*end)->next;
	*end = pv;
	return 0;
}

static int arrays_assign(struct inventory *inventory)
{
	struct array_member *member;
	size_t count = 0;

	INVENTORY_EACH(pv, inventory->pvs)
		count++;
	member = dm_pool_zalloc(inventory->mem, (count + 1) * sizeof(*member));
	if (!member)
		return -ENOMEM;
	count = 0;
	INVENTORY_EACH(pv, inventory->pvs)
		member[count++].ids = dm_pool_strdup(inventory->mem,
						     array_ids_of(pv->id.pv_device).text) ?: "";
	arrays_group(member, count);
	INVENTORY_EACH(pv, inventory->pvs) {
		pv->array = member->name;
		pv->basis = member->basis;
		pv->shares_array = (member++)->count > 1;
	}
	return 0;
}

static bool has_live_leg(const struct inventory *inventory, const struct inventory_pv *pv)
{
	INVENTORY_EACH(mirror, inventory->mirrors) {
		struct leg_view view;

		for_each_leg(nr, mir_real_legs(mirror->mir)) {
			if (!mir_sub_uses_pv(&mirror->mir->leg[nr], pv->id.pv_uuid))
				continue;
			leg_view_read(mirror->mir, &view);
			if (view.states.gen && (view.states.live & leg_bit(nr)))
				return true;
		}
	}
	return false;
}

/* A PV keeps LVM's flag until its last leg has caught up, and so does one that rejects writes. */
static void lost_pvs_find(struct inventory *inventory)
{
	bool has_absent = false;

	INVENTORY_EACH(pv, inventory->pvs)
		has_absent |= inventory_pv_is_absent(pv);
	INVENTORY_EACH(pv, inventory->pvs)
		pv->is_lost = has_absent ? inventory_pv_is_absent(pv) :
					   pv->id.is_missing && !has_live_leg(inventory, pv);
}

static int mirror_add(struct inventory_mirror **end, struct mir_src *src,
		      const struct dm_config_tree *tree, const char *lv)
{
	struct inventory_mirror *mirror = dm_pool_zalloc(src->mem, sizeof(*mirror));
	const char *prefix = mir_src_join(src, src->vg_name, "/");
	const char *name = prefix ? mir_src_join(src, prefix, lv) : NULL;
	int r = mirror && name ? mir_any_from_tree(tree, src->vg_name, lv, &mirror->mir, src->err) :
				 -ENOMEM;

	if (r)
		return r == -ENOTSUP ? 0 : r;
	mirror->name = name;
	mir_legs_get(mirror->mir, &mirror->legs);
	while (*end)
		end = &(*end)->next;
	*end = mirror;
	return 0;
}

static int tree_add(struct inventory *inventory, const struct dm_config_tree *tree, const char *vg,
		    struct cm_errmsg *err)
{
	struct mir_src src = { .vg_name = vg, .err = err, .mem = inventory->mem };
	const struct dm_config_node *node;
	int r;

	if (mir_src_find(&src, tree) || !mir_src_has_word(src.vg, "lock_type", "dlm")) {
		cm_err_set(err, "%s is not a volume group with DLM locks", vg);
		return -EINVAL;
	}
	src.graph = vg_graph_of(tree, vg);
	if (!src.graph)
		return -ENOMEM;
	inventory->vg_tag = mir_src_tags(&src, &src.vg, 1);
	vg_survey_free(&inventory->survey);
	src.vg_name = mir_src_join(&src, vg, "");
	r = inventory->vg_tag && src.vg_name ?
	    vg_survey_from_tree(tree, vg, &inventory->survey, err) : -ENOMEM;
	for (node = src.pvs->child; node && !r; node = node->sib)
		r = pv_add(inventory, &src, node);
	for_each_lv(lv, src.graph) {
		if (!r && lv->has_visible_flag && lv->type == &lv_type_mirror)
			r = mirror_add(&inventory->mirrors, &src, tree, lv->name);
		if (!r && lv_tag_suffix(lv, REDUNDANCY_TAG))
			r = mirror_add(&inventory->repaired, &src, tree, lv->name);
	}
	for (uint32_t i = 0; !r && i < inventory->survey.lv_count; i++)
		if (inventory->survey.lv[i].state == POLICY_SNAPSHOT)
			r = mirror_add(&inventory->stores, &src, tree,
				       inventory->survey.lv[i].name);
		else if (inventory->survey.lv[i].state == POLICY_UNMIRRORED &&
			 inventory->survey.policy.mirrors)
			r = mirror_add(&inventory->unmirrored, &src, tree,
				       inventory->survey.lv[i].name);
	lost_pvs_find(inventory);
	return r ? r : arrays_assign(inventory);
}

int inventory_text_read(const char *vg, char **text, struct cm_errmsg *err)
{
	int r = lvm_cmd_vg_text_unlocked(CM_RUN_DIR, vg, INVENTORY_TIMEOUT_S, text, err);

	/* Without the lock, another node's commit can spoil a read. */
	if (r == -EIO)
		r = lvm_cmd_vg_text_unlocked(CM_RUN_DIR, vg, INVENTORY_TIMEOUT_S, text, err);
	return r;
}

int inventory_add_vg(struct inventory *inventory, const char *vg, struct cm_errmsg *err)
{
	CONFIG_AUTO *tree = NULL;
	char *text = NULL;
	int r = inventory_text_read(vg, &text, err);

	if (r)
		return r;
	if (!inventory->mem)
		inventory->mem = dm_pool_create("inventory", 4096);
	free(inventory->arrays);
	inventory->arrays = pv_arrays_read(text, vg);
	tree = metadata_parse(text);
	r = tree && inventory->mem ? tree_add(inventory, tree, vg, err) : -ENOMEM;
	if (r == -ENOMEM)
		cm_err_set(err, "out of memory");
	free(text);
	return r;
}

int inventory_add_all(struct inventory *inventory, int timeout_s, struct cm_errmsg *err)
{
	static const char *const argv[] = {
		"lvm", "vgs", "--nolocking", "--shared", "--noheadings", "--reportformat=basic",
		"--options=vg_name", "--select=vg_lock_type=dlm",
		"--config=report/prefixes=0 report/columns_as_rows=0 log/report_command_log=0", NULL
	};
	char *names = NULL, *rest = NULL;
	int r = lvm_cmd_run((char *const *)argv, timeout_s, &names, err);

	for (char *vg = r ? NULL : strtok_r(names, " \n", &rest); vg && !r;
	     vg = strtok_r(NULL, " \n", &rest))
		r = inventory_add_vg(inventory, vg, err);
	free(names);
	return r;
}

void inventory_free(struct inventory *inventory)
{
	INVENTORY_EACH(mirror, inventory->mirrors)
		mir_free(mirror->mir);
	INVENTORY_EACH(store, inventory->stores)
		mir_free(store->mir);
	INVENTORY_EACH(lv, inventory->unmirrored)
		mir_free(lv->mir);
	INVENTORY_EACH(lv, inventory->repaired)
		mir_free(lv->mir);
	vg_survey_free(&inventory->survey);
	free(inventory->arrays);
	if (inventory->mem)
		dm_pool_destroy(inventory->mem);
	*inventory = (struct inventory){ .mem = NULL };
}

bool inventory_pv_is_named(const char *word, const struct inventory_pv *pv)
{
	if (*word == '@' && word[1] && !strcmp(word + 1, pv->array))
		return true;
	return strcmp(word, ALL_MISSING) ? pv_matches(word, &pv->id) : pv->is_lost;
}

void inventory_device_add(const struct inventory_pv *pv, struct args *command)
{
	char word[2 * PATH_MAX], *end = word;

	CM_ASSERT(strlen(pv->id.pv_device) < PATH_MAX);
	for (const char *at = pv->id.pv_device; *at; *end++ = *at++)
		if (*at == ':')
			*end++ = '\\';
	args_addf(command, "%.*s", (int)(end - word), word);
}
