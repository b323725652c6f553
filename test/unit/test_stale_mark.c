/* SPDX-License-Identifier: GPL-2.0-only */
/* test_stale_mark.c - the LVM commands that record a stale leg, and that clean up after it. */
#include <stdio.h>
#include <string.h>

#include "lib/mirror/mir_legs.h"
#include "lib/mirror/stale_mark.h"
#include "test/lib/tap.h"

#define UUID(c)		"000000-0000-0000-0000-0000-0000-00000" c
#define LINEAR(name, c, pv) name " { id='" UUID(c) "' status=['READ','WRITE'] segment_count=1 " \
	"segment1 { start_extent=0 extent_count=1 type='striped' stripe_count=1 " \
	"stripes=['" pv "'," c "] } }\n"
#define PV_TAG		STALE_TAG_PV UUID("A")
#define LEG_TAG		STALE_TAG_LEG UUID("0")
#define OFFLINE_TAG	STALE_TAG_OFFLINE UUID("0")
#define SKIPPED		"flags=['ACTIVATION_SKIP'] "
#define MARKED		.vg = "tags=['" PV_TAG "']", .is_flagged = true, \
			.lv = SKIPPED "tags=['" LEG_TAG "','" STALE_TAG_SKIP "']"
#define ACTIVATING	.is_for_activation = true, .other_lv = LINEAR("other", "5", "pv0")

#define CLAIM		"vgchange\t--addtag=" PV_TAG "\tvg"
#define MARK		"lvchange\t--addtag=" LEG_TAG "\t-ky\t--addtag=" STALE_TAG_SKIP "\tvg/m"
#define UNMARK		"lvchange\t--deltag=" LEG_TAG "\t-kn\t--deltag=" STALE_TAG_SKIP "\tvg/m"
#define RESTORE		"vgextend\t--restoremissing\tvg\t/a"
#define RELEASE		"vgchange\t--deltag=" PV_TAG "\tvg"
#define ON_B		" /b;"
#define ON_BOTH		" /a,/b;"

/* Leg 0 of vg/m lies on PV A; leg 1 and the log lie on B. */
static const struct scenario {
	const char *name, *expected;
	const char *vg, *lv, *other_lv;		/* additions to the metadata */
	bool is_absent, is_flagged, is_outdated;	/* PV A */
	bool is_inactive, is_unused, owns_flags, is_for_activation;
	uint32_t stale, down, added, offline;
} scenarios[] = {
	{ "healthy", "clean", .stale = 0 },
	{ "array lost", CLAIM ON_B MARK ON_B "marked", .is_absent = true, .stale = 1, .down = 1 },
	{ "offline", CLAIM ON_B MARK ON_BOTH "marked", .stale = 1, .down = 1 },
	{ "offline beside another LV", CLAIM ON_BOTH MARK ON_BOTH "marked", .stale = 1, .down = 1,
	  .other_lv = LINEAR("other", "5", "pv0") },
	{ "offline with a core log", "lvchange\t--addtag=" OFFLINE_TAG "\tvg/m" ON_B "marked",
	  MARKED, .is_absent = true, .stale = 1, .down = 1, .offline = 1 },
	{ "and online again", "lvchange\t--deltag=" OFFLINE_TAG "\tvg/m" ON_B "marked",
	  .vg = "tags=['" PV_TAG "']", .is_flagged = true, .is_absent = true, .stale = 1, .down = 1,
	  .lv = SKIPPED "tags=['" LEG_TAG "','" OFFLINE_TAG "','" STALE_TAG_SKIP "']" },
	{ "already rebuilding", CLAIM ON_BOTH MARK ON_BOTH "marked", .stale = 1 },
	{ "an added leg", "clean", .added = 1 },
	{ "an added leg under a policy", CLAIM ON_BOTH MARK ON_BOTH "marked", .added = 1,
	  .vg = "tags=['cmirror_mirrors=1']" },
	{ "only the stale leg is visible", "this node sees no current leg of m", .is_absent = true,
	  .stale = 2, .down = 2 },
	{ "still away", "marked", MARKED, .is_absent = true, .stale = 1, .down = 1 },
	{ "refuses writes", "marked", MARKED, .is_outdated = true, .stale = 1, .down = 1 },
	{ "rebuilding", "vgck\t--updatemetadata\tvg" ON_BOTH "marked", MARKED, .is_outdated = true,
	  .stale = 1 },
	{ "rebuilding beside another LV", "marked", MARKED, .stale = 1,
	  .other_lv = LINEAR("other", "5", "pv0") },
	{ "which is being activated", RESTORE ON_BOTH "marked", MARKED, .stale = 1, ACTIVATING },
	{ "likewise, inactive", RESTORE ON_BOTH "marked", MARKED, .is_inactive = true, ACTIVATING },
	{ "likewise, still failed", "obstacle", MARKED, .stale = 1, .down = 1, ACTIVATING },
	{ "an activation that needs another PV", "marked", MARKED, .stale = 1,
	  .is_for_activation = true, .other_lv = LINEAR("other", "5", "pv1") },
	{ "current again", UNMARK ON_BOTH RESTORE ON_BOTH RELEASE ON_BOTH "clean", MARKED },
	{ "flagged by a checked command", CLAIM ON_BOTH "marked", .is_flagged = true,
	  .owns_flags = true },
	{ "likewise, and unused", CLAIM ON_BOTH "marked", .is_flagged = true, .owns_flags = true,
	  .is_unused = true },
	{ "unused and still away", "clean", .is_flagged = true, .owns_flags = true,
	  .is_unused = true, .is_absent = true },
	{ "inactive", "obstacle", MARKED, .is_inactive = true },
	{ "beside a RAID LV", UNMARK ON_BOTH "obstacle", MARKED,
	  .other_lv = LINEAR("r_rimage_0", "5", "pv0") },
	{ "interrupted cleanup", RELEASE ON_BOTH "clean", .vg = "tags=['" PV_TAG "']" },
	{ "flagged by another command", "clean", .is_flagged = true },
	{ "the user's skip flag is not adopted",
	  CLAIM ON_BOTH "lvchange\t--addtag=" LEG_TAG "\tvg/m" ON_BOTH "marked", .lv = SKIPPED,
	  .stale = 1 },
	{ "the user's skip flag stays", "lvchange\t--deltag=" LEG_TAG "\tvg/m" ON_BOTH "clean",
	  .lv = SKIPPED "tags=['" LEG_TAG "']" },
	{ "leg removed", "lvchange\t--deltag=" STALE_TAG_LEG UUID("9") "\tvg/m" ON_BOTH "clean",
	  .lv = "tags=['" STALE_TAG_LEG UUID("9") "']", .is_inactive = true },
};

