/* SPDX-License-Identifier: GPL-2.0-only */
/* The route of each form of lvconvert in each state of an LV: examples, and what always holds. */
#include <stdio.h>

#include "test/lib/tap.h"
#include "test/unit/route_world.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/types/mirror/cmlvm_convert_route.h"

static const char *const forms[] = {
	"", "-m0", "-m1", "-m+1", "-m-1", "-m1 --test", "-m1 --lockopt skiplv", "-m1 /dev/pv",
	"--type mirror -m1", "--type mirror -m1 --corelog", "--type linear", "--type striped",
	"--type raid1", "--type raid1 -m1", "--mirrorlog core", "--mirrorlog disk",
	"--mirrorlog mirrored", "--mirrorlog disk /dev/pv", "-m2 --mirrorlog mirrored", "-R 1m",
	"-m2 -R 1m", "--splitmirrors 1 -n new", "--repair -y", "--repair --force",
	"--repair --use-policies", "--repair --test", "--replace /dev/pv", "--startpoll",
	"--type cache --cachevol fast", "--uncache", "--type thin-pool", "--splitsnapshot",
	"--mergemirrors",
};

static void form_parse(struct world *w, const char *form)
{
	char line[128];

	(void)snprintf(line, sizeof(line), "lvconvert vg/lv %s", form);
	world_parse(w, line);
	CM_ASSERT(!w->opts.is_malformed);
	convert_type_complete(&w->lv, w->node == MIRROR_DEFAULT ? "mirror" : "raid1", &w->opts);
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
	{ "-m1", { LINEAR, ALONE, WHOLE, SHARED_VG, USUAL }, "pass" },
	{ "-m1", { LINEAR, ALONE, WHOLE, SHARED_VG, MIRROR_DEFAULT }, "convert" },
	{ "-m1", { LINEAR, INACTIVE, WHOLE, SHARED_VG, MIRROR_DEFAULT }, "convert-inactive" },
	{ "-m1", { LINEAR, INACTIVE, WHOLE, LOCAL_VG, MIRROR_DEFAULT }, "pass" },
	{ "-m1", { LINEAR_ORIGIN, PLAIN_HERE, WHOLE, SHARED_VG, MIRROR_DEFAULT },
	  "take-over convert" },
	{ "-m1", { LINEAR, SHARED, WHOLE, SHARED_VG, USUAL }, "convert" },
	{ "-m1", { LINEAR, ALONE_THERE, WHOLE, VG_WITH_POLICY, USUAL }, "forward" },
	{ "-m1 --test", { LINEAR, ALONE, WHOLE, VG_WITH_POLICY, USUAL }, "convert" },
	{ "-m1", { SNAPSHOT, PLAIN_HERE, WHOLE, SHARED_VG, USUAL },
	  "take-over open-store choose-log convert" },
	{ "-m0", { MIRRORED_SNAPSHOT, SHARED, WHOLE, SHARED_VG, USUAL },
	  "open-store choose-log convert" },
	{ "-R 1m", { SNAPSHOT, SHARED, WHOLE, SHARED_VG, USUAL }, "refused" },
	{ "-m+1", { MIRRORED_LOG, INACTIVE, WHOLE, SHARED_VG, USUAL }, "join convert-inactive" },
	{ "-m+1", { DISK_LOG, PLAIN_HERE, WHOLE, SHARED_VG, USUAL }, "pass" },
	{ "-m+1", { DISK_LOG, PLAIN_HERE, WHOLE, VG_WITH_POLICY, USUAL }, "take-over convert" },
	{ "--mirrorlog mirrored", { DISK_LOG, PLAIN_HERE, WHOLE, SHARED_VG, USUAL }, "refused" },
	{ "--type mirror -m1", { RAID, ALONE, WHOLE, SHARED_VG, USUAL }, "pass-and-take" },
	{ "--type mirror -m1", { RAID, ALONE, WHOLE, SHARED_VG, WANTS_PLAIN }, "pass" },
	{ "--type mirror -m1", { RAID, ALONE, WHOLE, SHARED_VG, NO_CLVMD }, "pass" },
	{ "--type raid1", { MIRRORED_LOG, ALONE, WHOLE, SHARED_VG, USUAL }, "hand-over" },
	{ "--type raid1", { MIRRORED_LOG, INACTIVE, STALE_LEG, SHARED_VG, USUAL }, "refused" },
	{ "--repair -y", { MIRRORED_LOG, INACTIVE, LOST_LEG, SHARED_VG, USUAL },
	  "convert-inactive" },
	{ "--repair -y", { DISK_LOG, INACTIVE, LOST_LOG, SHARED_VG, USUAL }, "drop-and-convert" },
	{ "--replace /dev/pv", { DISK_LOG, INACTIVE, LOST_LOG, SHARED_VG, USUAL },
	  "drop-and-convert" },
	{ "--repair --force", { DISK_LOG, INACTIVE, LOST_LOG, VG_WITH_POLICY, USUAL }, "pass" },
	{ "--repair -y", { DISK_LOG, INACTIVE, LOST_LOG, SHARED_VG, NO_CLVMD }, "pass" },
	{ "--repair -y", { REPAIRED_LINEAR, INACTIVE, WHOLE, SHARED_VG, USUAL },
	  "convert-inactive" },
};

