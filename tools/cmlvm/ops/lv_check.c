/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/lv_check.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"
#include "tools/cmlvm/ops/lv_ops.h"

static int probe_domains(const struct lv_check *check, enum lv_state state)
{
	const struct args *declared = domains_load(check->lv->vg, check->opts);

	if (!declared)
		return -1;
	return state == LV_VG_DOMAINS ? declared->count > 0 : domains_arrays() != NULL;
}

int lv_check_probe(void *ctx, enum lv_state state)
{
	struct lv_check *check = ctx;
	const struct vg_lv *lv = check->lv;

	switch (state) {
	case LV_OURS:		return vg_lv_is_ours(lv);
	case LV_HALF_MADE:	return lv->is_half_made;
	case LV_TEST_MODE:	return opts_has(check->opts, "test");
	case LV_VG_LOCAL:	return lv->lock == VG_LOCK_NONE;
	case LV_VG_DLM:		return lv->lock == VG_LOCK_DLM;
	case LV_VG_DEGRADED:	return vg_is_degraded(lv->vg, check->opts);
	case LV_NODE_LOCAL:	return lv->policy.is_local;
	case LV_LIVE:		return change_is_live(lv);
	case LV_EXCLUSIVE_HERE:	return clvmd_is_exclusive(lv->vg, vg_lv_top(lv));
	case LV_IN_USE:		return in_use_check(lv, check->opts, check->keeps_lock);
	case LV_ACTIVE_HERE:	return lv->is_active_here;
	case LV_MAPPED_HERE:	return vg_lv_mode_here(lv) != VG_LV_INACTIVE;
	case LV_PLAIN_HERE:	return vg_lv_mode_here(lv) == VG_LV_STOCK;
	case LV_READ_ONLY_HERE:	return vg_lv_is_read_only_here(lv);
	case LV_MODULE_HERE:	return !access(MODULE_DIR, F_OK);
	case LV_SEVERAL_NODES:	return clvmd_has_several_nodes(lv->vg, lv->lv);
	case LV_CLVMD_HERE:	return clvmd_is_running();
	case LV_MAY_JOIN:	return join_is_allowed(check->opts);
	case LV_PLAIN_REQUESTED: return hand_over_is_requested();
	case LV_LOCKED_SHARED:	return vg_lv_is_locked_shared(lv, check->opts);
	case LV_OWNED_ELSEWHERE: return forward_target(lv, check->opts, &check->owner);
	case LV_GROWS:		return resize_outcome(check->opts) == RESIZE_GROWS;
	case LV_SHRINKS:	return resize_outcome(check->opts) == RESIZE_SHRINKS;
	case LV_VG_DOMAINS:
	case LV_VG_ARRAYS:	return probe_domains(check, state);
	case LV_VG_OTHER_LOCKS:
		cm_err_set(&check->detail, "%s", lv->lock_name);
		return lv->lock == VG_LOCK_OTHER;
	default:
		return lv_ops_of(lv)->probe(check, state);
	}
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
