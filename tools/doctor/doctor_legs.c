/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_legs.c - the states of the legs, and where this node records them. */
#include "lib/daemon/witness.h"
#include "lib/report/advice.h"
#include "tools/doctor/doctor_judge.h"

#define TIMEOUT_S 9	/* within the doctor's patience */

void look_legs_in(const struct report *report, FILE *out)
{
	struct advice_list list;

	for (uint32_t i = 0; i < report->mirror_count; i++) {
		const struct report_mirror *mirror = &report->mirror[i];

		fprintf(out, "mirror=%s\n", mirror->name);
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

void check_witness(struct judge *j)
{
	if (!fact_is_got(j->facts, SOURCE_WITNESS))
		judge_warning(j, "this node cannot record which legs are current, so activation "
			      "with an array missing may be refused: %s\nmake " CM_STATE_DIR " a "
			      "writable directory on a persistent local disk",
			      j->facts->of[SOURCE_WITNESS].why);
	judge_ok(j, CM_STATE_DIR " is writable and persistent");
}
