/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/survey/vg_findings.h"

#include <inttypes.h>

#include "daemons/clvmd/survey/survey.h"

#define SCRUB_OVERDUE_S (30 * 86400ULL)

static void unread_add(json_t *doc, const struct vg_state *vg, const char *when)
{
	survey_finding(doc, FINDING_VG_UNKNOWN, NULL, "clvmd has not read VG %s %s", vg->name,
		       when);
}

/* If no PV works, or one hangs, its array is the problem. */
static void metadata_judge(json_t *doc, const struct vg_state *vg)
{
	if (vg->lacks_metadata && vg->has_working_pv)
		survey_finding(doc, FINDING_METADATA_UNREADABLE, NULL,
			       "no PV has readable metadata of VG %s", vg->name);
	if (!vg->is_read)
		unread_add(doc, vg, "yet");
	if (!vg->is_read || vg->lacks_metadata || vg->has_hung_pv)
		return;
	if (vg->is_stuck)
		unread_add(doc, vg, "recently");
	else if (vg->has_unsynced_stop)
		unread_add(doc, vg, "since it deactivated a mirror that may not be in sync");
}

void vg_findings_add(json_t *doc, const struct vg_state *vg)
{
	struct finding_advice apply = finding_advice(FINDING_POLICY, vg->name, NULL);

	EACH_OF(pv, vg, short_pv)
		survey_finding(doc, FINDING_PV_SHORT, NULL, "%s is too short for a mirror of %s: "
			       "it has %" PRIu64 " of %" PRIu64 " sectors", pv->device, vg->name,
			       pv->size_sect, pv->needed_sect);
	DOC_EACH_MEMBER(store, vg->outgrown)
		survey_finding(doc, FINDING_WARNING, "remove that snapshot", "plain LVM has "
			       "extended the mirrored snapshot %s/%s, so its origin cannot start",
			       vg->name, DOC_KEY(store));
	metadata_judge(doc, vg);
	DOC_EACH_MEMBER(lv, vg->violations)
		doc_printf(survey_finding(doc, FINDING_POLICY, apply.text,
					  "not mirrored as the VG's policy requires"),
			   "lv", "%s/%s", vg->name, doc_string(lv));
}

/* A bad result raises an alarm, which becomes a finding by itself. */
void scrub_findings_add(json_t *doc, const char *lv, const struct scrub_summary *scrub,
			uint64_t now_s)
{
	if (scrub->requested_s && scrub->requested_s + SCRUB_OVERDUE_S < now_s)
		doc_set_text(survey_finding(doc, FINDING_SCRUB_OVERDUE, NULL,
					    "its scrub has not ended within 30 days"), "lv", lv);
}
