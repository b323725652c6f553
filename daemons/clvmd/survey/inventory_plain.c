/* SPDX-License-Identifier: GPL-2.0-only */
/* inventory_plain.c - the PVs on which LVs of LVM's own types depend. */
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/survey/inventory.h"
#include "lib/metadata/move.h"
#include "lib/metadata/store_layer.h"

#define DEPTH_MAX 8U

struct descent {
	const struct mir_src *src;
	json_t *sets;		/* each { needed, parts }, where a part is a list of PVs */
	unsigned int depth;
};

static void lv_descend(struct descent down, const struct dm_config_node *lv, json_t *pvs);

static void value_descend(struct descent down, const struct dm_config_value *value, json_t *pvs)
{
	const struct dm_config_node *pv;

	if (value->type != DM_CFG_STRING)
		return;
	pv = mir_src_child(down.src->pvs, value->v.str);
	if (pv)
		doc_set_add(pvs, dm_config_find_str(pv->child, "id", ""));
	else
		lv_descend(down, mir_src_lv(down.src, value->v.str), pvs);
}

/* Its list has pairs of a metadata LV and an image. RAID 10 mirrors neighboring images. */
static void raid_descend(struct descent down, const char *lv, const struct dm_config_node *seg,
			 const char *type)
{
	size_t width = strncmp(type, "raid10", 6) ? SIZE_MAX : 2;
	size_t parities = type[4] == '6' ? 2 : 1, count = 0;
	json_t *set = NULL;

	for (const struct dm_config_value *v = mir_src_list(seg, "raids"); v && v->next;
	     v = v->next->next) {
		json_auto_t *pvs = json_object();

		if (!(count % width)) {
			set = doc_append(down.sets, json_object());
			doc_set_text(set, "raid", lv);
			doc_set_number(set, "first_image", count);
		}
		count++;
		value_descend(down, v, pvs);
		value_descend(down, v->next, pvs);
		doc_append(doc_array(set, "parts"), doc_sorted(pvs));
		doc_set_number(set, "needed", type[4] == '1' ? 1 : count - parities);
	}
}

static void lv_descend(struct descent down, const struct dm_config_node *lv, json_t *pvs)
{
	static const char *const keys[] = {
		"stripes", "mirrors", "raid0_lvs", "raids", "thin_pool", "pool", "metadata", "data",
		"origin", "external_origin", "cache_pool", "writecache", "meta_dev", "vdo_pool",
	};

	if (!lv || ++down.depth > DEPTH_MAX)
		return;
	for (const struct dm_config_node *seg = lv->child; seg; seg = seg->sib) {
		const char *type = seg->child ? dm_config_find_str(seg->child, "type", "") : "";

		if (!strncmp(type, "raid", 4) && type[4] != '0') {
			raid_descend(down, lv->key, seg, type);
			continue;
		}
		for (size_t i = 0; *type && i < CM_ARRAY_COUNT(keys); i++) {
			const struct dm_config_value *v = mir_src_list(seg, keys[i]);

			if (!strcmp(type, "thin") && !strcmp(keys[i], "origin"))
				continue;	/* which has the same pool */
			for (; v; v = v->next)
				value_descend(down, v, pvs);
		}
	}
}

/* Thousands of LVs have few layouts, so the report lists their names by layout. */
static void lv_add(json_t *groups, const struct mir_src *src, const struct dm_config_node *lv)
{
	json_auto_t *sets = json_array();
	json_auto_t *pvs = json_object();
	char *key;

	lv_descend((struct descent){ src, sets, 0 }, lv, pvs);
	doc_append(sets, json_pack("{si s[o]}", "needed", 1, "parts", doc_sorted(pvs)));
	key = json_dumps(sets, DOC_DUMP_FLAGS);
	doc_set(doc_child(groups, key), "sets", json_incref(sets));
	doc_append(doc_array(doc_child(groups, key), "names"), json_string(lv->key));
	free(key);
}

static void names_add(json_t *names, json_t *lvs)
{
	DOC_EACH_MEMBER(lv, lvs)
		if (!doc_flag(doc_get(lv, "move"), "plain"))
			doc_set_add(names, basename(doc_text(lv, "name")));
}

void inventory_add_plain(json_t *inventory, const struct mir_src *src)
{
	json_auto_t *listed = json_object();
	json_auto_t *groups = json_object();

	names_add(listed, doc_get(inventory, "mirrors"));
	names_add(listed, doc_get(inventory, "snapshots"));
	for (const struct dm_config_node *lv = src->lvs ? src->lvs->child : NULL; lv; lv = lv->sib)
		if (mir_src_has_word(lv, "status", "VISIBLE") && !doc_get(listed, lv->key) &&
		    !mir_src_has_word(lv, "tags", MIR_TAG_NEW) && !strstr(lv->key, MOVE_SUFFIX) &&
		    !lv_index_key(lv, LV_BY_STORE))
			lv_add(groups, src, lv);
	for (const struct dm_config_node *lv = src->lvs ? src->lvs->child : NULL; lv; lv = lv->sib)
		if (store_layer_is_outgrown(lv))
			doc_set_add(doc_child(inventory, "outgrown"), lv->key);
	if (json_object_size(groups))
		doc_set(doc_get(inventory, "vg"), "plain", doc_sorted(groups));
}
