/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/survey.h"

#include <stdlib.h>

#include "tools/setup/remote.h"

#define SURVEY_LIMIT_S	600U
#define NOT_FOUND	127	/* the exit status of a shell */
#define USAGE_ERROR	2

#define QUORUM_DEVICE_SURVEY \
	"echo; ! command -v corosync-qnetd-certutil > /dev/null || printf 'installed '; " \
	"systemctl -q is-active corosync-qnetd && systemctl -q is-enabled corosync-qnetd && " \
	"echo running || echo stopped"

static void text_append(json_t *request, const char *key, const char *text)
{
	if (text)
		doc_append(doc_array(request, key), json_string(text));
}

static const char *request_of(const struct plan *plan, bool reads_ends)
{
	json_auto_t *request = json_object();
	const char *text;
	char *dump;

	doc_set_text(request, "vg", plan->vg);
	doc_set_text(request, "watchdog", plan->watchdog);
	doc_set(request, "lists_luns", json_boolean(!plan->lun_count));
	doc_set(request, "reads_ends", json_boolean(reads_ends));
	EACH_OF(node, plan, node)
		text_append(request, "names", node->address ?: node->name);
	text_append(request, "names", plan->quorum_device.address ?: plan->quorum_device.name);
	EACH_OF(lun, plan, lun)
		text_append(request, "paths", lun->path);
	EACH_OF(fs, plan, file_system)
		text_append(request, "mount_points", fs->mount_point);
	TEXT_EACH_WORD(name, "corosync dlm_controld lvmlockd cmirror-dlmd corosync-qdevice "
		       "mkfs.gfs2 ipmitool sendmail", " ")
		text_append(request, "programs", name);
	text_append(request, "programs", plan->agent);
	dump = json_dumps(request, DOC_DUMP_FLAGS);
	text = text_printf("%s", dump);
	free(dump);
	return text;
}

/* Returns NULL, or the problem. A login script may print something before the answer. */
static const char *answer_take(struct remote_job *job, struct surveyed_node *node)
{
	const char *answer = text_last_line(job->output);

	job->output = "";	/* dlm.conf must not become an error message */
	if (job->status == NOT_FOUND)
		return "cmirror is not installed";
	if (job->status == USAGE_ERROR)
		return "its cmirrorctl has no setup: upgrade cmirror there";
	if (job->status)
		return text_printf("cannot examine it: %s", remote_failure(job));
	*node = surveyed_decode(json_loads(answer, 0, NULL));
	return doc_number(node->doc, "format") == FACTS_FORMAT ? NULL :
	       "its answer has another format: install the same release on all nodes";
}

static bool host_connect(const char *host, const char **problems)
{
	const char *problem = remote_connect(host);

	if (problem)
		text_add(problems, "%s: cannot log in as root with ssh: %s\n", host, problem);
	return !problem;
}

const char *survey_take(const struct plan *plan, struct survey *survey)
{
	struct remote_job job[PLAN_NODES_MAX + 1], *next = job;
	bool asks_quorum_device = plan->quorum_device.name && plan->fencing != FENCING_PACEMAKER;
	const char *problems = NULL, *problem;

	*survey = (struct survey){ .quorum_device = "" };
	for (size_t i = 0; i < plan->node_count; i++) {
		survey->is_absent[i] = !host_connect(plan->node[i].name, &problems);
		/* The first node is the one that writes to blank LUNs. */
		if (!survey->is_absent[i])
			*next++ = (struct remote_job){ .host = plan->node[i].name,
				.command = "echo; cmirrorctl setup facts",
				.input = request_of(plan, i == 0) };
	}
	asks_quorum_device = asks_quorum_device &&
			     host_connect(plan->quorum_device.name, &problems);
	if (asks_quorum_device)
		*next++ = (struct remote_job){ .host = plan->quorum_device.name,
					       .command = QUORUM_DEVICE_SURVEY };
	remote_run(job, (size_t)(next - job), SURVEY_LIMIT_S);
	next = job;
	for (size_t i = 0; i < plan->node_count; i++) {
		survey->node[i] = surveyed_decode(NULL);
		if (!survey->is_absent[i] && (problem = answer_take(next++, &survey->node[i])))
			text_add(&problems, "%s: %s\n", plan->node[i].name, problem);
	}
	if (asks_quorum_device) {
		survey->quorum_device = text_last_line(next->output);
		if (next->status)
			text_add(&problems, "%s: %s\n", next->host, remote_failure(next));
	}
	return problems;
}

void survey_free(struct survey *survey)
{
	for (size_t i = 0; i < PLAN_NODES_MAX; i++)
		json_decref(survey->node[i].doc);
	*survey = (struct survey){ .quorum_device = "" };
}
