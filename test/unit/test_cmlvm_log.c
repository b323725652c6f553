/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_cmlvm_log.c - no log is ever made by the stock command: what lvconvert plans, passes on and
 * asks clvmd for when a live mirror is to get one, and how large it is.
 */
#include "tools/cmlvm/ops/cmlvm_clvmd.c" /* for the request alone */

#include "tools/cmlvm/types/mirror/cmlvm_convert.c"
#include "tools/cmlvm/types/mirror/cmlvm_repair.c"

#include "test/lib/tap.h"
#include "test/unit/cmlvm_no_states.h"

static void test_request(void)
{
	char *leg[] = { (char *)"a_newleg_0", NULL }, request[CTL_REQ_MAX];
	struct args legs = { leg, 1 };
	struct lv_change change = { .vg = "v", .lv = "a", .log = "a_newlog_0" };

	IS_INT(change_request(&change, 1, request), 0, "a log");
	IS_STR(request, "change vg=\"v\" lv=\"a\" log=\"a_newlog_0\"", "alone");
	change.adopt = args_tabbed(&legs);
	IS_INT(change_request(&change, 1, request), 0, "a log and a leg");
	IS_STR(request, "change vg=\"v\" lv=\"a\" adopt=\"a_newleg_0\" log=\"a_newlog_0\"",
	       "in one change");
}

/* "-m1 v/a" after "lvconvert". */
static bool opts_of(const char *line, struct opts *opts)
{
	static char copy[256], *argv[16];
	char *at = copy, *word;
	int argc = 0;

	argv[argc++] = (char *)"lvconvert";
	snprintf(copy, sizeof(copy), "%s", line);
	while ((word = strsep(&at, " ")) != NULL)
		argv[argc++] = word;
	argv[argc] = NULL;
	opts_parse(opt_defs_of("lvconvert"), argv, opts);
	return OK(!opts->is_malformed, "%s", line);
}

static int planned(const char *line, const struct vg_lv *lv, unsigned int leg_count,
		   struct plan *plan)
{
	struct legs legs = { .leg_count = leg_count };
	struct opts opts;
	int code = -1;

	if (opts_of(line, &opts)) {
		code = plan_make(lv, &legs, &opts, plan);
		opts_free(&opts);
	}
	return code;
}

static void test_plan(void)
{
	static const struct vg_lv core = { .vg = "v", .lv = "a", .is_mirror = true,
					   .is_core_log = true };
	static const struct vg_lv linear = { .vg = "v", .lv = "a", .is_linear = true,
					     .is_core_log = true };
	struct plan p;

	IS_INT(planned("--mirrorlog disk v/a", &core, 2, &p), STOCK_OK, "a log on disk");
	OK(p.step == PLAN_ADOPT && p.brings_new_log && !p.new_leg_count && !p.copies, "is adopted");
	IS_INT(planned("-m1 --mirrorlog disk v/a", &core, 2, &p), STOCK_OK, "no other legs");
	OK(p.step == PLAN_ADOPT && p.brings_new_log, "the same");
	IS_INT(planned("-m1 --mirrorlog disk v/a", &core, 3, &p), STOCK_OK, "and fewer legs");
	OK(p.step == PLAN_LEGS_THEN_LOG, "one after the other");
	IS_INT(planned("-m2 --mirrorlog disk v/a", &core, 2, &p), STOCK_OK, "and more");
	OK(p.step == PLAN_ADOPT && p.brings_new_log && p.new_leg_count == 1, "at once");
	IS_INT(planned("--mirrorlog disk --stripes 2 v/a", &core, 2, &p), STOCK_INVALID, "striped");
	IS_INT(planned("-m2 v/a", &linear, 1, &p), STOCK_OK, "linear to mirror");
	OK(p.step == PLAN_ADOPT && p.brings_new_log && p.new_leg_count == 2, "with a log");
	IS_INT(planned("-m1 --mirrorlog core v/a", &linear, 1, &p), STOCK_OK, "with a core log");
	OK(!p.brings_new_log, "none");
	IS_INT(planned("-m1 --corelog v/a", &linear, 1, &p), STOCK_OK, "said in the old way");
	OK(!p.brings_new_log, "none");
}

/* Stock lvm 2.03.16 exits with 3 for these, or complains of the LV. */
static void test_no_command(void)
{
	static const struct vg_lv disk = { .vg = "v", .lv = "a", .is_mirror = true };
	static const char *const no[] = {
		"--type linear -m0 v/a", "-m1 -m1 v/a", "--startpoll -m2 v/a",
		"--replace x --repair v/a", "--replace x -m1 v/a",
		"--usepolicies -m2 v/a", "--repair -m1 v/a", "--mirrorlog core --corelog v/a",
		"--type linear --corelog v/a",
	};
	static const char *const passed_on[] = { "--stripes 2 v/a", "--usepolicies v/a" };
	struct plan p;

	for (size_t i = 0; i < CM_ARRAY_COUNT(no); i++)
		IS_INT(planned(no[i], &disk, 2, &p), STOCK_INVALID, "is no command");
	IS_INT(planned("--type mirror v/a", &disk, 2, &p), STOCK_FAILED, "how many legs?");
	for (size_t i = 0; i < CM_ARRAY_COUNT(passed_on); i++) {
		IS_INT(planned(passed_on[i], &disk, 2, &p), STOCK_OK, "is for stock lvm");
		OK(p.step == PLAN_WORDS, "to complain of");
	}
}

static void test_region_units(void)
{
	struct opts opts;

	if (!opts_of("-m1 -R 1M v/a", &opts))
		return;
	IS_U64(geometry_region_bytes(&opts), 1 << 20, "-R in units");
	opts_free(&opts);
}

static void test_repair(void)
{
	static const struct {
		const char *command;
		bool is_log_lost, replaces;
	} all[] = {
		{ "-y --repair v/a", false, true }, { "-y --repair v/a", true, true },
		{ "-f --repair v/a", false, false }, { "-f --repair v/a", true, false },
	};
	struct mirror_states states = { .mir = &(struct mir){ .leg_count = 2 } };

	for (size_t i = 0; i < CM_ARRAY_COUNT(all); i++) {
		struct repair r = { .states = &states, .kept = 1, .wanted = 2,
				    .is_log_lost = all[i].is_log_lost };
		struct opts opts;

		if (!opts_of(all[i].command, &opts))
			continue;
		repair_ask(&opts, &r);
		OK(r.replaces_legs == all[i].replaces && r.replaces_log == all[i].replaces,
		   "what is replaced");
		opts_free(&opts);
	}
}

static void test_place(void)
{
	const uint64_t mib = 1 << 20;
	struct cm_errmsg err = { "" };

	IS_U64(newlegs_log_extents(4 * mib, 40 * mib, 2 * mib, &err), 1, "a log of one extent");
	IS_U64(newlegs_log_extents(4 * mib, 910336 * mib, mib, &err), 1, "that is full");
	IS_U64(newlegs_log_extents(4 * mib, 910337 * mib, mib, &err), 2, "one region more");
	IS_U64(newlegs_log_extents(4096, 4096, 2 * mib, &err), 67, "small extents: 67 pages");
	IS_U64(newlegs_log_extents(4 * mib, mib << 25, mib, &err), 0, "too many regions: %s",
	       err.text);
	IS_U64(newlegs_log_extents(4 * mib, mib, 0, &err), 0, "no region size: %s", err.text);
}

int main(void)
{
	test_request();
	test_plan();
	test_no_command();
	test_region_units();
	test_repair();
	test_place();
	return tap_done();
}
