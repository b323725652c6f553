/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * survey_sharing.c - the origins that their snapshots keep out of shared mode, so that a guest on
 * them cannot migrate. It predicts the refusals of share() in kinds/snapshot_kind.c.
 */
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/common/store_memory.h"
#include "daemons/clvmd/survey/survey.h"
#include "kmod/uapi/csnap_wire.h"
#include "lib/report/snapshots.h"

static bool is_accepted(const struct node_report *listed, const char *origin)
{
	size_t vg_len = strcspn(origin, "/");

	EACH_OF(vg, listed, vg)
		if (strlen(vg->name) == vg_len && !strncmp(vg->name, origin, vg_len))
			return vg_accepts(vg, basename(origin), FINDING_EXCLUSIVE_ONLY);
	return false;
}

static void origin_report(json_t *doc, const char *origin, const char *cause, const char *remedy)
{
	doc_set_text(survey_finding(doc, FINDING_EXCLUSIVE_ONLY,
				    finding_advice(FINDING_EXCLUSIVE_ONLY, origin, remedy).text,
				    "it cannot be activated in shared mode: %s", cause),
		     "lv", origin);
}

/* csnapd would have to take over the snapshots of @origin that dm-snapshot runs on this node. */
static void node_judge(json_t *doc, const struct report *report, const char *origin)
{
	uint32_t served_count = 0, own_count = 0;
	struct cm_errmsg cause;
	uint64_t bytes = 0;

	REPORT_EACH_SNAPSHOT(snapshot, report) {
		served_count += !snapshot->is_local;
		if (!snapshot->is_local || snapshot->is_merging || !snapshot->chunk_bytes ||
		    strcmp(snapshot->origin, origin) != 0)
			continue;
		own_count++;
		bytes += SNAPSHOT_MEMORY_BYTES +
			 store_memory_bytes((uint32_t)(snapshot->chunk_bytes / 512),
					    snapshot->store_bytes / 512);
	}
	if (!own_count)
		return;
	cm_err_set(&cause, "its node would have more than %u shared snapshots", CSNAPD_STORES_MAX);
	if (served_count + own_count > CSNAPD_STORES_MAX)
		origin_report(doc, origin, cause.text, "remove snapshots, or move other origins");
	else if (store_memory_check(bytes, store_memory_available_bytes(), &cause))
		origin_report(doc, origin, "its node lacks the memory for its snapshots",
			      "free some memory, or remove large snapshots");
}

void survey_sharing(json_t *doc, const struct report *report, const struct node_report *listed)
{
	json_auto_t *counts = json_object();
	char cause[80];

	/* These come from the metadata, so they include the origins that are inactive. */
	EACH_OF(snapshot, &listed->snapshots, lv)
		doc_count(counts, snapshot->origin);
	DOC_EACH_MEMBER(count, counts) {
		if (is_accepted(listed, DOC_KEY(count)))
			continue;
		if (json_integer_value(count) <= CSNAP_STORES_PER_ORIGIN) {
			node_judge(doc, report, DOC_KEY(count));
			continue;
		}
		(void)snprintf(cause, sizeof(cause), "it has %u snapshots, and the maximum is %u",
			       (unsigned int)json_integer_value(count), CSNAP_STORES_PER_ORIGIN);
		origin_report(doc, DOC_KEY(count), cause, "remove some snapshots");
	}
}
