/* SPDX-License-Identifier: GPL-2.0-only */
/* The route of each form of lvconvert in each state of an LV: examples, and what always holds. */
#include <stdio.h>

#include "test/lib/tap.h"
#include "test/unit/convert_world.h"

static const char *route_text(const struct convert_route *route)
{
	static const char *const names[] = {
		[STEP_TAKE_OVER] = "take-over", [STEP_OPEN_STORE] = "store", [STEP_JOIN] = "join",
		[STEP_DROP_LOST] = "drop", [STEP_RUN_HERE] = "here", [STEP_RUN_ON_OWNER] = "owner",
		[STEP_PASS] = "plain", [STEP_PASS_AND_TAKE] = "plain-and-take",
		[STEP_HAND_OVER] = "hand-over",
	};
	static char text[64];
	size_t len = 0;

	for (const enum convert_step *step = route->step; *step; step++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, "%s%s", len ? " " : "",
					names[*step]);
	return len ? text : "refused";
}

static const struct example {
	const char *form;
	struct {
		enum shape shape;
		enum activity activity;
		enum health health;
		enum vg_kind vg;
		enum node_kind node;
	} state;
	const char *route;
} examples[] = {
	{ "-m1", { LINEAR, ALONE, WHOLE, SHARED_VG, USUAL }, "plain" },
	{ "-m1", { LINEAR, ALONE, WHOLE, SHARED_VG, MIRROR_DEFAULT }, "here" },
	{ "-m1", { LINEAR, INACTIVE, WHOLE, SHARED_VG, MIRROR_DEFAULT }, "here" },
	{ "-m1", { LINEAR, INACTIVE, WHOLE, LOCAL_VG, MIRROR_DEFAULT }, "plain" },
	{ "-m1", { LINEAR_ORIGIN, PLAIN_HERE, WHOLE, SHARED_VG, MIRROR_DEFAULT },
	  "take-over here" },
	{ "-m1", { LINEAR, SHARED, WHOLE, SHARED_VG, USUAL }, "here" },
	{ "-m1", { LINEAR, ALONE_THERE, WHOLE, VG_WITH_POLICY, USUAL }, "owner" },
	{ "-m1 --test", { LINEAR, ALONE, WHOLE, VG_WITH_POLICY, USUAL }, "here" },
	{ "-m1", { SNAPSHOT, PLAIN_HERE, WHOLE, SHARED_VG, USUAL }, "take-over store here" },
	{ "-m0", { MIRRORED_SNAPSHOT, SHARED, WHOLE, SHARED_VG, USUAL }, "store here" },
	{ "-R 1m", { SNAPSHOT, SHARED, WHOLE, SHARED_VG, USUAL }, "refused" },
	{ "-m+1", { MIRRORED_LOG, INACTIVE, WHOLE, SHARED_VG, USUAL }, "join here" },
	{ "-m+1", { DISK_LOG, PLAIN_HERE, WHOLE, SHARED_VG, USUAL }, "plain" },
	{ "-m+1", { DISK_LOG, PLAIN_HERE, WHOLE, VG_WITH_POLICY, USUAL }, "take-over here" },
	{ "--mirrorlog mirrored", { DISK_LOG, PLAIN_HERE, WHOLE, SHARED_VG, USUAL }, "refused" },
	{ "--type mirror -m1", { RAID, ALONE, WHOLE, SHARED_VG, USUAL }, "plain-and-take" },
	{ "--type mirror -m1", { RAID, ALONE, WHOLE, SHARED_VG, WANTS_PLAIN }, "plain" },
	{ "--type mirror -m1", { RAID, ALONE, WHOLE, SHARED_VG, NO_CLVMD }, "plain" },
	{ "--type raid1", { MIRRORED_LOG, ALONE, WHOLE, SHARED_VG, USUAL }, "hand-over" },
	{ "--type raid1", { MIRRORED_LOG, INACTIVE, STALE_LEG, SHARED_VG, USUAL }, "refused" },
	{ "--repair -y", { MIRRORED_LOG, INACTIVE, LOST_LEG, SHARED_VG, USUAL }, "here" },
	{ "--repair -y", { DISK_LOG, INACTIVE, LOST_LOG, SHARED_VG, USUAL }, "drop here" },
	{ "--replace /dev/pv", { DISK_LOG, INACTIVE, LOST_LOG, SHARED_VG, USUAL }, "drop here" },
	{ "--repair --force", { DISK_LOG, INACTIVE, LOST_LOG, VG_WITH_POLICY, USUAL }, "plain" },
	{ "--repair -y", { DISK_LOG, INACTIVE, LOST_LOG, SHARED_VG, NO_CLVMD }, "plain" },
	{ "--repair -y", { REPAIRED_LINEAR, INACTIVE, WHOLE, SHARED_VG, USUAL }, "here" },
};

static void test_examples(void)
{
	for (const struct example *e = examples; e < examples + CM_ARRAY_COUNT(examples); e++) {
		struct world w = { e->state.shape, e->state.activity, e->state.health, e->state.vg,
				   e->state.node, .lv = {} };
		struct convert_route route;

		CM_ASSERT(world_complete(&w));
		world_parse(&w, e->form);
		route = world_plan(&w, false);
		IS_STR(route_text(&route), e->route, "%s, example %td", e->form, e - examples);
		world_free(&w);
	}
}

