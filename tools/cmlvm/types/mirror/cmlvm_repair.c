/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_repair.c - lvconvert --repair of a live mirror. */
#include <errno.h>
#include <stdio.h>

#include "lib/lvm/fault_policy.h"
#include "lib/mirror/redundancy.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/types/mirror/cmlvm_convert.h"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"
#include "tools/cmlvm/types/mirror/cmlvm_stall.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"
#include "tools/common/cmlvm_ask.h"

struct repair {
	const struct mirror_states *states;
	uint32_t lost;			/* mask of mir_sub_at() */
	unsigned int kept, wanted;	/* legs */
	bool is_log_lost;		/* every copy */
	bool replaces_legs, replaces_log;
	bool is_replace;		/* it must replace everything */
};

static struct repair repair_of(const struct mirror_states *states, uint32_t subs)
{
	const struct mir *mir = states->mir;
	struct redundancy redundancy = redundancy_of(mir);
	unsigned int had = mir->is_plain ? 1 : mir_real_leg_count(mir);
	uint32_t legs = subs & (leg_bit(had) - 1), copies = subs >> mir->leg_count;
	struct repair r = {
		.states = states, .lost = leg_subs(mir, legs) | copies << mir->leg_count,
		.kept = had - (unsigned int)__builtin_popcount(legs), .wanted = had,
	};

	if (redundancy.legs_wanted > had && redundancy.legs_wanted <= MIR_LEGS_MAX)
		r.wanted = redundancy.legs_wanted;
	r.is_log_lost = mir->has_log && r.lost >> mir->leg_count == leg_bit(mir->log_count) - 1;
	return r;
}

static void repair_ask(const struct opts *opts, struct repair *r)
{
	bool leg = true, log = true, asks = !opts_has(opts, "force");

	if (opts_has(opts, "usepolicies")) {
		leg = fault_policy_replaces(settings_string(FAULT_POLICY_LEG, "remove"));
		log = fault_policy_replaces(settings_string(FAULT_POLICY_LOG, "allocate"));
	} else if (!opts_has_any(opts, "yes test")) {
		log = asks && r->is_log_lost && ask_yes("Attempt to replace failed mirror log");
		leg = asks && r->kept < r->wanted &&
		      ask_yes("Attempt to replace failed mirror images (requires full device "
			      "resync)");
		log |= leg && !r->is_log_lost;
	}
	/* A move allows no other change of the layout. */
	r->replaces_legs = leg && !r->states->mir->move;
	r->replaces_log = log && !r->states->mir->move;
}

int repair_reread(struct convert *c, struct mirror_states *states)
{
	struct args failed_pv = c->legs.failed_pv;
	int code = STOCK_OK;

	if (states->mir) {
		c->legs.failed_pv = (struct args){};
		legs_free(&c->legs);
		code = change_find(c->opts, 0, &c->lv) &&
		       (!c->lv.is_snapshot || store_find(&c->lv, c->opts, &c->lv)) ?
		       legs_read(&c->lv, c->opts, &c->legs) : STOCK_FAILED;
		c->legs.failed_pv = failed_pv;
	}
	mir_free(states->mir);
	states->mir = NULL;
	if (code == STOCK_OK)
		code = states_read_any(&c->lv, c->opts, states);
	if (code == STOCK_OK && states->mir)
		return STOCK_OK;
	fprintf(stderr, "  Cannot read the layout of %s/%s.\n", c->lv.vg, c->lv.lv);
	return STOCK_FAILED;
}

void repair_avoid(struct convert *c, const struct mir *mir, uint32_t subs)
{
	for (; subs; subs &= subs - 1) {
		const struct mir_sub *sub = mir_sub_at(mir, (uint32_t)__builtin_ctz(subs));

		for_each_sub_area(area, sub)
			args_add(&c->legs.failed_pv, area->pv_device);
	}
}

/* ---- the commit that removes and replaces ---- */

/* As many legs as there is room for. A lost log comes before a further leg. */
static int replacements_plan(struct convert *c, const struct repair *r, struct newlegs *new)
{
	unsigned int count = r->replaces_legs ? r->wanted - r->kept : 0;
	unsigned int slots = MIR_LEGS_MAX - r->states->mir->leg_count;
	bool with_log = r->is_log_lost && r->replaces_log;

	for (count = count < slots ? count : slots; count || (with_log && r->kept > 1); count--) {
		int code = newlegs_plan(&c->lv, &c->legs, count, with_log, c->opts, new);

		if (code != STOCK_FAILED || r->is_replace)
			return code;
		if (!count)
			break;
	}
	return STOCK_OK;
}

static bool wants_log_copies(const struct convert *c, const struct repair *r,
			     const struct newlegs *new)
{
	const struct mir *mir = r->states->mir;
	int left = (int)mir->log_count - __builtin_popcount(r->lost >> mir->leg_count);
	enum log_copies copies = LOG_COPIES_WANTED;

	if (!r->replaces_log || left > 1 || r->kept + new->leg.count < 2)
		return false;
	return mir->log_count > 1 || (log_copies_check(&copies, c->opts) == STOCK_OK && copies);
}

