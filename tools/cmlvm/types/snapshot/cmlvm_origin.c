/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/snapshot/cmlvm_origin.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"

#define STATUS_TIMEOUT_S 10

static void store_note(struct origin *origin, const struct lv_node *store)
{
	origin->snapshot_count++;
	origin->is_merging |= lv_is_merging(store);
	if (lv_is_merging(store))
		(void)snprintf(origin->merging, sizeof(origin->merging), "%s", store->name);
	if (lv_has_tag(store, MIR_TAG_INVALID))
		(void)snprintf(origin->invalid, sizeof(origin->invalid), "%s", store->name);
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
int origin_describe(const struct vg_lv *lv, const struct opts *opts, struct origin *origin)
{
	const struct vg_model *model = metadata_model(lv->vg, opts);
	const struct lv_node *node = vg_model_lv(model, vg_lv_top(lv));

	if (!model)
		return STOCK_FAILED;
	*origin = (struct origin){
		.size_sect = vg_model_lv_bytes(model, node) / 512,
		.extent_sect = model->src.extent_sect,
		.may_stay_exclusive = lv_has_tag(node, POLICY_ACCEPTS_EXCLUSIVE),
	};
	(void)snprintf(origin->name, sizeof(origin->name), "%s/%s", lv->vg, vg_lv_top(lv));
	for_each_lv_store(store, node)
		store_note(origin, store);
	for_each_lv(other, model->graph)
		default_name_note(origin, other->name);
	return STOCK_OK;
}

int origin_read(const struct vg_lv *lv, const struct opts *opts, struct origin *origin)
{
	struct vg_lv found;

	if (!change_find_in(opts, lv->vg, vg_lv_top(lv), &found)) {
		stock_messages_print(STOCK_SHOW_ERRORS);
		return STOCK_FAILED;
	}
	if (origin_describe(&found, opts, origin) != STOCK_OK)
		return STOCK_FAILED;
	origin->lv = found;
	return STOCK_OK;
}

static void merging_add(struct vg_lvs *lvs, const char *vg, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(vg, opts);
	ARGS_AUTO names = {};
	struct vg_lv found;

	if (!model)
		return;
	for_each_lv(lv, model->graph)
		if (lv_is_merging(lv))
			args_addf(&names, "%s/%s", vg, lv->name);
	for (size_t i = 0; i < names.count; i++)
		if (change_find_name(opts, names.word[i], &found) && found.is_snapshot)
			(void)vg_lvs_add(lvs, &found);
}

void origins_add_merging(struct vg_lvs *lvs, const struct opts *opts)
{
	char vg[VG_NAME_MAX] = "";

	for (size_t i = 0, count = lvs->count; i < count; i++) {
		const struct vg_lv *lv = &lvs->lv[i];

		if (!lv->is_cow_origin || !vg_lv_is_ours(lv) || !strcmp(lv->vg, vg))
			continue;
		memcpy(vg, lv->vg, sizeof(vg));
		merging_add(lvs, vg, opts);
	}
}

bool snapshot_status_get(const struct vg_lv *lv, struct report_snapshot *status)
{
	REPORT_AUTO report = {};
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
	return is_found;
}