/* ---- what holds in every cell ---- */

struct cell {
	const struct world *w;
	bool is_declined;
	struct convert_route route;
	enum convert_step last;
};

static bool ends_with_its_work(const struct cell *c)
{
	for (const enum convert_step *step = c->route.step; *step; step++)
		if ((*step >= STEP_RUN_HERE) != !step[1])
			return false;
	return !c->route.refusal == (c->last != STEP_END);
}

static bool has_no_third_attempt(const struct cell *c)
{
	return !c->is_declined || !*c->route.step || *c->route.step >= STEP_DROP_LOST;
}

static bool is_passed(const struct cell *c)
{
	return c->last == STEP_PASS || c->last == STEP_PASS_AND_TAKE;
}

static bool keeps_lvm_from_live_lvs(const struct cell *c)
{
	return !world_is_live(c->w) || !is_passed(c);
}

static bool leaves_local_vgs_to_lvm(const struct cell *c)
{
	return c->w->vg != LOCAL_VG || c->last == STEP_PASS;
}

static bool keeps_lvm_from_stale_legs(const struct cell *c)
{
	const struct world *w = c->w;

	return w->vg == LOCAL_VG || w->lv.is_active_here || !w->lv.is_marked || !is_passed(c);
}

static bool gives_new_mirrors_to_clvmd(const struct cell *c)
{
	const struct world *w = c->w;

	if (w->vg == LOCAL_VG || w->node == NO_CLVMD || w->node == WANTS_PLAIN || c->is_declined ||
	    opts_has_any(&w->opts, "test lockopt"))
		return true;
	return w->lv.is_mirror || w->lv.is_snapshot || !opts_is(&w->opts, "type", "mirror") ||
	       c->last != STEP_PASS;
}

static bool changes_nothing_in_a_test(const struct cell *c)
{
	enum convert_step first = *c->route.step;

	return !opts_has(&c->w->opts, "test") || (first != STEP_TAKE_OVER &&
		first != STEP_DROP_LOST && first != STEP_PASS_AND_TAKE);
}

static const struct property {
	bool (*holds)(const struct cell *c);
	const char *text;
} properties[] = {
	{ ends_with_its_work, "a refusal has no steps, and any other route ends with its work" },
	{ has_no_third_attempt, "a second route cannot be declined" },
	{ keeps_lvm_from_live_lvs, "plain LVM changes no LV while clvmd runs it" },
	{ leaves_local_vgs_to_lvm, "a local VG is left to plain LVM" },
	{ keeps_lvm_from_stale_legs, "plain LVM converts no inactive mirror with a stale leg" },
	{ gives_new_mirrors_to_clvmd, "while clvmd runs, it gets every new mirror" },
	{ changes_nothing_in_a_test, "--test changes nothing" },
};

static void cell_check(struct world *w, const char *form, bool is_declined, char (*broken)[128])
{
	struct cell c = { w, is_declined, world_plan(w, is_declined), STEP_END };

	for (const enum convert_step *step = c.route.step; *step; step++)
		c.last = *step;
	for (size_t i = 0; i < CM_ARRAY_COUNT(properties); i++)
		if (!*broken[i] && !properties[i].holds(&c))
			(void)snprintf(broken[i], sizeof(*broken), "%s in state %d %d %d %d %d: %s",
				       form, w->shape, w->activity, w->health, w->vg, w->node,
				       route_text(&c.route));
}

static void test_all_cells(void)
{
	char broken[CM_ARRAY_COUNT(properties)][128] = {};
	unsigned int count = 0;
	struct world w;

	for (unsigned int number = 0; number < WORLDS; number++) {
		if (!world_make(&w, number))
			continue;
		for (size_t i = 0; i < CM_ARRAY_COUNT(forms); i++, count++) {
			world_parse(&w, forms[i]);
			cell_check(&w, forms[i], false, broken);
			cell_check(&w, forms[i], true, broken);
			world_free(&w);
		}
	}
	OK(count > 50000, "%u cells", count);
	for (size_t i = 0; i < CM_ARRAY_COUNT(properties); i++)
		IS_STR(broken[i], "", "%s", properties[i].text);
}

static int failing_probe(void *ctx, enum lv_state state)
{
	return state == LV_VG_DOMAINS ? -1 : world_probe(ctx, state);
}

static void test_failed_probe(void)
{
	struct world w = { DISK_LOG, INACTIVE, WHOLE, SHARED_VG, USUAL, .lv = {} };
	struct convert_route route;

	CM_ASSERT(world_complete(&w));
	world_parse(&w, "-m+1");
	route = convert_route_plan(
		&(struct convert_request){ &w.lv, &w.opts, true, failing_probe, &w });
	OK(route.refusal && !*route.step, "what cannot be read refuses the command");
	world_free(&w);
}

int main(void)
{
	test_examples();
	test_all_cells();
	test_failed_probe();
	return tap_done();
}