static int lost_commit(struct convert *c, const struct repair *r, const struct newlegs *new)
{
	const struct mir *mir = r->states->mir;
	ARGS_AUTO leaving = {};
	struct lv_change change = {
		.is_repair = true,
		.is_replace = r->is_replace, .is_unasked = opts_has(c->opts, "usepolicies"),
		.is_test = opts_has(c->opts, "test"),
	};
	int rc;

	change.drops_failed = !(r->lost & leg_subs_missing(mir)) ||
		(change.is_unasked && leg_view_down(&r->states->view) && !r->is_log_lost);
	for (uint32_t i = 0; i < mir_sub_count(mir); i++)
		if (r->lost & 1u << i)
			args_add(&leaving, mir_sub_at(mir, i)->lv_name);
	change.leave = args_tabbed(&leaving);
	if (!change.is_test) { /* nothing can be tried with sub-LVs that are not made */
		change.make = args_tabbed(&new->make);
		change.adopt = args_tabbed(&new->leg);
		change.log = new->log.count ? new->log.word[0] : NULL;
		change.wants_log_copies = wants_log_copies(c, r, new);
	}
	rc = edit_commit(&c->lv, c->opts, change);
	if (rc == -EIO && *c->legs.failed_pv.word[0] == '/')
		fprintf(stderr, "  If LVM cannot write to %s, hide it from LVM on all nodes "
			"(devices/global_filter in lvm.conf) and retry.\n",
			c->legs.failed_pv.word[0]);
	for (size_t i = 0; !rc && !change.is_test && i < leaving.count; i++)
		printf("  Removed %s/%s, which was out of use.\n", c->lv.vg, leaving.word[i]);
	return rc ? STOCK_FAILED : STOCK_OK;
}

static int lost_replace(struct convert *c, const struct repair *r)
{
	struct newlegs new = { .leg = {} };
	int code;

	if (!opts_has_any(c->opts, "usepolicies test"))
		states_fail_unreadable(r->states);
	repair_avoid(c, r->states->mir, r->lost);
	if (r->replaces_legs || r->replaces_log)
		newlegs_strays_remove(&c->lv, r->states->mir, c->opts);
	code = replacements_plan(c, r, &new);
	if (interrupts_seen()) {
		fprintf(stderr, "  Interrupted: %s/%s is not repaired.\n", c->lv.vg, c->lv.lv);
		code = STOCK_FAILED;
	}
	if (code == STOCK_OK)
		code = lost_commit(c, r, &new);
	newlegs_free(&new);
	return code;
}

int repair_replace_lost(struct convert *c, const struct mirror_states *states, uint32_t subs)
{
	struct repair r = repair_of(states, subs);

	r.wanted = mir_real_leg_count(states->mir);
	r.is_replace = r.replaces_legs = r.replaces_log = true;
	c->plan.copies |= r.kept < r.wanted;
	return lost_replace(c, &r);
}

/* ---- what an earlier commit has removed ---- */

static int legs_restore(struct convert *c, unsigned int wanted, bool with_log)
{
	int code = STOCK_FAILED;

	c->plan.brings_new_log = with_log || !c->lv.is_mirror;
	c->plan.log_copies = c->legs.log_copy.count ? LOG_COPIES_NONE : LOG_COPIES_WANTED;
	(void)log_copies_check(&c->plan.log_copies, c->opts);
	for (c->plan.new_leg_count = wanted - c->legs.leg_count;
	     code == STOCK_FAILED && c->plan.new_leg_count; c->plan.new_leg_count--)
		code = c->lv.is_mirror ? convert_adopt_run(c) : convert_linear_run(c);
	/* If no further leg fits, the log still may. */
	if (code == STOCK_FAILED && with_log && c->lv.is_mirror)
		code = convert_adopt_run(c);
	return code;
}

int repair_restore_dropped(struct convert *c, const struct mirror_states *states)
{
	struct repair r = repair_of(states, 0);

	c->plan.copies = true;
	return legs_restore(c, r.wanted, true);
}

static void result_print(const struct convert *c, const struct repair *r)
{
	const struct vg_lv *lv = &c->lv;

	if (r->replaces_legs && c->legs.leg_count < r->wanted)
		fprintf(stderr, "  WARNING: %s/%s has %u of %u legs. Add a PV, then run: lvconvert "
			"-y --repair %s/%s\n", lv->vg, lv->lv, c->legs.leg_count, r->wanted, lv->vg,
			lv->lv);
	else if (r->replaces_log && r->is_log_lost && lv->is_mirror && lv->is_core_log)
		fprintf(stderr, "  WARNING: %s/%s has a core log. Make room, then run: lvconvert "
			"--mirrorlog mirrored %s/%s\n", lv->vg, lv->lv, lv->vg, lv->lv);
	else
		printf("  Logical volume %s/%s repaired.\n", lv->vg, lv->lv);
}

