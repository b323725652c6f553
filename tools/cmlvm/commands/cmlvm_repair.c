/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_repair.c - lvconvert --repair of a live mirror. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/lvm/fault_policy.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_convert.h"
#include "tools/cmlvm/ops/cmlvm_edit.h"
#include "tools/cmlvm/ops/cmlvm_newlegs.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_ask.h"

#define STATUS_TIMEOUT_S 10

/* What is to be replaced? clvmd answers stock lvm's questions with yes, so they are asked here. */
static void repair_ask(const struct convert *c, bool *leg, bool *log)
{
	bool asks = !opts_has(c->opts, "force");

	*leg = *log = true;
	if (opts_has(c->opts, "usepolicies")) {
		*leg = fault_policy_replaces(settings_string(FAULT_POLICY_LEG, "remove"));
		*log = fault_policy_replaces(settings_string(FAULT_POLICY_LOG, "allocate"));
	} else if (!opts_has_any(c->opts, "yes test")) {
		if (c->legs.lacks_log && !c->legs.has_log_left)
			*log = asks && ask_yes("Attempt to replace failed mirror log");
		if (c->legs.lost_count)
			*leg = asks && ask_yes("Attempt to replace failed mirror images (requires "
					       "full device resync)");
	}
	*leg &= c->legs.lost_count > 0;
}

static void failed_sub_add(struct convert *c, const struct mir_sub *sub)
{
	args_add(&c->failed_lv, sub->lv_name);
	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++)
		for (uint32_t i = 0; i < seg->area_count; i++)
			args_add(&c->legs.failed_pv, seg->area[i].pv_device);
}

/* What is lost: the sub-LVs on PVs that LVM misses or has flagged, or else the failed legs. */
static int states_apply(struct convert *c, const struct mirror_states *states)
{
	const struct leg_view *view = &states->view;
	uint32_t failed = leg_view_down(view) & ~view->states.offline;
	struct lv_check check = { .lv = &c->lv, .opts = c->opts, .states = states };
	struct leg_change lost = { 0 };

	leg_change_of_repair(states->mir, &lost);
	if (!lost.dropped && !lost.dropped_logs) {
		lost.dropped = failed & view->legs.set.images;
		lost.dropped_logs = failed & view->legs.set.logs;
		for_each_leg(nr, failed)
			failed_sub_add(c, mir_legs_sub(states->mir, &view->legs, nr));
	} else if (!opts_has_any(c->opts, "usepolicies test")) {
		states_fail_unreadable(states);
	}
	c->legs.lost_count = (unsigned int)__builtin_popcount(lost.dropped);
	c->legs.lacks_log = lost.dropped_logs;
	c->legs.has_log_left = lost.dropped_logs != view->legs.set.logs;
	c->drops_failed = failed && c->legs.has_log_left && opts_has(c->opts, "usepolicies");
	if (lost.dropped || lost.dropped_logs)
		return STOCK_OK;
	return lv_check_refuses(&check, DO_REPAIR_UNDAMAGED) ? STOCK_FAILED : STOCK_OK;
}

static int lost_find(struct convert *c)
{
	struct mirror_states states;
	int code = states_read(&c->lv, c->opts, &states);

	if (code == STOCK_OK && states.view.states.gen)
		code = states_apply(c, &states);
	mir_free(states.mir);
	return code;
}

#define LEGS_REMOVE  "activation/mirror_image_fault_policy=\"remove\" "
#define LEGS_REPLACE "activation/mirror_image_fault_policy=\"allocate\" "
#define LOG_REMOVE   "activation/mirror_log_fault_policy=\"remove\""
#define LOG_APART    " allocation/mirror_logs_require_separate_pvs=1"

/*
 * The stock command must make no log: nobody would have written it before it is believed (hazard
 * L17). Its policy for logs is about a lost one only. With a log that is not lost (2.03.16, tried):
 *
 * - one leg is left: it makes that a linear LV, and a mirror of it again, with a new log. Not if it
 *   may use a single PV, and a log needs one of its own: then it is content with a core log
 * - more are left: it stacks a layer for the new legs. They have to come afterwards, as others do
 */
