/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_origin.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/mir_sub.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define STATUS_TIMEOUT_S 10

static void segment_note(struct origin *origin, const struct mir_src *src,
			 const struct dm_config_node *lv, const struct dm_config_node *values)
{
	const char *merging = dm_config_find_str(values, "merging_store", NULL);
	const char *store = dm_config_find_str(values, "cow_store", merging);
	const struct dm_config_node *cow = store ? mir_src_child(src->lvs, store) : NULL;

	if (!strcmp(lv->key, origin->lv.lv))
		origin->size_sect += (uint64_t)dm_config_find_int64(values, "extent_count", 0) *
				     src->extent_sect;
	if (!cow || strcmp(dm_config_find_str(values, "origin", ""), origin->lv.lv) != 0)
		return;
	origin->snapshot_count++;
	origin->is_merging |= merging != NULL;
	if (merging)
		(void)snprintf(origin->merging, sizeof(origin->merging), "%s", merging);
	if (mir_src_has_word(cow, "tags", MIR_TAG_INVALID))
		(void)snprintf(origin->invalid, sizeof(origin->invalid), "%s", store);
}

static void default_name_note(struct origin *origin, const char *name)
{
	unsigned long nr;
	char *end;

	if (strncmp(name, "lvol", 4) != 0)
		return;
	nr = strtoul(name + 4, &end, 10);
	if (end > name + 4 && nr >= origin->next_lvol)
		origin->next_lvol = nr + 1;
}

/* struct mir would not do: it describes only what clvmd can activate. */
static int metadata_scan(const char *text, struct origin *origin)
{
	struct cm_errmsg err = { "cannot parse the metadata" };
	struct mir_src src = { .vg_name = origin->lv.vg, .err = &err };
	struct dm_config_tree *tree = dm_config_from_string(text);
	bool is_read = tree && !mir_src_open(&src, tree);

	origin->extent_sect = src.extent_sect;
	for (const struct dm_config_node *lv = is_read ? src.lvs->child : NULL; lv; lv = lv->sib) {
		default_name_note(origin, lv->key);
		for (const struct dm_config_node *seg = lv->child; seg; seg = seg->sib)
			if (seg->child)
				segment_note(origin, &src, lv, seg->child);
	}
	if (tree)
		dm_config_destroy(tree);
	if (!is_read)
		(void)fprintf(stderr, "  %s: %s.\n", origin->name, err.text);
	return is_read ? STOCK_OK : STOCK_FAILED;
}

int origin_read(const struct vg_lv *lv, const struct opts *opts, struct origin *origin)
{
	struct origin found = { .snapshot_count = 0 };
	const char *name = found.name;
	struct vg_lvs lvs;
	struct opts one;
	char *text = NULL;
	int code = STOCK_FAILED;

	(void)snprintf(found.name, sizeof(found.name), "%s/%s", lv->vg, vg_lv_top(lv));
	opts_without(opts, "select", &one);
	one.positional = &name;
	one.positional_count = 1;
	if (vg_lvs_find(&one, &lvs) == STOCK_OK && lvs.count == 1) {
		found.lv = lvs.lv[0];
		code = metadata_read(lv->vg, opts, &text);
	} else {
		stock_messages_print(STOCK_SHOW_ERRORS);
	}
	if (code == STOCK_OK)
		code = metadata_scan(text, &found);
	if (code == STOCK_OK)
		*origin = found;
	free(text);
	free(one.given);
	vg_lvs_free(&lvs);
	return code;
}

bool snapshot_status_get(const struct vg_lv *lv, struct report_snapshot *status)
{
	struct report report = { .snapshot = NULL };
	bool is_read = !report_snapshots_read(&report, CM_RUN_DIR, STATUS_TIMEOUT_S);
	bool is_found = false;
	char name[2 * VG_NAME_MAX];

	(void)snprintf(name, sizeof(name), "%s/%s", lv->vg, lv->lv);
	REPORT_EACH_SNAPSHOT(snapshot, &report) {
		if (!is_read || strcmp(snapshot->name, name) != 0 ||
		    snapshot->health == SNAPSHOT_HEALTH_UNKNOWN)
			continue;
		*status = *snapshot;
		is_found = true;
	}
	report_free(&report);
	return is_found;
}
