/* SPDX-License-Identifier: GPL-2.0-only */
/* test_vg_policy.c - a VG's policy tags, its space for mirrors, and the states of its LVs. */
#include <errno.h>
#include <stdio.h>

#include "lib/metadata/metadata_parse.h"
#include "lib/mirror/vg_survey.h"
#include "test/lib/tap.h"

#define TAGS(...) ((const char *[]){ __VA_ARGS__, NULL })
#define EXTENT_BYTES (4ULL << 20)

#define PV(key, count, more) #key " { id='" #key "' pe_count=" #count " " more " } "
#define IN(domain) "status=['ALLOCATABLE'] tags=['" #domain "']"
#define LV(name, more, segment) #name " { " more " segment1 { extent_count=2 " segment " } } "
#define SHOWN "status=['VISIBLE'] "
#define ON(pv) "type='striped' stripe_count=1 stripes=['" #pv "', 0]"
#define MIRROR(name, second_pv, log_segment) \
	LV(name, SHOWN, "type='mirror' mirror_count=2 mirror_log='" #name "_log' " \
	   "mirrors=['" #name "_0', 0, '" #name "_1', 0]") \
	LV(name##_0, "", ON(a)) LV(name##_1, "", ON(second_pv)) LV(name##_log, "", log_segment)
#define FOUR_PVS PV(a, 10, IN(east)) PV(b, 10, IN(east)) PV(c, 6, IN(west)) PV(d, 7, IN(west))

static struct vg_survey survey;

static int text_survey(const char *text, const char *vg_name)
{
	CONFIG_AUTO *tree = metadata_parse(text);

	CM_ASSERT(tree);
	return vg_survey_from_tree(tree, vg_name, &survey, &(struct cm_errmsg){});
}

static void survey_make(unsigned int mirrors, const char *pvs, const char *lvs)
{
	char text[4096];

	(void)snprintf(text, sizeof(text), "vg { extent_size=8192 lock_type='dlm' tags=["
		       "'cmirror_domain=east', 'cmirror_prefer=west', 'cmirror_mirrors=%u'] "
		       "physical_volumes { %s } %s { %s } }", mirrors, pvs,
		       *lvs ? "logical_volumes" : "other", lvs);
	vg_survey_free(&survey);
	CM_ASSERT(!text_survey(text, "vg"));
}

static uint64_t space(unsigned int mirrors, const char *pvs, const char *lvs)
{
	survey_make(mirrors, pvs, lvs);
	return survey.mirror_free_bytes / EXTENT_BYTES;
}

static void test_tags(void)
{
	IS_INT(vg_policy_of(TAGS("cmirror_mirrors=7", "cmirror_mirrors=1")).mirrors, 7,
	       "the highest count applies");
	OK(vg_policy_of(TAGS("cmirror_activation=local")).is_local, "local activation");
	OK(!vg_policy_is_set(vg_policy_of(TAGS("cmirror_mirrors=", "cmirror_mirrors=8",
		"cmirror_mirrors=11", "cmirror_mirrors=-", "cmirror_activation=locally"))),
	   "invalid values");
}

static void test_space(void)
{
	IS_U64(space(1, FOUR_PVS, ""), 12, "the smaller domain, less a log copy");
	IS_U64(space(0, FOUR_PVS, ""), 12, "the same without a policy");
	IS_U64(space(2, FOUR_PVS, ""), 0, "too few domains");
	IS_U64(vg_survey_largest(&survey, 3), 0, "also for a single mirror");
	IS_U64(space(1, FOUR_PVS PV(e, 11, IN(ssd)), ""), 21, "three domains share the legs");
	IS_U64(vg_survey_largest(&survey, 2), 12, "one mirror gets the two largest");
	IS_U64(space(1, FOUR_PVS PV(e, 99, IN(ssd)), ""), 32, "a large domain holds one leg");
	IS_INT(survey.used_percent, 0, "space that no mirror can use does not make a VG full");
	(void)space(1, PV(a, 1, IN(east)) PV(c, 99, IN(west)), LV(x, SHOWN, ON(a)));
	IS_INT(survey.used_percent, 100, "nor does it keep one from being full");
	IS_U64(space(1, FOUR_PVS PV(e, 9, "tags=['west']"), LV(x, SHOWN, ON(e))), 12,
	       "a PV that is not allocatable");
	IS_U64(space(1, FOUR_PVS, LV(x, SHOWN, "stripe_count=2 stripes=['a', 0, 'c', 0]")), 11,
	       "a striped LV");
	OK(space(1, PV(a, 4000000, IN(east)) PV(c, 4000000, IN(west)), "") < 3999999,
	   "a large mirror has a larger log");
}

static void test_states(void)
{
	static const char lvs[] =
		MIRROR(good, c, "type='mirror'") MIRROR(near, b, "type='mirror'")
		MIRROR(disk, c, ON(b))
		LV(linear, SHOWN, ON(a)) LV(scratch, SHOWN "tags=['cmirror_exempt']", ON(a))
		LV(half, SHOWN "tags=['cmirror_new']", ON(a)) LV(pool, SHOWN, "type='thin-pool'")
		LV(store, "", ON(b)) LV(snapshot0, SHOWN, "type='snapshot' cow_store='store'");
	static const char *const states[] = { "mirrored", "shared-domain", "log-not-mirrored",
					      "unmirrored", "exempt", "other-type", "snapshot" };

	survey_make(1, FOUR_PVS, lvs);
	IS_INT(survey.lv_count, CM_ARRAY_COUNT(states), "hidden and unfinished LVs are left out");
	for (size_t i = 0; i < CM_ARRAY_COUNT(states); i++)
		IS_STR(policy_state_name(survey.lv[i].state), states[i], "%s", states[i]);
	IS_INT(survey.violation_count, 4, "violations");
	survey_make(2, FOUR_PVS, lvs);
	IS_INT(survey.lv[0].state, POLICY_FEW_LEGS, "two legs of three");
	survey_make(0, FOUR_PVS, lvs);
	IS_INT(survey.violation_count, 0, "no violation without a policy");
}

static bool needs_mirror(uint32_t mirrors, const char *origin, const char *store_tags)
{
	char lvs[1024];

	(void)snprintf(lvs, sizeof(lvs), "store { tags=[%s] segment1 { " ON(b) " } } %s"
		       LV(snapshot0, SHOWN, "type='snapshot' origin='data' cow_store='store'"),
		       store_tags, origin);
	survey_make(mirrors, FOUR_PVS, lvs);
	return survey.lv[0].needs_mirror;
}

static void test_snapshots(void)
{
	static const char mirror[] = MIRROR(data, c, ON(b));
	static const char linear[] = LV(data, SHOWN, ON(a));
	const struct vg_policy skips = vg_policy_of(TAGS("cmirror_snapshot_mirrors=no"));

	OK(needs_mirror(0, mirror, ""), "the snapshot of a mirror needs one without a policy");
	OK(!needs_mirror(0, mirror, "'cmirror_exempt'"), "unless it is exempt");
	OK(!needs_mirror(0, linear, ""), "that of a linear LV does not");
	OK(needs_mirror(1, linear, ""), "except under a policy");
	IS_INT(vg_policy_store_mirrors(skips, true), 0, "the setting ends that");
	IS_INT(vg_policy_store_mirrors(vg_policy_of(TAGS("cmirror_mirrors=2")), true), 2,
	       "a policy gives the number of legs");
}

int main(void)
{
	test_tags();
	test_space();
	test_states();
	test_snapshots();
	vg_survey_free(&survey);
	IS_INT(text_survey("vg { seqno=1 }", "other"), -ENOENT, "no VG");
	IS_INT(text_survey("vg { seqno=1 }", "vg"), -EBADMSG, "no PVs");
	return tap_done();
}