int repair_plan(struct convert *c)
{
	int code = lost_find(c);
	bool leg, log, keeps_log = c->legs.has_log_left;
	const char *alloc = opts_value(c->opts, "alloc");

	c->is_whole = !c->legs.lost_count && !c->legs.lacks_log;
	if (code != STOCK_OK || c->is_whole)
		return code;
	repair_ask(c, &leg, &log);
	c->restores_legs = leg;
	c->restores_log = !c->lv.is_core_log && (log || keeps_log);
	if (c->failed_lv.count)
		return code;
	c->edit.config = leg ? LEGS_REPLACE LOG_REMOVE : LEGS_REMOVE LOG_REMOVE;
	c->edit.word = opts_has(c->opts, "usepolicies") ? NULL : "--usepolicies";
	if (leg && keeps_log) {
		if (c->legs.leg_count - c->legs.lost_count == 1)
			code = newlegs_one_pv(&c->lv, &c->legs, c->opts, &c->only_pv);
		leg = c->only_pv.count;
		c->edit.config = leg ? LEGS_REPLACE LOG_REMOVE LOG_APART : LEGS_REMOVE LOG_REMOVE;
		if (alloc && !strcmp(alloc, "anywhere")) {
			c->edit.without = "alloc"; /* it would make a log beside the leg */
			fputs("  WARNING: --alloc anywhere: a repair keeps legs apart. If it finds "
			      "no room, add a leg afterwards with that option.\n", stderr);
		}
	}
	c->plan.brings_new_legs = leg;
	c->plan.copies = leg;
	return code;
}

/* What is not as it was, and what to type. */
static void later_print(const struct convert *c, unsigned int leg_count, bool lacks_pv)
{
	const struct vg_lv *lv = &c->lv;
	bool legs = c->plan.new_leg_count, log = c->plan.brings_new_log && lv->is_mirror;

	fprintf(stderr, "  %s/%s is repaired; %s%s%s until you run: ", lv->vg, lv->lv,
		log ? "its log is in memory" : "", legs && log ? " and " : "",
		!legs ? "" : lv->is_mirror ? "it has fewer legs" : "it is linear");
	if (lacks_pv)
		fprintf(stderr, "vgreduce --removemissing %s; ", lv->vg);
	if (legs)
		fprintf(stderr, "lvconvert %s-m%u %s/%s%s", lv->is_mirror ? "" : "--type mirror ",
			leg_count - 1, lv->vg, lv->lv, log ? "; " : "");
	if (log)
		fprintf(stderr, "lvconvert --mirrorlog %s %s/%s",
			c->plan.log_copies ? "mirrored" : "disk", lv->vg, lv->lv);
	fputc('\n', stderr);
}

/* Keeps what the repaired LV no longer shows. */
static bool legs_reread(struct convert *c)
{
	struct args failed_pv = c->legs.failed_pv;
	uint64_t region_bytes = c->legs.region_bytes;
	bool is_read;

	c->legs.failed_pv = (struct args)ARGS_EMPTY;
	legs_free(&c->legs);
	is_read = change_find(c->opts, 0, &c->lv) &&
		  legs_read(&c->lv, c->opts, &c->legs) == STOCK_OK;
	c->legs.failed_pv = failed_pv;
	c->legs.region_bytes = region_bytes;
	return is_read;
}

/* What the stock command has not brought back, if that can be done now. The repair itself has
 * succeeded, whatever comes of this. */