static void test_examples(void)
{
	for (const struct example *e = examples; e < examples + CM_ARRAY_COUNT(examples); e++) {
		struct world w = { e->state.shape, e->state.activity, e->state.health, e->state.vg,
				   e->state.node, .lv = {} };
		struct trace trace;

		CM_ASSERT(world_complete(&w));
		form_parse(&w, e->form);
		trace = world_trace(w, lvconvert_plan, false);
		IS_STR(trace.text, e->route, "%s, example %td", e->form, e - examples);
		world_free(&w);
	}
}

/* ---- what holds in every cell ---- */

struct cell {
	const struct world *w;
	bool is_declined;
	struct trace trace;
};

static bool ends_with_its_work(const struct cell *c)
{
	return !c->trace.is_malformed;
}

static bool refuses_before_a_change(const struct cell *c)
{
	return !c->trace.refusal || !c->trace.count || c->is_declined;
}

static bool is_passed(const struct cell *c)
{
	return trace_ends(&c->trace, STEP_PASSES);
}

static bool keeps_lvm_from_live_lvs(const struct cell *c)
{
	return !world_is_live(c->w) || !is_passed(c);
}

static bool leaves_local_vgs_to_lvm(const struct cell *c)
{
	return c->w->vg != LOCAL_VG || !strcmp(c->trace.text, "pass");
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
	       !step_is(c->trace.last, "pass");
}

static bool changes_nothing_in_a_test(const struct cell *c)
{
	const char *text = c->trace.text;

	return !opts_has(&c->w->opts, "test") ||
	       (!strstr(text, "take") && !strstr(text, "drop") && !strstr(text, "join"));
}

static const struct property {
	bool (*holds)(const struct cell *c);
	const char *text;
} properties[] = {
	{ ends_with_its_work, "a refusal has no steps, and any other route ends with its work" },
	{ refuses_before_a_change, "a refusal comes before any change" },
	{ keeps_lvm_from_live_lvs, "plain LVM changes no LV while clvmd runs it" },
	{ leaves_local_vgs_to_lvm, "a local VG is left to plain LVM" },
	{ keeps_lvm_from_stale_legs, "plain LVM converts no inactive mirror with a stale leg" },
	{ gives_new_mirrors_to_clvmd, "while clvmd runs, it gets every new mirror" },
	{ changes_nothing_in_a_test, "--test changes nothing" },
};

static void cell_check(struct world *w, const char *form, bool is_declined, char (*broken)[256])
{
	struct cell c = { w, is_declined, world_trace(*w, lvconvert_plan, is_declined) };

	for (size_t i = 0; i < CM_ARRAY_COUNT(properties); i++)
		if (!*broken[i] && !properties[i].holds(&c))
			(void)snprintf(broken[i], sizeof(*broken), "%s in state %d %d %d %d %d: %s",
				       form, w->shape, w->activity, w->health, w->vg, w->node,
				       c.trace.text);
}

static void test_all_cells(void)
{
	char broken[CM_ARRAY_COUNT(properties)][256] = {};
	unsigned int count = 0;
	struct world w;

	for (unsigned int number = 0; number < WORLDS; number++) {
		if (!world_make(&w, number))
			continue;
		for (size_t i = 0; i < CM_ARRAY_COUNT(forms); i++, count++) {
			form_parse(&w, forms[i]);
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
	struct world w = { DISK_LOG, INACTIVE, WHOLE, SHARED_VG, NO_CLVMD, .lv = {} };
	struct route route;

	CM_ASSERT(world_complete(&w));
	form_parse(&w, "-m+1");
	route = route_plan(lvconvert_plan, &(struct planning){
		&w.lv, &w.opts, (const struct step *const[]){ NULL }, failing_probe, .ctx = &w });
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
