/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Plans every cell of the command matrix (test/shell/matrix), which test/shell/997 runs on nodes:
 * each row, for each place and state of the mirror vg/m. Its snapshot, if any, is vg/s.
 */
#include <stdlib.h>

#include "test/lib/tap.h"
#include "test/unit/route_world.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/ops/cmlvm_guard.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/move/cmlvm_pvmove.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"

#define ROWS_COMMAND \
	"bash -c 'changes_no_vg() { :; }; row() { eval echo \"\\\"${routine-}|$2\\\"\"; }; " \
	"v=vg a=/dev/a b=/dev/b c=/dev/c d=/dev/d e=/dev/e; " \
	". \"" CM_TOP_SRCDIR "/test/shell/matrix\"'"

static const char *const places[] = { "shared", "exclusive", "elsewhere", "inactive" };
static const char *const states[] = {
	"healthy", "stale", "away", "offline", "moving", "full", "snapshot", "merging", "down",
};

struct cell {
	const char *line, *routine, *place, *state;
	struct world w;
	plan_fn *plan;
	struct trace trace;
};

/* ---- who plans a row ---- */

static struct route move_plan(struct planning *p)
{
	return pvmove_needs_cluster(p) ? pvmove_lv_plan(p) : guard_plan(p);
}

static struct route restore_plan(struct planning *p)
{
	rules_apply(p, DO_VGCFGRESTORE);
	return ROUTE(&step_pass);
}

/* The first entry with which a row begins applies. Without a planner, it does not affect vg/m. */
static const struct {
	const char *start;
	plan_fn *plan;
} planners[] = {
	{ "lvchange --refresh", refresh_plan }, { "vgmknodes --refresh", refresh_plan },
	{ "lvchange", lvchange_plan }, { "lvrename", lvrename_plan }, { "lvremove", lvremove_plan },
	{ "lvextend", lvresize_plan }, { "lvresize", lvresize_plan }, { "lvreduce", lvresize_plan },
	{ "lvconvert --merge", snapshot_merge_plan }, { "lvconvert", lvconvert_plan },
	{ "lvcreate -s", snapshot_create_plan }, { "pvmove", move_plan },
	{ "vgcfgrestore", restore_plan },
	{ "pvck", guard_plan }, { "pvcreate", guard_plan }, { "pvremove", guard_plan },
	{ "vgchange -u", guard_plan }, { "vgimportclone", guard_plan }, { "vgsplit", guard_plan },
	{ "vgremove", guard_plan }, { "vgreduce --removemissing", guard_plan },
	/* These change only tags, or other LVs and PVs. */
	{ "lvcreate", NULL }, { "lvpoll", NULL }, { "pvscan", NULL }, { "pvresize", NULL },
	{ "pvchange --addtag", NULL }, { "pvchange -u /dev/d", NULL }, { "vgck", NULL },
	{ "vgchange --addtag", NULL }, { "vgcreate", NULL }, { "vgextend", NULL },
	{ "vgreduce vg /dev/d", NULL },
	/* LVM itself needs the locks of all LVs for these. */
	{ "vgexport", NULL }, { "vgimport ", NULL }, { "vgrename", NULL }, { "vgmerge", NULL },
};

static bool planner_find(struct cell *c)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(planners); i++) {
		c->plan = planners[i].plan;
		if (!strncmp(c->line, planners[i].start, strlen(planners[i].start)))
			return true;
	}
	return false;
}

/* Builds the world as lib/matrix.sh does. Returns false if that has no such cell. */
static bool world_build(struct cell *c)
{
	bool has_snapshot = words_hold("snapshot merging", c->state);
	bool is_of_snapshot = strstr(c->line, "vg/s");
	struct world *w = &c->w;

	*w = (struct world){ has_snapshot ? MIRROR_ORIGIN : MIRRORED_LOG, .vg = SHARED_VG };
	w->is_moving = !strcmp(c->state, "moving");
	w->is_merging = !strcmp(c->state, "merging");
	w->has_offline_leg = words_hold("stale offline", c->state);
	if (is_of_snapshot)
		w->shape = SNAPSHOT;
	if (w->has_offline_leg)
		w->health = STALE_LEG;
	if (!strcmp(c->state, "away"))
		w->health = LOST_LEG;
	if (!strcmp(c->place, "shared"))
		w->activity = SHARED;
	if (!strcmp(c->place, "exclusive"))
		w->activity = ALONE;
	if (!strcmp(c->place, "elsewhere"))
		w->activity = w->is_merging ? ALONE_THERE : SHARED_THERE;
	if ((is_of_snapshot && !has_snapshot) || (w->is_merging && w->activity == SHARED) ||
	    (w->is_moving && w->activity == INACTIVE))
		return false;
	return world_complete(w);
}

/* ---- what holds in every cell ---- */

static bool is_passed(const struct cell *c)
{
	return trace_ends(&c->trace, STEP_PASSES);
}

static bool ends_with_its_work(const struct cell *c)
{
	return !c->trace.is_malformed;
}

static bool refuses_before_a_change(const struct cell *c)
{
	for (size_t i = 0; c->trace.refusal && i < c->trace.count; i++)
		if (strncmp(c->trace.step[i]->name, "await-", strlen("await-")) != 0)
			return false;
	return true;
}

static bool does_routine_work(const struct cell *c)
{
	return !c->trace.refusal || !words_hold(c->routine, c->state);
}

/*
 * vgreduce and vgremove have clvmd do its part first, and LVM then needs the LV's lock. As in LVM,
 * a label or a backup can be written while the LV is exclusive on this node.
 */
