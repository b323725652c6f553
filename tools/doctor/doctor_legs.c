/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_legs.c - the states of the legs, and where this node records them. */
#include "lib/daemon/witness.h"
#include "lib/report/advice.h"
#include "tools/doctor/doctor_judge.h"

#define TIMEOUT_S 9	/* within the doctor's patience */

void look_advice(FILE *out, const struct advice *advice)
{
	fprintf(out, "kind=%s\nseverity=%s\ntext=%s\nadvice=%s\n\n", finding_kind(advice->id),
		severity_word(finding_severity(advice->id)), advice->text, advice->remedy);
}

void look_legs_in(const struct report *report, FILE *out)
{
	struct advice_list list;

	for (uint32_t i = 0; i < report->mirror_count; i++) {
		const struct report_mirror *mirror = &report->mirror[i];

		fprintf(out, "mirror=%s\n", mirror->name);
		if (report_is_degraded(mirror))
			fprintf(out, "degraded=%s\n", mirror->uuid);
		advice_collect(report, mirror, &list);
		for (uint32_t k = 0; k < list.count; k++) {
			fprintf(out, "\nadvised=%s\n", mirror->name);
			look_advice(out, &list.at[k]);
		}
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
		judge_raise(j, FINDING_WITNESS,
			    "this node cannot record which legs are current, so activation with an "
			    "array missing may be refused: %s\nmake " CM_STATE_DIR " a writable "
			    "directory on a persistent local disk",
			    j->facts->of[SOURCE_WITNESS].why);
	judge_ok(j, CM_STATE_DIR " is writable and persistent");
}
