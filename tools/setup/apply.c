/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/apply.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "lib/report/finding_table.h"
#include "tools/setup/remote.h"

#define STEP_LIMIT_S	900U
#define WAIT_LIMIT_S	180U
#define WAIT_PAUSE_MS	2000U
#define DOCTOR_TRIES	4U	/* the daemons need some seconds to notice the last changes */
#define DOCTOR_PAUSE_MS	5000U

static void step_print(const struct layout *layout, const struct step *step)
{
	printf("%s: %s\n", hosts_text(layout, step->hosts), step->text);
}

void apply_show(const struct steps *steps)
{
	for (const struct step *step = steps->first; step; step = step->next) {
		step_print(steps->layout, step);
		TEXT_EACH_LINE(line, step->diff)
			printf("    %s\n", line);
	}
}

static size_t jobs_run(const struct layout *layout, host_set hosts, const char *command,
		       const char *input, struct remote_job *job)
{
	size_t count = 0;

	TEXT_EACH_WORD(name, hosts_text(layout, hosts), " ")
		job[count++] = (struct remote_job){ .host = name, .command = command,
						    .input = input };
	remote_run(job, count, STEP_LIMIT_S);
	return count;
}

static const char *failures_of(const struct step *step,
			       const struct remote_job *job, size_t count)
{
	const char *what = step->text != step->command ? text_printf("cannot %s", step->text) :
			   text_printf("\"%s\" has failed", step->text);
	const char *failures = NULL;

	for (size_t i = 0; i < count; i++) {
		/* A fence agent may repeat its input in an error. */
		const char *cause = plan_hide_secrets(step->input, remote_failure(&job[i]));

		if (!job[i].status)
			continue;
		text_add(&failures, "%s: %s: %s%s%s\n", job[i].host, what, cause,
			 step->advice ? "; " : "", step->advice ?: "");
	}
	return failures;
}

static const char *step_run(const struct layout *layout, const struct step *step)
{
	uint64_t end_ms = cm_clock_ms() + 1000ULL * WAIT_LIMIT_S;
	struct remote_job job[PLAN_NODES_MAX + 1];
	const char *input = step->input, *failures;

	if (step->source_host) {
		jobs_run(layout, step->source_host, text_printf("echo; %s", step->source), NULL,
			 job);
		input = strrchr(job->output, '\n');
		job->output = "";	/* a key must not become an error message */
		if (job->status || !input)
			return failures_of(step, job, 1) ?: "a key was not delivered\n";
		input++;
	}
	for (;;) {
		size_t count = jobs_run(layout, step->hosts, step->command, input, job);

		failures = failures_of(step, job, count);
		if (!failures || !step->is_wait || cm_clock_ms() > end_ms)
			return failures;
		remote_pause(WAIT_PAUSE_MS);
	}
}

const char *apply_checks(const struct steps *steps)
{
	const char *failures = NULL, *advice = NULL;

	for (const struct step *step = steps->first; step; step = step->next) {
		const char *failure;

		/* More attempts with a wrong password could lock the account. */
		if (advice && text_equal(step->advice, advice))
			continue;
		failure = step_run(steps->layout, step);
		if (failure) {
			text_add(&failures, "%s", failure);
			advice = step->advice;
		}
	}
	return failures;
}

const char *apply_changes(const struct steps *steps)
{
	for (const struct step *step = steps->first; step; step = step->next) {
		const char *failures;

		step_print(steps->layout, step);
		failures = step_run(steps->layout, step);
		if (failures)
			return failures;
	}
	return NULL;
}

/* Adds the job's host to each of its findings in @problems or @warnings. */
static void findings_add(const struct remote_job *job, json_t *problems, json_t *warnings)
{
	json_auto_t *report = json_loads(text_last_line(job->output), 0, NULL);

	if (!report)
		doc_set_add(doc_child(problems, text_printf("the doctor has failed: %s",
							    remote_failure(job))), job->host);
	DOC_EACH(finding, doc_get(report, "findings")) {
		const char *cure = doc_text(finding, "cure");
		const char *text = text_printf("%s%s%s", doc_text(finding, "text"),
					       *cure ? " -> " : "", cure);

		/* The plan's fence arguments would not be the ones that fence. */
		if (doc_is(finding, "verdict", "problem") ||
		    doc_is(finding, "kind", finding_kind(FINDING_FENCING_OUTDATED)))
			doc_set_add(doc_child(problems, text), job->host);
		else if (doc_is(finding, "verdict", "warning"))
			doc_set_add(doc_child(warnings, text), job->host);
	}
}

static const char *findings_text(json_t *findings)
{
	const char *text = NULL;

	DOC_EACH_MEMBER(hosts, findings) {
		const char *names = NULL;

		DOC_EACH_MEMBER(host, hosts)
			text_join(&names, " ", doc_string(host));
		text_add(&text, "%s: %s\n", names, DOC_KEY(hosts));
	}
	return text;
}

const char *apply_doctor(const struct layout *layout)
{
	json_auto_t *problems = json_object(), *warnings = json_object();
	struct remote_job job[PLAN_NODES_MAX];

	for (unsigned int try = 1;; try++) {
		size_t count = jobs_run(layout, hosts_all(layout), "echo; cmirrorctl doctor --json",
					NULL, job);

		for (size_t i = 0; i < count; i++)
			findings_add(&job[i], problems, warnings);
		if (!json_object_size(problems) || try == DOCTOR_TRIES)
			break;
		json_object_clear(problems);
		json_object_clear(warnings);
		remote_pause(DOCTOR_PAUSE_MS);
	}
	TEXT_EACH_LINE(line, findings_text(warnings))
		printf("Warning from the doctor on %s\n", line);
	return findings_text(problems);
}
