/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/lv_check.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/scrub_store.h"
#include "lib/format/disk.h"
#include "lib/mirror/merge_state.h"
#include "lib/mirror/redundancy.h"
#include "lib/mirror/sub_read.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_hand_over.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_store.h"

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
	struct mir *mir;
	bool holds;

	if (!model)
		return -1;
	found = vg_model_lv(model, lv->lv);
	if (state == LV_TAGGED_STALE)
		return lv_tag_suffix(found, STALE_TAG_LEG) != NULL;
	if (state == LV_CREATED_NOSYNC)
		return found && mir_src_has_word(found->section, "status", "NOTSYNCED");
	if (mir_any_from_tree(model->tree, lv->vg, vg_lv_top(lv), &mir, &check->detail))
		return false;
	holds = state == LV_LOG_TOO_LONG ? log_is_too_long(mir) :
		mir->merging == mir_snapshot_find(mir, lv->lv) &&
		merge_may_be_half_done(model, mir);
	mir_free(mir);
	return holds;
}

/* Plain LVM would run the mirrored stores together with their origin. */
static int probe_stores(struct lv_check *check)
{
	struct args names = ARGS_EMPTY;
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
	args_free(&names);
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

static bool lacks_legs(struct mir *mir)
{
	bool lacks = mir && redundancy_of(mir).legs < redundancy_of(mir).legs_wanted;

	mir_free(mir);
	return lacks;
}

static int probe_layout(const struct lv_check *check, enum lv_state state)
{
	const struct vg_model *model = metadata_model(check->lv->vg, check->opts);
	const struct lv_node *lv = vg_model_lv(model, check->lv->lv);

	if (!lv)
		return model ? 0 : -1;
	if (state == LV_STORE_MIRRORED)
		return lv->type == &lv_type_mirror;
	return lacks_legs(vg_model_mir(model, lv->name));
}

static int probe_domains(const struct lv_check *check, enum lv_state state)
{
	const struct args *declared = domains_load(check->lv->vg, check->opts);

	if (!declared)
		return -1;
	return state == LV_VG_DOMAINS ? declared->count > 0 : domains_arrays() != NULL;
}

static int probe_scrub(const struct vg_lv *lv)
{
	struct scrub_record scrub = scrub_store_read(lv->dm_uuid);

	return scrub_differs(&scrub);
}

static int probe_origin(struct lv_check *check, enum lv_state state)
{
	struct origin own;
	const struct origin *origin = check->origin ? check->origin : &own;

	if (!check->origin && origin_read(check->lv, check->opts, &own) != STOCK_OK)
		return -1;
	if (state == LV_MAY_STAY_EXCLUSIVE)
		return origin->may_stay_exclusive;
	if (state == LV_HAS_MAX_SNAPSHOTS) {
		cm_err_set(&check->detail, "%u", origin->snapshot_count);
		return origin->snapshot_count >= CSNAP_STORES_PER_ORIGIN;
	}
	cm_err_set(&check->detail, "%s", origin->invalid);
	return state == LV_MERGING ? origin->is_merging : *origin->invalid != '\0';
}

int lv_check_probe(void *ctx, enum lv_state state)
{
	struct lv_check *check = ctx;
	const struct vg_lv *lv = check->lv;
	uint64_t done, all;

	switch (state) {
	case LV_MIRROR:		return lv->is_mirror;
	case LV_SNAPSHOT:	return lv->is_snapshot;
	case LV_ORIGIN:		return lv->is_cow_origin;
	case LV_ANY_ORIGIN:	return lv->has_snapshots;
	case LV_OURS:		return vg_lv_is_ours(lv);
	case LV_MOVING:		return lv->is_moving;
	case LV_HALF_MADE:	return lv->is_half_made;
	case LV_TEST_MODE:	return opts_has(check->opts, "test");
	case LV_VG_LOCAL:	return lv->lock == VG_LOCK_NONE;
	case LV_VG_DLM:		return lv->lock == VG_LOCK_DLM;
	case LV_NODE_LOCAL:	return lv->policy.is_local;
	case LV_LIVE:		return change_is_live(lv);
	case LV_EXCLUSIVE_HERE:	return clvmd_is_exclusive(lv->vg, vg_lv_top(lv));
	case LV_IN_USE:		return in_use_check(lv, check->opts, check->keeps_lock);
	case LV_ACTIVE_HERE:	return lv->is_active_here;
	case LV_PLAIN_HERE:	return vg_lv_mode_here(lv) == VG_LV_STOCK;
	case LV_READ_ONLY_HERE:	return vg_lv_is_read_only_here(lv);
	case LV_MODULE_HERE:	return !access(MODULE_DIR, F_OK);
	case LV_SEVERAL_NODES:	return clvmd_has_several_nodes(lv->vg, lv->lv);
	case LV_SYNCING:	return vg_lv_sync(lv, &done, &all) && done != all;
	case LV_TAGGED_STALE:
	case LV_LOG_TOO_LONG:
	case LV_HALF_MERGED:
	case LV_CREATED_NOSYNC:	return probe_metadata(check, state);
	case LV_SERVED:		return snapshot_status_get(lv, &check->snapshot);
	case LV_INVALID:	return check->snapshot.cause != SNAP_CAUSE_NONE;
	case LV_MERGE_SOURCE:	return check->snapshot.is_merging;
	case LV_DIFFERS:	return probe_scrub(lv);
	case LV_CLVMD_HERE:	return clvmd_is_running();
	case LV_MAY_JOIN:	return join_is_allowed(check->opts);
	case LV_PLAIN_REQUESTED: return hand_over_is_requested();
	case LV_LOCKED_SHARED:	return vg_lv_is_locked_shared(lv, check->opts);
	case LV_OWNED_ELSEWHERE: return forward_target(lv, check->opts, &check->owner);
	case LV_VG_DOMAINS:
	case LV_VG_ARRAYS:	return probe_domains(check, state);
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
	case LV_HAS_INVALID_SNAPSHOT:
	case LV_HAS_MAX_SNAPSHOTS:
	case LV_MAY_STAY_EXCLUSIVE:
	case LV_MERGING:	return probe_origin(check, state);
	case LV_VG_OTHER_LOCKS:
		cm_err_set(&check->detail, "%s", lv->lock_name);
		return lv->lock == VG_LOCK_OTHER;
	case LV_MIRRORED_LOG:
		cm_err_set(&check->detail, "%s", vg_top_name(strdupa(lv->lv)));
		return lv->is_mirrored_log;
	}
	return -1;
}

static bool skip_prefix(const char **text, const char *prefix)
{
	bool has_it = !strncmp(*text, prefix, strlen(prefix));

	*text += has_it ? strlen(prefix) : 0;
	return has_it;
}

bool lv_check_end(struct lv_check *check, const char *refusal)
{
	const char *message = refusal;
	const struct vg_lv *lv = check->lv;
	char line[2048] = "";

	for (char *end = line; message && *message; end += strlen(end)) {
		size_t room = sizeof(line) - (size_t)(end - line);

		if (skip_prefix(&message, "{vg}"))
			(void)snprintf(end, room, "%s", lv->vg);
		else if (skip_prefix(&message, "{lv}"))
			(void)snprintf(end, room, "%s/%s", lv->vg, lv->lv);
		else if (skip_prefix(&message, "{origin}"))
			(void)snprintf(end, room, "%s/%s", lv->vg, vg_lv_top(lv));
		else if (skip_prefix(&message, "{detail}"))
			(void)snprintf(end, room, "%s", check->detail.text);
		else
			(void)snprintf(end, room, "%c", *message++);
	}
	if (*line)
		(void)fprintf(stderr, "  %s\n", line);
	if (check->states == &check->read_states)
		check->states = NULL;
	mir_free(check->read_states.mir);
	check->read_states.mir = NULL;
	return refusal;
}

bool lv_check_refuses(struct lv_check *check, enum lv_action action)
{
	return lv_check_end(check, lv_rules_refusal(action, lv_check_probe, check));
}

bool lv_refuses(const struct vg_lv *lv, const struct opts *opts, enum lv_action action)
{
	return lv_check_refuses(&(struct lv_check){ .lv = lv, .opts = opts }, action);
}

bool origin_refuses(const struct origin *origin, const struct opts *opts, enum lv_action action)
{
	struct lv_check check = { .lv = &origin->lv, .opts = opts, .origin = origin };

	return lv_check_refuses(&check, action);
}