/* ---- a disk that is there, and fails ---- */

/*
 * lvm repairs what it misses. A disk that can be read, and fails writes, it does not miss, and the
 * writers wait for it all the same. Stock lvm goes by the kernel then, which knows of this node
 * only.
 */
static int whole_say(const struct convert *c)
{
	REPLY_AUTO status = {};

	(void)log_status_ask(&c->lv, reply_add, &status);
	for (const struct object *at = status.object; at < status.object + status.count; at++) {
		if (!object_number(at, "log_failed") || !*object_get(at, "name"))
			continue;
		fprintf(stderr,
			"  lvm finds all disks of %s/%s, and one of them fails on %s: hide that "
			"one from lvm on all nodes (devices/global_filter in lvm.conf, or lvm "
			"lvmdevices --deldev), then retry.\n",
			c->lv.vg, c->lv.lv, object_get(at, "name"));
		return STOCK_FAILED;
	}
	printf("  Volume %s/%s is consistent. Nothing to repair.\n", c->lv.vg, c->lv.lv);
	return STOCK_OK;
}

/* Lost are the sub-LVs on PVs that LVM misses or has flagged, and the failed legs. */
static int repair(struct convert *c, struct mirror_states *states)
{
	uint32_t failed = leg_view_down(&states->view) & ~states->view.states.offline;
	struct repair r = repair_of(states, leg_subs_unusable(states->mir, &states->view) |
					    leg_subs(states->mir, failed));
	struct lv_check check = { .lv = &c->lv, .opts = c->opts, .states = states };
	bool lacks_slots = states->mir->leg_count + r.wanted - r.kept > MIR_LEGS_MAX;
	bool owes_log;
	int code;

	if (r.wanted == 1 && !c->lv.is_mirror) {
		fprintf(stderr, "  Command not permitted on LV %s/%s: it is not a mirror.\n",
			c->lv.vg, c->lv.lv);
		return STOCK_FAILED;
	}
	if (!r.lost && lv_check_refuses(&check, DO_REPAIR_UNDAMAGED))
		return STOCK_FAILED;
	r.is_log_lost |= c->is_log_dropped;
	repair_ask(c->opts, &r);
	owes_log = c->is_log_dropped && r.replaces_log;
	if (!r.lost && !owes_log && (r.kept == r.wanted || !r.replaces_legs))
		return c->has_dropped ? STOCK_OK : whole_say(c);
	code = r.lost ? lost_replace(c, &r) :
			legs_restore(c, r.replaces_legs ? r.wanted : r.kept, owes_log);
	if (code != STOCK_OK || opts_has(c->opts, "test") || repair_reread(c, states) != STOCK_OK)
		return code;
	if (lacks_slots && r.replaces_legs && legs_restore(c, r.wanted, false) == STOCK_OK)
		(void)repair_reread(c, states);
	c->plan.copies = c->legs.leg_count > r.kept;
	result_print(c, &r);
	return STOCK_OK;
}

int repair_run(struct convert *c)
{
	struct mirror_states states = { 0 };
	int code = repair_reread(c, &states);

	if (code == STOCK_OK)
		code = repair(c, &states);
	mir_free(states.mir);
	if (code == STOCK_OK || !c->has_dropped)
		return code;
	/* As in LVM, a repair has succeeded once the LV can be activated. */
	fprintf(stderr, "  WARNING: %s/%s is usable, but has lost a leg or its log.\n", c->lv.vg,
		c->lv.lv);
	return STOCK_OK;
}

/* The next step learns from the tag how many legs there were, even after a crash. */
static int lost_legs_tag(const struct convert *c)
{
	MIR_AUTO *mir = vg_model_mir(metadata_model(c->lv.vg, c->opts), c->lv.lv);
	char tag[64];

	if (!mir)
		return STOCK_FAILED;
	if (!(leg_subs_missing(mir) & mir_real_legs(mir)))
		return STOCK_OK;
	(void)snprintf(tag, sizeof(tag), "--addtag=" REDUNDANCY_TAG "%u", mir->leg_count);
	return act_stock("lvchange", tag, &c->lv, c->opts);
}

/* A command that is going to be refused must not remove anything. */
int repair_drop_lost(struct convert *c, struct opts *opts)
{
	int code = convert_try(c, opts) ?: replace_check(c) ?: lost_legs_tag(c) ?:
		   act_self(c->lv.vg, c->lv.lv, opts, "lvconvert", "--repair", "--force");

	if (code != STOCK_OK)
		return code;
	c->has_dropped = true;
	c->is_log_dropped = !c->lv.is_core_log;
	return change_find(opts, 0, &c->lv) ? STOCK_OK : STOCK_FAILED;
}
