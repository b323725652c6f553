/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_cmlvm_log.c - no log is ever made by the stock command: what lvconvert plans, passes on and
 * asks clvmd for when a live mirror is to get one, and how large it is.
 */
#define reply clvmd_reply /* lib/report has one too */
#include "tools/cmlvm/ops/cmlvm_clvmd.c" /* for the request alone */
#undef reply

#define newlegs_one_pv one_pv_found
#include "tools/cmlvm/commands/cmlvm_lvconvert.c"
#include "tools/cmlvm/commands/cmlvm_repair.c"

#include "test/lib/tap.h"
#include "test/unit/cmlvm_no_states.h"

static const char *the_one_pv;

int one_pv_found(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts,
		 struct args *on)
{
	(void)lv;
	(void)legs;
	(void)opts;
	if (the_one_pv)
		args_add(on, the_one_pv);
	return STOCK_OK;
}

static void test_request(void)
{
	char *leg[] = { (char *)"a_newleg_0", NULL }, request[CTL_REQ_MAX];
	struct args legs = { leg, 1 };
	struct clvmd_change change = { .vg = "v", .lv = "a", .log = "a_newlog_0" };

	IS_INT(change_request(&change, request), 0, "a log");
	IS_STR(request, "change vg=\"v\" lv=\"a\" log=\"a_newlog_0\"", "alone");
	change.adopt = &legs;
	IS_INT(change_request(&change, request), 0, "a log and a leg");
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
	return OK(!opts_parse(opt_defs_lvconvert, argc, argv, opts), "%s", line);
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
		unsigned int legs, lost;
		bool is_core, lacks_log;
		const char *pv, *config;
		bool brings, restores_legs, restores_log;
		const char *what;
	} all[] = {
		{ 2, 0, false, true, NULL, LEGS_REMOVE LOG_REMOVE, false, false, true, "log" },
		{ 2, 1, false, false, "x", LEGS_REPLACE LOG_REMOVE LOG_APART, true, true, true,
		  "leg, a PV has room" },
		{ 2, 1, false, false, NULL, LEGS_REMOVE LOG_REMOVE, false, true, true,
		  "leg, none has" },
		{ 3, 1, false, false, "x", LEGS_REMOVE LOG_REMOVE, false, true, true,
		  "leg of three" },
		{ 3, 1, false, true, "x", LEGS_REPLACE LOG_REMOVE, true, true, true,
		  "leg and log" },
		{ 2, 1, true, false, "x", LEGS_REPLACE LOG_REMOVE, true, true, false,
		  "leg beside a core log" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(all); i++) {
		struct opts opts;
		struct convert c = {
			.opts = &opts, .lv = { .is_mirror = true, .is_core_log = all[i].is_core },
			.legs = { .leg_count = all[i].legs, .lost_count = all[i].lost,
				  .lacks_log = all[i].lacks_log,
				  .has_log_left = !all[i].is_core && !all[i].lacks_log },
		};

		the_one_pv = all[i].pv;
		if (!opts_of("-y --repair v/a", &opts))
			continue;
		IS_INT(repair_plan(&c), STOCK_OK, "lost: %s", all[i].what);
		IS_STR(c.edit.config, all[i].config, "policies");
		IS_STR(c.edit.word, "--usepolicies", "are obeyed");
		OK(c.plan.brings_new_legs == all[i].brings && c.plan.copies == all[i].brings &&
		   c.restores_legs == all[i].restores_legs &&
		   c.restores_log == all[i].restores_log, "what comes now, and later");
		args_free(&c.only_pv);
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
