/* SPDX-License-Identifier: GPL-2.0-only */
/* work_degraded.c - see work_degraded.h. */
#include "daemons/clvmd/transaction/work_degraded.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "base/clock.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/pv_match.h"
#include "lib/mirror/failure_domain.h"
#include "lib/mirror/leg_compare.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/stale_mark.h"

/* For the fencing of a coordinator, or the start of the largest log; less than HOST_TIMEOUT_S. */
#define ADMIT_MS	70000U
#define RESUME_MS	60000U
#define RESUME_STEP_MS	200
#define NOTICE_STEP_MS	2000

static const char *missing_name(const struct act *act)
{
	return act->missing ? mir_sub_at(act->mir, (uint32_t)__builtin_ctz(act->missing))->lv_name :
			      "a leg that cannot be read";
}

static int check_complete(const struct act *act, struct cm_errmsg *err)
{
	int r = mir_check_complete(act->mir, err);

	if (r || !act->missing)
		return r;
	cm_err_set(err, "a physical volume of %s/%s cannot be read", act->mir->vg_name,
		   missing_name(act));
	return -ENODEV;
}

/* ---- the forced leg ---- */

static uint32_t legs_on_pv(const struct mir *mir, const char *pv)
{
	uint32_t legs = 0;

	for (uint32_t nr = 0; nr < mir->leg_count; nr++)
		if (pv_matches_sub(pv, &mir->leg[nr]))
			legs |= leg_bit(nr);
	return legs;
}

static int leg_prepare(const struct work *w, struct pin *pin, struct cm_errmsg *err)
{
	pin->force = legs_on_pv(w->mir, w->force) & ~pin->missing;
	if (!pin->force || legs_are_several(pin->force)) {
		cm_err_set(err, "%s does not hold exactly one complete leg of %s/%s: see lvs -a -o "
			   "+devices %s", w->force, w->vg, w->lv, w->vg);
		return -EINVAL;
	}
	return 0;
}

const char *degraded_store_pv(const struct work *w, const struct mir *store)
{
	for (uint32_t i = 0; i < store->leg_count; i++)
		for_each_leg(nr, legs_on_pv(w->mir, w->force))
			if (domain_shared(w->mir, &w->mir->leg[nr], &store->leg[i]))
				return store->leg[i].seg->area->pv_uuid;
	return w->force;
}

static int force_prepare(const struct work *w, struct pin *pin, struct cm_errmsg *err)
{
	int r;

	pin->waives_witnesses = !strcmp(w->force, FORCE_UNLESS_STALE);
	r = pin->waives_witnesses ? 0 : leg_prepare(w, pin, err);
	if (r || !pin->testimony.in_use)
		return r;
	cm_err_set(err, "%s/%s is active on another node, so no leg can be forced", w->vg, w->lv);
	return -EBUSY;
}

int degraded_force_resume(struct work *w, struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + RESUME_MS;
	struct pin pin = { .missing = 0 };
	struct mir_legs legs;
	int r;

	if (!strcmp(w->force, FORCE_UNLESS_STALE)) {
		cm_err_set(err, "%s/%s stays suspended: run cmirrorctl force-activate %s/%s PV",
			   w->vg, w->lv, w->vg, w->lv);
		return -EBUSY;
	}
	work_disks_only(w, true);
	r = work_read_any(w, false, err);
	if (!r)
		r = leg_prepare(w, &pin, err);
	if (r)
		return r;
	mir_legs_get(w->mir, &legs);
	record_force_set(w->dm_uuid, legs.set.id[leg_next(pin.force, 0)], end_ms);
	while (record_reload_is_due(w->dm_uuid, NULL) && cm_clock_ms() < end_ms)
		(void)poll(NULL, 0, RESUME_STEP_MS);
	record_force_set(w->dm_uuid, 0, 0);
	return record_reload_is_due(w->dm_uuid, err) ? -EAGAIN : 0;
}

/* ---- missing legs ---- */

int degraded_check_mode(const struct work *w, const char *missing_lv, struct cm_errmsg *err)
{
	bool is_complete = w->mode && !strcmp(w->mode, "complete");
	struct dm_config_tree *tree = NULL;
	int r;

	if (w->force)
		return 0;
	r = w->mode ? 0 : lvm_config_read(NULL, &tree, err);
	if (tree) {
		is_complete = !strcmp("complete", dm_config_find_str(tree->root,
						"activation/activation_mode", "degraded"));
		dm_config_destroy(tree);
	}
	if (r || !is_complete)
		return r;
	cm_err_set(err, "a physical volume of %s/%s is missing, and the activation mode is "
		   "complete: restore it, or use --activationmode degraded", w->vg, missing_lv);
	return -ENODEV;
}

