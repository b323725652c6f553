/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_capacity.c - the fixed capacities that are nearly used up, so that commands will fail. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/statvfs.h>

#include "base/file.h"
#include "daemons/clvmd/survey/survey.h"
#include "kmod/uapi/csnap_wire.h"
#include "lib/daemon/conf.h"
#include "lib/format/disk.h"
#include "lib/metadata/mir.h"
#include "lib/report/snapshots.h"

#define FREE_MIN_KIB 4096U
#define FREE_SPACE "free some space, but delete no file in that directory"

struct gauge {
	json_t *doc;
	uint32_t warning_percent;
};

static void count_judge(const struct gauge *gauge, uint32_t used, uint32_t limit, const char *what,
			const char *advice)
{
	if (limit && (uint64_t)used * 100 >= (uint64_t)limit * gauge->warning_percent)
		survey_finding(gauge->doc, FINDING_CAPACITY, advice,
			       "%u of at most %u %s", used, limit, what);
}

static void origins_judge(const struct gauge *gauge, json_t *counts, uint32_t limit)
{
	char what[REPORT_TEXT_BYTES + 32];

	DOC_EACH_MEMBER(count, counts) {
		(void)snprintf(what, sizeof(what), "snapshots of %s exist", DOC_KEY(count));
		count_judge(gauge, (uint32_t)json_integer_value(count), limit, what,
			    "remove some of them");
	}
}

static void snapshots_judge(const struct gauge *gauge, const struct report *report)
{
	json_auto_t *shared = json_object();
	json_auto_t *exclusive = json_object();
	uint32_t count = 0;

	REPORT_EACH_SNAPSHOT(snapshot, report) {
		doc_count(snapshot->is_local ? exclusive : shared, snapshot->origin);
		count += !snapshot->is_local;
	}
	count_judge(gauge, count, CSNAPD_STORES_MAX, "shared snapshots are active on the node",
		    "remove snapshots, or deactivate their origins");
	origins_judge(gauge, shared, CSNAP_STORES_PER_ORIGIN);
	origins_judge(gauge, exclusive, MIR_SNAPSHOTS_MAX);
}

static void metadata_judge(const struct gauge *gauge, const struct probes *probes)
{
	EACH_OF(vg, probes, vg)
		if (vg->metadata_percent >= gauge->warning_percent)
			survey_finding(gauge->doc, FINDING_CAPACITY,
				       "remove LVs, or add a PV with a larger area on each array; "
				       "see Room for metadata in troubleshooting.md",
				       "the metadata area of %s is %" PRIu64 "%% full", vg->name,
				       vg->metadata_percent);
}

/* The merge makes the finding, because it is about a VG and not about this node. */
static void vgs_judge(const struct gauge *gauge, const struct node_report *listed)
{
	EACH_OF(vg, listed, vg)
		if (vg->used_percent >= gauge->warning_percent)
			doc_set(survey_vg(gauge->doc, vg), "is_nearly_full", json_true());
}

static void space_judge(const struct gauge *gauge, const char *dir)
{
	struct statvfs fs;

	if (file_system_is_full(dir))
		survey_finding(gauge->doc, FINDING_CAPACITY, FREE_SPACE,
			       "the file system of %s is full", dir);
	else if (gauge->warning_percent && !statvfs(dir, &fs) && fs.f_blocks &&
		 fs.f_bavail * fs.f_frsize < FREE_MIN_KIB << 10)
		survey_finding(gauge->doc, FINDING_CAPACITY, FREE_SPACE,
			       "the file system of %s has less than %u MiB free", dir,
			       FREE_MIN_KIB >> 10);
}

void survey_capacity(json_t *doc, const struct report *report, const struct storage_facts *storage)
{
	struct gauge gauge = { .doc = doc };
	uint32_t members = 0;

	if (report->has_proxy_gap)
		survey_finding(doc, FINDING_CAPACITY, "free some memory, and restart cmirrord",
			       "cmirrord cannot keep the witnesses of the other nodes");
	gauge.warning_percent = conf_current().capacity_warning_percent;
	space_judge(&gauge, CM_RUN_DIR);
	space_judge(&gauge, CM_STATE_DIR);
	if (!gauge.warning_percent)
		return;
	count_judge(&gauge, report->cluster_logs, report->cluster_logs_max,
		    "mirrors are active in the cluster", "deactivate or remove mirrors");
	for (uint32_t i = 0; i < report->mirror_count; i++)
		members = MAX(members, report->mirror[i].member_count);
	count_judge(&gauge, members, DISK_SLOTS_MAX - 1, "nodes run one mirror",
		    "activate it on fewer nodes");
	snapshots_judge(&gauge, report);
	metadata_judge(&gauge, &storage->probes);
	vgs_judge(&gauge, &storage->listed);
}
