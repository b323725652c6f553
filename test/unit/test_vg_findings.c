/* SPDX-License-Identifier: GPL-2.0-only */
/* test_vg_findings.c - the findings about a started VG, from the monitor's facts. */
#include "daemons/clvmd/survey/vg_findings.h"

#include <string.h>

#include "test/lib/tap.h"

/* Takes over @doc. */
static void findings_are(json_t *doc, const char *want, const char *name)
{
	char got[1024] = "";

	DOC_EACH(finding, doc_get(doc, "findings"))
		(void)snprintf(got + strlen(got), sizeof(got) - strlen(got), "%s %s%s;",
			       doc_text(finding, "kind"), doc_text(finding, "lv"),
			       doc_get(finding, "lv") ? "" : doc_text(finding, "text"));
	IS_STR(got, want, "%s", name);
	json_decref(doc);
}

static void vg_has(struct vg_state vg, const char *want, const char *name)
{
	json_t *doc = json_object();

	vg.name = "vg";
	vg_findings_add(doc, &vg);
	findings_are(doc, want, name);
}

#define READ(...) ((struct vg_state){ .is_read = true, __VA_ARGS__ })

static void test_metadata(void)
{
	vg_has(READ(.has_working_pv = true), "", "all is well");
	vg_has((struct vg_state){}, "vg-unknown clvmd has not read VG vg yet;", "an unread VG");
	vg_has(READ(.is_stuck = true), "vg-unknown clvmd has not read VG vg recently;",
	       "a read is overdue");
	vg_has(READ(.is_stuck = true, .has_hung_pv = true), "", "a hung PV explains that");
	vg_has(READ(.has_unsynced_stop = true), "vg-unknown clvmd has not read VG vg since it "
	       "deactivated a mirror that may not be in sync;", "a mirror has stopped since");
	vg_has(READ(.lacks_metadata = true, .has_working_pv = true, .is_stuck = true),
	       "metadata-unreadable no PV has readable metadata of VG vg;", "no metadata");
	vg_has(READ(.lacks_metadata = true), "", "without any PV, the arrays are the problem");
}

static void test_volumes(void)
{
	const struct short_pv pv = { "/dev/a", 8, 9 };
	json_auto_t *names = json_pack("{ss}", "x", "x");

	vg_has(READ(.short_pv_count = 1, .short_pv = &pv),
	       "pv-short /dev/a is too short for a mirror of vg: it has 8 of 9 sectors;",
	       "a short PV");
	vg_has(READ(.violations = names), "policy vg/x;", "a violation of the policy");
	vg_has(READ(.outgrown = names), "warning plain LVM has extended the mirrored snapshot "
	       "vg/x, so its origin cannot start;", "an outgrown store");
}

static void scrub_has(uint64_t requested_s, uint64_t days, const char *want, const char *name)
{
	json_t *doc = json_object();

	scrub_findings_add(doc, "vg/x", &(struct scrub_summary){ .requested_s = requested_s },
			   1 + days * 86400);
	findings_are(doc, want, name);
}

int main(void)
{
	test_metadata();
	test_volumes();
	scrub_has(1, 30, "", "a scrub may take 30 days");
	scrub_has(1, 31, "scrub-overdue vg/x;", "but no longer");
	scrub_has(0, 31, "", "unless none was requested");
	return tap_done();
}