/* One bad path must not cost the running nodes their redundancy, unless the command says so. */
static int check_join(const struct work *w, const struct act *act, struct pin *pin,
		      struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + (w->is_auto ? 0 : LEG_NOTICE_MS);

	while (!w->mode && (pin->testimony.in_use & pin->missing)) {
		if (cm_clock_ms() >= end_ms) {
			cm_err_set(err, "this node cannot reach %s/%s, which other nodes are "
				   "using: restore the path, or degrade the mirror on all nodes "
				   "with lvchange -asy --activationmode degraded %s/%s", w->vg,
				   missing_name(act), w->vg, w->mir->top_name);
			return -ENODEV;
		}
		(void)poll(NULL, 0, NOTICE_STEP_MS);
		witnesses_gather(&pin->table->live, &pin->testimony);
	}
	return 0;
}

int degraded_prepare(const struct work *w, struct act *act, struct pin *pin, struct cm_errmsg *err)
{
	const struct leg_set *set = &act->table.live.legs.set;
	int r;

	mir_live_describe(act->mir, &act->devs, MIR_CLIENT_STOCK, &act->table.live);
	*pin = (struct pin){ .table = &act->table, .cookie = &act->cookie, .timeout_ms = ADMIT_MS,
			     .missing = act_missing_legs(act),
			     .marked = stale_legs_marked(act->mir),
			     .unvouched = leg_compare_needed(act->mir) };
	if (!act->missing && !w->force)
		return 0;
	if (!(leg_set_real(set) & ~pin->missing) || (set->logs && !(set->logs & ~pin->missing)))
		return check_complete(act, err);
	r = degraded_check_mode(w, missing_name(act), err);
	if (r)
		return r;
	witnesses_gather(&pin->table->live, &pin->testimony);
	return w->force ? force_prepare(w, pin, err) : check_join(w, act, pin, err);
}

/* ---- refusals ---- */

/* Returns false if forcing a leg would not help. */
static bool reason_set(const struct act *act, const struct pin *pin, struct cm_errmsg *err)
{
	switch (pin->refusal) {
	case LEG_REFUSAL_STALE:
		if (!act->mir->has_log && act->missing) {
			cm_err_set(err, "it has a core log, and no visible leg is known to be "
				   "current. Restore the PV of %s, or risk losing newer data",
				   missing_name(act));
			return true;
		}
		if (!act->missing) {
			cm_err_set(err, "the visible legs are stale: an array was restored to an "
				   "earlier state, or cannot be read. Bring back its newer data, "
				   "or lose it");
			return true;
		}
		cm_err_set(err, "the visible legs are stale, because the mirror continued without "
			   "them or their array was restored. Restore the PV of %s, or lose the "
			   "newer data", missing_name(act));
		return true;
	case LEG_REFUSAL_NO_WITNESS:
		if (!act->missing) {
			cm_err_set(err, "the visible legs may be stale: an array was restored or "
				   "cannot be read, and %.120s. Start all nodes, or risk losing "
				   "newer data", pin->testimony.gap.text);
			return true;
		}
		cm_err_set(err, "the visible legs may be stale: %s is missing, and %.120s. Restore "
			   "its PV or start all nodes, or risk losing newer data",
			   missing_name(act), pin->testimony.gap.text);
		return true;
	case LEG_REFUSAL_DIVERGED:
		cm_err_set(err, "its legs have diverged, or the records of their states are lost. "
			   "Choose the PV to keep, for example");
		return true;
	case LEG_REFUSAL_NO_LOG:
		cm_err_set(err, "no current copy of its log is usable. Restore the PV that holds "
			   "it, or risk losing newer data");
		return true;
	default:
		return false;
	}
}

/* Of the visible legs, the one that is most likely to have the newest data. */
static uint32_t leg_to_advise(const struct mir *mir, const struct pin *pin)
{
	struct leg_view view;
	uint32_t legs;

	leg_view_read(mir, &view);
	legs = view.legs.set.images & ~pin->missing;
	legs = (legs & view.states.current) ?: legs;
	return leg_next((legs & ~pin->marked) ?: legs, 0);
}

int degraded_admit(const struct act *act, struct pin *pin, struct cm_errmsg *err)
{
	const struct mir *mir = act->mir;
	struct cm_errmsg reason;
	int r = pin_prepare_resume(pin, err);
	uint32_t visible;

	if (!r)
		return 0;
	visible = pin->refusal ? leg_to_advise(mir, pin) : LEGS_MAX;
	if (!pin->force && visible < mir->leg_count && reason_set(act, pin, &reason))
		cm_err_set(err, "%s with: cmirrorctl force-activate %s/%s %s", reason.text,
			   mir->vg_name, mir->top_name, mir->leg[visible].seg[0].area[0].pv_device);
	cm_err_wrap(err, "cannot activate %s/%s", mir->vg_name, mir->lv_name);
	return r;
}
