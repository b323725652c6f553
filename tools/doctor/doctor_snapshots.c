/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_snapshots.c - the cluster snapshots of this node. */
#include "lib/report/snapshots.h"
#include "tools/doctor/doctor_judge.h"

#define TIMEOUT_S 8	/* within the doctor's patience */

int look_snapshots(FILE *out)
{
	struct report report = { .snapshot = NULL };
	int r = report_snapshots_read(&report, CM_RUN_DIR, TIMEOUT_S);
	struct advice advice;

	REPORT_EACH_SNAPSHOT(snapshot, &report) {
		(void)report_snapshot_advice(snapshot, &advice);
		fprintf(out, "snapshot=%s\n", snapshot->name);
		look_advice(out, &advice);
	}
	report_free(&report);
	return r != 0;
}

void check_snapshots(struct judge *j)
{
	unsigned int count = 0;

	if (!judge_wants(j, SOURCE_SNAPSHOTS, "the snapshots"))
		return;
	FACT_EACH(snapshot, j->facts, SOURCE_SNAPSHOTS, "snapshot") {
		count++;
		if (*object_get(snapshot, "text"))
			judge_relay(j, object_get(snapshot, "snapshot"), snapshot);
	}
	if (count)
		judge_ok(j, "%u active here, valid", count);
	else if (judge_process(j, "csnapd"))
		judge_ok(j, "none is active here");
	else
		judge_ok(j, "none is active here; start csnapd before you create one");
}
