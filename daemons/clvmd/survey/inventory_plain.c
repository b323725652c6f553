/* SPDX-License-Identifier: GPL-2.0-only */
/* inventory_plain.c - the PVs on which LVs of LVM's own types depend. */
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/survey/inventory.h"
#include "lib/metadata/move.h"
#include "lib/metadata/store_layer.h"

#define DEPTH_MAX 8U

struct descent {
	const struct vg_graph *graph;
	json_t *sets;		/* each { needed, parts }, where a part is a list of PVs */
	unsigned int depth;
};

static void lv_descend(struct descent down, const struct lv_node *lv, json_t *pvs);

static void value_descend(struct descent down, const struct dm_config_value *value, json_t *pvs)
{
	const struct dm_config_node *pv;

	if (value->type != DM_CFG_STRING)
		return;
	pv = mir_src_child(down.graph->pvs, value->v.str);
	if (pv)
		doc_set_add(pvs, dm_config_find_str(pv->child, "id", ""));
	else
		lv_descend(down, vg_graph_find(down.graph, value->v.str), pvs);
}

static void images_descend(struct descent down, const struct lv_node *lv,
			   const struct dm_config_node *seg)
{
	const struct lv_redundancy *rule = lv->type->redundancy;
	size_t count = 0;
	json_t *set = NULL;

	for (const struct dm_config_value *v = mir_src_list(seg, lv->type->links->key);
	     v && v->next; v = v->next->next) {
		json_auto_t *pvs = json_object();

		if (!(count % rule->set_size)) {
			set = doc_append(down.sets, json_object());
			doc_set_text(set, "raid", lv->name);
			doc_set_number(set, "first_image", count);
		}
		count++;
		value_descend(down, v, pvs);
		value_descend(down, v->next, pvs);
		doc_append(doc_array(set, "parts"), doc_sorted(pvs));
		doc_set_number(set, "needed", count > rule->spare ? count - rule->spare : 1);
	}
}

static void links_descend(struct descent down, const struct lv_node *lv,
			  const struct dm_config_node *seg, json_t *pvs)
{
	for (const struct lv_link *link = lv->type->links; link->key; link++) {
		if (!link->is_needed)
			continue;
		for (const struct dm_config_value *v = mir_src_list(seg, link->key); v; v = v->next)
			value_descend(down, v, pvs);
	}
}

/* Shared LVs are no children in the graph, so damaged metadata can lead in a circle here. */
static void lv_descend(struct descent down, const struct lv_node *lv, json_t *pvs)
{
	if (!lv || ++down.depth > DEPTH_MAX)
		return;
	for_each_segment(seg, lv->section) {
		if (lv->type->redundancy)
			images_descend(down, lv, seg);
		else
			links_descend(down, lv, seg, pvs);
	}
}

/* Thousands of LVs have few layouts, so the report lists their names by layout. */
static void lv_add(json_t *groups, const struct vg_graph *graph, const struct lv_node *lv)
{
	json_auto_t *sets = json_array();
	json_auto_t *pvs = json_object();
	char *key;

	lv_descend((struct descent){ graph, sets, 0 }, lv, pvs);
	doc_append(sets, json_pack("{si s[o]}", "needed", 1, "parts", doc_sorted(pvs)));
	key = json_dumps(sets, DOC_DUMP_FLAGS);
	doc_set(doc_child(groups, key), "sets", json_incref(sets));
	doc_append(doc_array(doc_child(groups, key), "names"), json_string(lv->name));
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
	for_each_lv(lv, src->graph) {
		if (lv->has_visible_flag && lv->type != &lv_type_snapshot &&
		    !doc_get(listed, lv->name) && !lv_has_tag(lv, MIR_TAG_NEW) &&
		    !strstr(lv->name, MOVE_SUFFIX) && !lv_clustered_pool(src->graph, lv))
			lv_add(groups, src->graph, lv);
		if (store_layer_is_outgrown(lv->section))
			doc_set_add(doc_child(inventory, "outgrown"), lv->name);
	}
	if (json_object_size(groups))
		doc_set(doc_get(inventory, "vg"), "plain", doc_sorted(groups));
}
