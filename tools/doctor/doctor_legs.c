/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_legs.c - whether the mirrors would survive the loss of an array. */
#include <string.h>

#include "lib/daemon/witness.h"
#include "lib/report/advice.h"
#include "tools/doctor/doctor_judge.h"

#define TIMEOUT_S 9	/* within the doctor's patience */

static bool has_disk(const char *disks, const char *disk, size_t disk_len)
{
	for (size_t len; *disks; disks += len + (disks[len] == ',')) {
		len = strcspn(disks, ",");
		if (len == disk_len && !memcmp(disks, disk, len))
			return true;
	}
	return false;
}

static void shared_disks_print(FILE *out, const struct report_mirror *mirror)
{
	const char *disk = mirror->log_copy[0].disks;

	for (size_t len; *disk; disk += len + (disk[len] == ',')) {
		len = strcspn(disk, ",");
		for (uint32_t i = 0; i < mirror->leg_count; i++)
			if (has_disk(mirror->leg[i].disks, disk, len))
				fprintf(out, "shared_pv=%.*s\n", (int)len, disk);
	}
}

void look_legs_in(const struct report *report, FILE *out)
{
	struct advice_list list;

	for (uint32_t i = 0; i < report->mirror_count; i++) {
		const struct report_mirror *mirror = &report->mirror[i];

		fprintf(out, "mirror=%s\nlog=%s\nno_table=%d\nlog_format=%u\nlog_copies=%u\n",
			mirror->name, mirror->uuid, !mirror->size_bytes, mirror->log_format,
			mirror->log_copy_count);
		if (mirror->log_copy_count == 1)
			shared_disks_print(out, mirror);
		if (report_is_degraded(mirror))
			fprintf(out, "degraded=%s\n", mirror->uuid);
		advice_collect(report, mirror, &list);
		for (const struct advice *advice = list.at; advice < list.at + list.count; advice++)
			fprintf(out, "\nadvice=%s\nis_critical=%d\ntext=%s\nremedy=%s\n",
				mirror->name, advice->is_critical, advice->text, advice->remedy);
		fputc('\n', out);
	}
}

int look_legs(FILE *out)
{
	const struct report_ask ask = { .socket = CMIRRORD_SOCKET, .timeout_s = TIMEOUT_S,
					.kernel_wait_ms = TIMEOUT_S * 1000 };
	struct cm_errmsg err;
	struct report report;

	if (report_get(&ask, &report, &err)) {
		fprintf(out, "%s\n", err.text);
		return 1;
	}
	look_legs_in(&report, out);
	report_free(&report);
	return 0;
}

int look_witness(FILE *out)
{
	struct cm_errmsg err;

	if (!witness_dir_check(CM_STATE_DIR, &err))
		return 0;
	fprintf(out, "%s\n", err.text);
	return 1;
}

static void log_judge(struct judge *j, const struct object *mirror)
{
	const struct object *known = fact_find(j->facts, SOURCE_CLVMD, "log",
					       object_get(mirror, "log"));
	const char *reason = known ? object_get(known, "format_reason") : "";
	const char *name = object_get(mirror, "mirror"), *pv = object_get(mirror, "shared_pv");
	uint64_t format = object_number(mirror, "log_format");

	if (!format)
		judge_warning(j, "%s has a core log, so its writes wait when a leg fails\n"
			      "lvconvert --mirrorlog mirrored %s", name, name);
	if (format == 1)
		judge_warning(j, "%s uses log format 1, so its writes wait when a leg fails%s%s\n"
			      "clvmd upgrades it once all nodes run this release and its module, "
			      "unless cmirror.conf sets log_format = 1", name, *reason ? ": " : "",
			      reason);
	if (format && object_number(mirror, "no_table") && object_number(mirror, "log_copies") < 2)
		judge_warning(j, "%s: cannot read its table to locate the log\ntry again", name);
	if (*pv)
		judge_warning(j, "%s: its only log shares %s with a leg, so its writes wait when "
			      "that PV fails\nlvconvert --mirrorlog mirrored %s", name, pv, name);
}

void check_logs(struct judge *j)
{
	unsigned int count = 0, mirrored = 0;

	if (!judge_needs(j, SOURCE_CMIRRORD, "cmirrord") ||
	    !judge_wants(j, SOURCE_LEGS, "the legs and logs"))
		return;
	FACT_EACH(mirror, j->facts, SOURCE_LEGS, "mirror") {
		log_judge(j, mirror);
		mirrored += object_number(mirror, "log_copies") > 1;
		count++;
	}
	judge_ok(j, "%u mirrored, %u on a single disk of their own", mirrored, count - mirrored);
}

void check_witness(struct judge *j)
{
	if (!fact_is_got(j->facts, SOURCE_WITNESS))
		judge_warning(j, "this node cannot record which legs are current, so activation "
			      "with an array missing may be refused: %s\nmake " CM_STATE_DIR " a "
			      "writable directory on a persistent local disk",
			      j->facts->of[SOURCE_WITNESS].why);
	judge_ok(j, CM_STATE_DIR " is writable and persistent");
}