static void restore(struct convert *c)
{
	unsigned int leg_count = c->legs.leg_count;
	bool copies = c->plan.copies, lacks_pv, had_log_copies = c->legs.log_copy.count;

	if (!legs_reread(c))
		return;
	memset(&c->plan, 0, sizeof(c->plan));
	c->plan.step = PLAN_ADOPT;
	c->plan.copies = copies;
	if (c->restores_legs && leg_count > c->legs.leg_count)
		c->plan.new_leg_count = leg_count - c->legs.leg_count;
	c->plan.brings_new_log = c->restores_log && c->lv.is_core_log &&
				 (c->lv.is_mirror || c->plan.new_leg_count);
	if (had_log_copies && c->plan.brings_new_log)
		c->plan.log_copies = LOG_COPIES_WANTED;
	if (!c->plan.new_leg_count && !c->plan.brings_new_log)
		return;
	lacks_pv = c->legs.is_vg_partial;
	if (lacks_pv || convert_adopt_run(c) != STOCK_OK)
		later_print(c, leg_count, lacks_pv);
	else
		c->plan.copies |= c->plan.new_leg_count > 0;
}

/* ---- a disk that is there, and fails ---- */

struct failure {
	char name[128];		/* of the node that the lines are about */
	char node[128];		/* where a leg or the log has failed; "" = nowhere */
};

static void status_line(void *ctx, const char *key, const char *value)
{
	struct failure *f = ctx;

	if (!strcmp(key, "name"))
		snprintf(f->name, sizeof(f->name), "%s", value);
	if ((!strcmp(key, "leg_failed") || !strcmp(key, "log_failed")) && !strcmp(value, "1") &&
	    *f->name && !*f->node)
		memcpy(f->node, f->name, sizeof(f->node));
}

/*
 * lvm repairs what it misses. A disk that can be read, and fails writes, it does not miss, and the
 * writers wait for it all the same. Stock lvm goes by the kernel then, which knows of this node
 * only.
 */
static int whole_say(const struct convert *c)
{
	char uuid[CTL_REQ_MAX / 2], request[CTL_REQ_MAX] = "status";
	struct failure f = { .name = "" };
	struct cm_errmsg err;

	if (vg_lv_log_uuid(&c->lv, uuid, sizeof(uuid)) &&
	    !ctl_req_add(request, sizeof(request), "uuid", uuid) &&
	    !ctl_client_call(CMIRRORD_SOCKET, request, STATUS_TIMEOUT_S, status_line, &f, &err) &&
	    *f.node) {
		fprintf(stderr,
			"  lvm finds all disks of %s/%s, and one of them fails on %s: hide that "
			"one from lvm on all nodes (devices/global_filter in lvm.conf, or lvm "
			"lvmdevices --deldev), then retry.\n",
			c->lv.vg, c->lv.lv, f.node);
		return STOCK_FAILED;
	}
	printf("  Volume %s/%s is consistent. Nothing to repair.\n", c->lv.vg, c->lv.lv);
	return STOCK_OK;
}

static int failed_remove(const struct convert *c)
{
	struct clvmd_change change = {
		.vg = c->lv.vg, .lv = c->lv.lv, .leave = &c->failed_lv, .drops_failed = true,
		.is_unasked = opts_has(c->opts, "usepolicies"),
		.is_test = opts_has(c->opts, "test"),
	};
	int rc = edit_commit(&c->lv, c->opts, change);

	if (rc == -EIO)
		fprintf(stderr, "  If LVM cannot write to %s, hide it from LVM on all nodes "
			"(devices/global_filter in lvm.conf) and retry.\n",
			c->legs.failed_pv.word[0]);
	for (size_t i = 0; !rc && !change.is_test && i < c->failed_lv.count; i++)
		printf("  Removed %s/%s, which has failed.\n", c->lv.vg, c->failed_lv.word[i]);
	return rc ? STOCK_FAILED : STOCK_OK;
}

int repair_run(struct convert *c)
{
	const char *positional[] = { c->opts->positional[0], NULL };
	struct opts opts = *c->opts;
	int code;

	if (c->is_whole)	/* as stock lvm says it, but nobody has to stop writing for it */
		return whole_say(c);
	if (c->only_pv.count) {
		positional[1] = c->only_pv.word[0];
		opts.positional = positional;
		opts.positional_count = 2;
	}
	code = c->failed_lv.count ? failed_remove(c) : convert_words_run(c, &opts);
	if (code == STOCK_OK && (c->restores_legs || c->restores_log) &&
	    !opts_has(c->opts, "test"))
		restore(c);
	return code;
}