static void text_make(const struct scenario *s, bool is_flagged, char *text, size_t size)
{
	(void)snprintf(text, size, "vg { id='" UUID("V") "' seqno=1 extent_size=8192 %s\n"
		"physical_volumes { pv0 { id='" UUID("A") "' device='%s' flags=[%s] "
		"pe_start=2048 pe_count=9 }\n"
		"pv1 { id='" UUID("B") "' device='/b' pe_start=2048 pe_count=9 } }\n"
		"logical_volumes { m { id='" UUID("M") "' status=['READ','WRITE','VISIBLE'] %s\n"
		"segment_count=1 segment1 { start_extent=0 extent_count=1 type='mirror' "
		"mirror_count=2 mirror_log='m_mlog' region_size=1024 "
		"mirrors=['m_mimage_0',0,'m_mimage_1',0] } }\n"
		LINEAR("m_mimage_0", "0", "%s") LINEAR("m_mimage_1", "1", "pv1")
		LINEAR("m_mlog", "2", "pv1") "%s } }\n", s->vg ? s->vg : "",
		s->is_absent ? "[unknown]" : "/a", is_flagged ? "'MISSING'" : "",
		s->lv ? s->lv : "", s->is_unused ? "pv1" : "pv0", s->other_lv ? s->other_lv : "");
}

static void plan_print(const struct stale_plan *plan, char *out, size_t size)
{
	size_t len = 0;

	for (const struct stale_step *step = plan->first; step; step = step->next)
		len += (size_t)snprintf(out + len, size - len, "%s %s;", step->words,
					step->devices);
	(void)snprintf(out + len, size - len, "%s",
		       plan->obstacle ? "obstacle" : plan->leaves_marks ? "marked" : "clean");
}

static void scenario_run(const struct scenario *s)
{
	struct stale_mirror running = { .lv_uuid = UUID("M"), .stale = s->stale, .down = s->down,
					.offline = s->offline };
	struct vgtext_pvs *pvs = NULL, *committed = NULL;
	char text[4096], on_disk[4096], got[1024];
	struct stale_plan plan = { .mem = NULL };
	struct mir *mir = NULL;
	struct mir_legs legs;
	struct cm_errmsg err;
	int r;

	text_make(s, s->is_flagged || s->is_absent, text, sizeof(text));
	text_make(s, s->is_flagged, on_disk, sizeof(on_disk));
	r = vgtext_pvs_from_text(text, "vg", &pvs, &err) ||
	    vgtext_pvs_from_text(on_disk, "vg", &committed, &err) ||
	    mir_from_text(text, "vg", "m", &mir, &err);
	if (!r) {
		mir_legs_get(mir, &legs);
		running.set = legs.set;
		running.added = s->added;
		r = stale_plan_make(&(struct stale_input){
			.vg_name = "vg", .text = text, .pvs = pvs, .committed = committed,
			.has_older_copy = s->is_outdated, .may_hide = true, .running = &running,
			.owns_flags = s->owns_flags, .is_for_activation = s->is_for_activation,
			.running_count = !s->is_inactive }, &plan, &err);
	}
	plan_print(&plan, got, sizeof(got));
	IS_STR(r ? err.text : got, s->expected, "%s", s->name);
	stale_plan_free(&plan);
	mir_free(mir);
	vgtext_pvs_free(pvs);
	vgtext_pvs_free(committed);
}

/* Of three legs that are all live, and have the log copies @logs. */
static uint32_t stale_while_syncing(uint32_t current, uint32_t logs)
{
	struct stale_mirror mirror = { .stale = 0 };

	stale_mirror_fill(&mirror, &(struct cml_legs_status){
		.set = { 3, 7, logs, { 11, 12, 13 } },
		.states = { .gen = 1, .live = 7, .current = current } });
	return mirror.stale;
}

int main(void)
{
	IS_U64(stale_while_syncing(2, 0), 1, "a core log marks a new leg before the current one");
	IS_U64(stale_while_syncing(1, 0), 0, "but none behind it");
	IS_U64(stale_while_syncing(2, 7), 0, "and a disk log has its own record");
	for (size_t i = 0; i < CM_ARRAY_COUNT(scenarios); i++)
		scenario_run(&scenarios[i]);
	return tap_done();
}
