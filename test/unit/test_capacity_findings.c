/* SPDX-License-Identifier: GPL-2.0-only */
/* Each fixed capacity raises its finding at capacity_warning percent, and not below. */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/survey/survey.h"
#include "lib/daemon/conf.h"
#include "lib/report/snapshots.h"
#include "test/lib/tap.h"

static struct report report;
static struct report_snapshot snapshots[256];
static uint32_t warning_percent = 90;
static char found[2048];

struct conf conf_current(void)
{
	return (struct conf){ .capacity_warning_percent = warning_percent };
}

json_t *survey_finding(json_t *doc, enum finding_id id, const char *advice, const char *fmt, ...)
{
	size_t len = strlen(found);
	va_list args;

	(void)advice;
	if (id != FINDING_CAPACITY || strstr(fmt, "file system"))	/* of this machine */
		return doc;
	va_start(args, fmt);
	(void)vsnprintf(found + len, sizeof(found) - len, fmt, args);
	va_end(args);
	return doc;
}

json_t *survey_vg(json_t *doc, const struct reported_vg *)
{
	return doc;
}

static bool is_nearly_full(uint64_t used_percent)
{
	struct reported_vg vg = { .used_percent = used_percent };
	json_auto_t *doc = json_object();

	survey_capacity(doc, &report,
			&(struct storage_facts){ .listed = { .vg_count = 1, .vg = &vg } });
	return doc_flag(doc, "is_nearly_full");
}

static const char *findings(uint64_t metadata_percent)
{
	struct probed_vg vg = { .name = "vg", .metadata_percent = metadata_percent };

	*found = '\0';
	survey_capacity(NULL, &report, &(struct storage_facts){ .probes = { 1, &vg } });
	return found;
}

static const char *snapshot_findings(uint32_t count, uint32_t origins, bool is_exclusive)
{
	for (uint32_t i = 0; i < count; i++) {
		snapshots[i].is_local = is_exclusive;
		(void)snprintf(snapshots[i].origin, sizeof(snapshots[i].origin), "vg/lv%u",
			       i % origins);
	}
	report.snapshot = snapshots;
	report.snapshot_count = count;
	return findings(0);
}

int main(void)
{
	IS_STR(findings(89), "", "a metadata area with room");
	IS_STR(findings(90), "the metadata area of vg is 90% full", "and without");
	OK(!is_nearly_full(89) && is_nearly_full(90), "the space of a VG");

	report.cluster_logs_max = 1024;
	report.cluster_logs = 921;
	IS_STR(findings(0), "", "room for mirrors");
	report.cluster_logs = 922;
	IS_STR(findings(0), "922 of at most 1024 mirrors are active in the cluster", "and none");
	report.cluster_logs = 0;

	IS_STR(snapshot_findings(14, 1, false), "", "room for snapshots of a shared origin");
	IS_STR(snapshot_findings(15, 1, false), "15 of at most 16 snapshots of vg/lv0 exist",
	       "and none");
	IS_STR(snapshot_findings(230, 1, true), "", "an exclusive origin can have more");
	IS_STR(snapshot_findings(231, 1, true), "231 of at most 256 snapshots of vg/lv0 exist",
	       "but has a limit too");
	IS_STR(snapshot_findings(231, 100, false),
	       "231 of at most 256 shared snapshots are active on the node", "as has the node");
	IS_STR(snapshot_findings(231, 100, true), "", "where exclusive ones do not count");

	warning_percent = 0;
	IS_STR(findings(100), "", "the setting turns them off");
	report.has_proxy_gap = true;
	IS_STR(findings(0), "cmirrord cannot keep the witnesses of the other nodes",
	       "except for a witness that is lost already");
	return tap_done();
}
