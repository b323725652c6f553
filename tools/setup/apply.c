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

/* A finding of the doctor, and the nodes that have it. */
struct remark {
	struct remark *next;
	enum finding_id id;
	enum severity severity;
	bool is_warned_of;	/* a warning or a notice that is not accepted */
	const char *text, *hosts;
};

static void remark_add(struct remark **list, struct remark remark, const char *host)
{
	while (*list && (!text_equal((*list)->text, remark.text) ||
			 (*list)->severity != remark.severity))
		list = &(*list)->next;
	if (!*list)
		*list = memcpy(text_alloc(sizeof(remark)), &remark, sizeof(remark));
	if (!text_has_word((*list)->hosts ?: "", host))
		text_join(&(*list)->hosts, " ", host);
}

/* A notice has the verdict of a warning, so only its severity tells them apart. */
static void remarks_read(struct remark **list, const struct remote_job *job)
{
	json_auto_t *report = json_loads(text_last_line(job->output), 0, NULL);

	if (!report)
		remark_add(list, (struct remark){ .severity = SEVERITY_CRITICAL, .text =
			   text_printf("the doctor has failed: %s", remote_failure(job)) },
			   job->host);
	DOC_EACH(finding, doc_get(report, "findings")) {
		const char *cure = doc_text(finding, "cure");
		struct remark remark = {
			.id = finding_of(doc_text(finding, "kind")), .severity = SEVERITY_WARNING,
			.is_warned_of = doc_is(finding, "verdict", "warning"),
			.text = text_printf("%s%s%s", doc_text(finding, "text"),
					    *cure ? " -> " : "", cure),
		};

		if (doc_is(finding, "verdict", "problem"))
			remark.severity = SEVERITY_CRITICAL;
		else if (doc_is(finding, "severity", "ok"))
			remark.severity = SEVERITY_OK;
		remark_add(list, remark, job->host);
	}
}

/* With outdated fence devices, the plan's arguments would not be the ones that fence. */
static bool is_failure(const struct remark *remark)
{
	return remark->severity == SEVERITY_CRITICAL || remark->id == FINDING_FENCING_OUTDATED;
}

static const char *failures_among(const struct remark *remark)
{
	const char *text = NULL;

	for (; remark; remark = remark->next)
		if (is_failure(remark))
			text_add(&text, "%s: %s\n", remark->hosts, remark->text);
	return text;
}

const char *apply_doctor(const struct layout *layout)
{
	struct remote_job job[PLAN_NODES_MAX];
	struct remark *remarks;

	for (unsigned int try = 1;; try++) {
		size_t count = jobs_run(layout, hosts_all(layout), "echo; cmirrorctl doctor --json",
					NULL, job);

		remarks = NULL;
		for (size_t i = 0; i < count; i++)
			remarks_read(&remarks, &job[i]);
		if (!failures_among(remarks) || try == DOCTOR_TRIES)
			break;
		remote_pause(DOCTOR_PAUSE_MS);
	}
	for (const struct remark *remark = remarks; remark; remark = remark->next)
		if (!is_failure(remark) && remark->is_warned_of)
			printf("%s from the doctor on %s: %s\n",
			       remark->severity == SEVERITY_OK ? "Notice" : "Warning",
			       remark->hosts, remark->text);
	return failures_among(remarks);
}
