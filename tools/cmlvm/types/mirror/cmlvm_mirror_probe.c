/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_mirror_probe.c - probes the states of a mirror, or of an LV that could become one. */
#include <stdio.h>
#include <string.h>

#include "lib/daemon/scrub_store.h"
#include "lib/device/dmdev.h"
#include "lib/mirror/redundancy.h"
#include "lib/mirror/sub_read.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/types/mirror/cmlvm_exclusive.h"
#include "tools/cmlvm/types/mirror/cmlvm_fs_grow.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_resize.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"

int states_read(const struct vg_lv *lv, const struct opts *opts, struct mirror_states *states)
{
	*states = (struct mirror_states){ 0 };
	return lv->is_mirror ? states_read_any(lv, opts, states) : STOCK_OK;
}

static bool log_is_too_long(const struct mir *mir)
{
	_Alignas(DISK_PAGE_BYTES) uint8_t block[DISK_PAGE_BYTES];
	struct disk_classic header;

	if (!mir->has_log || sub_read(&mir->log, 0, block, sizeof(block)))
		return false;
	disk_classic_decode(block, mir->log_uuid, &header);
	return header.kind == DISK_CLASSIC_VALID && header.region_count != UINT64_MAX &&
	       header.region_count > mir->len_sect / mir->region_size_sect;
}

static int probe_metadata(struct lv_check *check, enum lv_state state)
{
	const struct vg_lv *lv = check->lv;
	const struct vg_model *model = metadata_model(lv->vg, check->opts);
	const struct lv_node *found;
	MIR_AUTO *mir = NULL;

	if (!model)
		return -1;
	found = vg_model_lv(model, lv->lv);
	if (state == LV_TAGGED_STALE)
		return lv_tag_suffix(found, STALE_TAG_LEG) != NULL;
	if (state == LV_CREATED_NOSYNC)
		return found && mir_src_has_word(found->section, "status", "NOTSYNCED");
	if (mir_any_from_tree(model->tree, lv->vg, lv->lv, &mir, &check->detail))
		return false;
	return state == LV_CLVMD_CAN_RUN || log_is_too_long(mir);
}

/* Plain LVM would run the mirrored stores together with their origin. */
static int probe_stores(struct lv_check *check)
{
	ARGS_AUTO names = {};
	struct vg_lv store = *check->lv;
	struct mirror_states states;
	int holds = 0;

	(void)stores_are_mirrored(check->lv, check->opts, &names);
	for (size_t i = 0; !holds && i < names.count; i++) {
		(void)snprintf(store.lv, sizeof(store.lv), "%s", names.word[i]);
		holds = states_read_any(&store, check->opts, &states) ? -1 :
			!states_allow_stock(&states, &check->detail);
		mir_free(states.mir);
	}
	return holds;
}

static int probe_leg_states(struct lv_check *check, enum lv_state state)
{
	const struct leg_view *view;
	const struct mir *mir;

	if (!check->states && states_read(check->lv, check->opts, &check->read_states) != STOCK_OK)
		return -1;
	check->states = check->states ?: &check->read_states;
	view = &check->states->view;
	mir = check->states->mir;
	switch (state) {
	case LV_OFFLINE_LEG:		return view->states.offline != 0;
	case LV_LOG_COPIES:		return mir && mir->log_count > 1;
	case LV_PART_MISSING:		return mir && leg_subs_missing(mir);
	case LV_LOG_LOST:		return leg_view_lacks_log(view);
	case LV_HAS_LEG_STATES:		return view->states.gen != 0;
	case LV_LEG_DOWN:		return leg_view_down(view) != 0;
	case LV_PLAIN_CAN_REPAIR:	return states_allow_stock_repair(check->states);
	default:
		return states_allow_stock(check->states, &check->detail) ? probe_stores(check) : 1;
	}
}

static int probe_layout(const struct lv_check *check, enum lv_state state)
{
	const struct vg_model *model = metadata_model(check->lv->vg, check->opts);
	const struct lv_node *lv = vg_model_lv(model, check->lv->lv);
	MIR_AUTO *mir = NULL;

	if (!lv)
		return model ? 0 : -1;
	if (state == LV_STORE_MIRRORED)
		return lv->type == &lv_type_mirror;
	mir = vg_model_mir(model, lv->name);
	return mir && redundancy_of(mir).legs < redundancy_of(mir).legs_wanted;
}

static int probe_scrub(const struct vg_lv *lv)
{
	struct scrub_record scrub = scrub_store_read(lv->dm_uuid);

	return scrub_differs(&scrub);
}

static bool is_wiped(const struct vg_lv *lv)
{
	return lv->is_mirror && !lv->is_store && lv->is_active_here &&
	       dmdev_is_type(lv->dm_uuid, "error") && clvmd_is_active(lv->vg, lv->lv);
}

/* The same command may have removed them since the lookup. */
static bool has_clone(const struct lv_check *check)
{
	const struct vg_model *model = metadata_model(check->lv->vg, check->opts);

	return !model || lv_first_clone(model->src.graph, vg_model_lv(model, check->lv->lv));
}

int mirror_probe(struct lv_check *check, enum lv_state state)
{
	const struct vg_lv *lv = check->lv;
	uint64_t done, all;

	switch (state) {
	case LV_MIRROR:		return lv->is_mirror;
	case LV_TEMPLATE:	return lv->is_template && has_clone(check);
	case LV_POOL_MIRROR:	return lv->is_pool_mirror;
	case LV_MOVING:		return lv->is_moving;
	case LV_SYNCING:	return vg_lv_sync(lv, &done, &all) && done != all;
	case LV_WIPED:		return is_wiped(lv);
	case LV_DIFFERS:	return probe_scrub(lv);
	case LV_CLUSTER_FS:	return fs_is_clustered(lv);
	case LV_OUTGROWS_LOG:	return resize_outgrows_log(lv, check->opts);
	case LV_AUTOEXTENDS:	return exclusive_protects_snapshots(lv, check->opts);
	case LV_MIRRORED_STORES: return stores_are_mirrored(lv, check->opts, NULL);
	case LV_TAGGED_STALE:
	case LV_LOG_TOO_LONG:
	case LV_CLVMD_CAN_RUN:
	case LV_CREATED_NOSYNC:	return probe_metadata(check, state);
	case LV_STORE_MIRRORED:
	case LV_LACKS_LEGS:	return probe_layout(check, state);
	case LV_LOG_COPIES:
	case LV_PART_MISSING:
	case LV_LOG_LOST:
	case LV_HAS_LEG_STATES:
	case LV_LEG_DOWN:
	case LV_PLAIN_CAN_REPAIR:
	case LV_DEGRADED:
	case LV_OFFLINE_LEG:	return probe_leg_states(check, state);
	case LV_MIRRORED_LOG:
		cm_err_set(&check->detail, "%s", vg_top_name(strdupa(lv->lv)));
		return lv->is_mirrored_log;
	default:
		return false;
	}
}