static bool keeps_lvm_from_live_lvs(const struct cell *c)
{
	const char *command = c->w.words.word[0];

	return !world_is_live(&c->w) || !is_passed(c) || words_hold("vgreduce vgremove", command) ||
	       (c->w.activity == ALONE && words_hold("pvck vgcfgrestore", command));
}

static bool keeps_lvm_from_stale_legs(const struct cell *c)
{
	return !c->w.lv.is_marked || !is_passed(c) ||
	       !words_hold("lvconvert lvcreate lvextend lvreduce lvresize pvmove vgchange vgsplit",
			   c->w.words.word[0]);
}

static bool forwards_only_to_an_owner(const struct cell *c)
{
	return !trace_ends(&c->trace, STEP_RUNS_ON_OWNER) || c->w.activity == ALONE_THERE;
}

static const struct property {
	bool (*holds)(const struct cell *c);
	const char *text;
} properties[] = {
	{ ends_with_its_work, "a refusal has no steps, and any other route ends with its work" },
	{ refuses_before_a_change, "a refusal comes before any change" },
	{ does_routine_work, "routine work is not refused" },
	{ keeps_lvm_from_live_lvs, "plain LVM changes no LV while clvmd runs it" },
	{ keeps_lvm_from_stale_legs, "plain LVM copies or renames no mirror with a stale leg" },
	{ forwards_only_to_an_owner, "a command goes only to a node that has the LV exclusively" },
};

static const struct example {
	const char *place, *state, *line, *route;
} examples[] = {
	{ "shared", "healthy", "lvextend -L8m vg/m", "keep-legs-apart resize" },
	{ "inactive", "stale", "lvextend -L8m vg/m", "keep-legs-apart join resize-inactive" },
	{ "exclusive", "merging", "lvextend -L8m vg/m", "await-merge keep-legs-apart resize" },
	{ "elsewhere", "merging", "lvextend -L8m vg/m", "forward" },
	{ "shared", "snapshot", "lvextend -L6m vg/s", "extend" },
	{ "inactive", "snapshot", "lvextend -L6m vg/s", "change-inactive" },
	{ "inactive", "snapshot", "lvconvert --merge -i1 vg/s", "merge-inactive" },
	{ "elsewhere", "snapshot", "lvconvert --merge -i1 vg/s", "await-others refused" },
	{ "shared", "snapshot", "lvchange --refresh vg/m", "refresh start-merge" },
	{ "inactive", "merging", "lvremove -y vg/s", "refused" },
	{ "shared", "moving", "lvremove -y vg/m", "refused" },
	{ "inactive", "away", "lvrename vg m r", "change-inactive" },
	{ "inactive", "healthy", "lvcreate -s -m0 -l2 -n n vg/m /dev/d", "await-turn pass" },
	{ "inactive", "away", "lvcreate -s -m0 -l2 -n n vg/m /dev/d",
	  "await-turn snapshot-inactive" },
	{ "inactive", "healthy", "pvmove -i1 -n m /dev/a /dev/d", "move" },
	{ "elsewhere", "healthy", "pvcreate -y -ff /dev/a", "refused" },
};

static char broken[CM_ARRAY_COUNT(properties)][512];
static unsigned int planned_count, unaffected_count, example_count;

static void cell_check(struct cell *c)
{
	world_parse(&c->w, c->line);
	c->trace = world_trace(c->w, c->plan, false);
	for (size_t i = 0; i < CM_ARRAY_COUNT(properties); i++)
		if (!*broken[i] && !properties[i].holds(c))
			(void)snprintf(broken[i], sizeof(*broken), "%s, %s: %s: %s", c->place,
				       c->state, c->line, c->trace.text);
	for (const struct example *e = examples; e < examples + CM_ARRAY_COUNT(examples); e++) {
		if (strcmp(e->place, c->place) != 0 || strcmp(e->state, c->state) != 0 ||
		    strcmp(e->line, c->line) != 0)
			continue;
		IS_STR(c->trace.text, e->route, "%s, %s: %s", c->place, c->state, c->line);
		example_count++;
	}
	world_free(&c->w);
}

static void row_check(const char *routine, const char *line)
{
	struct cell c = { .line = line, .routine = routine };

	if (!OK(planner_find(&c), "the row is known: %s", line))
		return;
	for (size_t i = 0; i < CM_ARRAY_COUNT(places) * CM_ARRAY_COUNT(states); i++) {
		c.place = places[i % CM_ARRAY_COUNT(places)];
		c.state = states[i / CM_ARRAY_COUNT(places)];
		if (!world_build(&c))
			continue;
		if (c.plan)
			cell_check(&c);
		++*(c.plan ? &planned_count : &unaffected_count);
	}
}

int main(void)
{
	FILE *rows = popen(ROWS_COMMAND, "r");	/* NOLINT(cert-env33-c): the file is a script */
	char text[256];

	CM_ASSERT(rows);
	while (fgets(text, sizeof(text), rows)) {
		char *line = text, *routine = strsep(&line, "|");

		CM_ASSERT(line);
		line[strcspn(line, "\n")] = '\0';
		row_check(routine, line);
	}
	IS_INT(pclose(rows), 0, "the matrix is read");
	OK(planned_count > 800, "%u cells are planned, and %u do not affect the mirror",
	   planned_count, unaffected_count);
	IS_INT(example_count, CM_ARRAY_COUNT(examples), "each example is a cell");
	for (size_t i = 0; i < CM_ARRAY_COUNT(properties); i++)
		IS_STR(broken[i], "", "%s", properties[i].text);
	return tap_done();
}
