/* SPDX-License-Identifier: GPL-2.0-only */
/* query.c - gets the nodes' reports from clvmd. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/report/overview/overview.h"
#include "lib/report/overview/packing.h"
#include "lib/report/reply.h"

/* Each counts from the start of the command. The rest of the 3 s is for merging and printing. */
#define NODES_MS	2300U	/* clvmd waits for the nodes */
#define REPLY_MS	2550U	/* we wait for clvmd */
#define UNPACK_MS	2700U
#define SPENT_MAX_MS	500U	/* the nodes need the rest to report a daemon that hangs */

static int survey_ask(const char *socket, uint64_t start_ms, struct reply *reply,
		      struct cm_errmsg *err)
{
	char request[48];

	(void)snprintf(request, sizeof(request), "survey end_ms=%" PRIu64, start_ms + NODES_MS);
	return reply_ask_by(reply, socket, request, start_ms + REPLY_MS, err);
}

static json_t *report_unpack(const struct object *node)
{
	json_t *report = NULL;
	char *text = NULL;
	size_t bytes;
	FILE *file = open_memstream(&text, &bytes);

	for (size_t i = 0; file && i < node->count; i++)
		if (!strcmp(node->pair[i].key, "data"))
			(void)fputs(node->pair[i].value, file);
	if (file && !fclose(file))
		report = doc_unpack(text);
	free(text);
	return report;
}

static json_t *answer_of(const struct object *node, uint64_t end_ms)
{
	json_t *answer = json_object();

	doc_set_number(answer, "id", object_number(node, "node"));
	doc_set_text(answer, "name", object_get(node, "name"));
	doc_set_text(answer, "error", object_get(node, "error"));
	if (cm_clock_ms() < end_ms)
		doc_set(answer, "report", report_unpack(node));
	else if (!*object_get(node, "error"))
		doc_set_text(answer, "error", "late");
	return answer;
}

/* Without clvmd, this node knows neither its id nor the other nodes. */
static json_t *failure_of(int result)
{
	json_t *answer = json_object();
	char name[256] = "";

	(void)gethostname(name, sizeof(name) - 1);
	doc_set_text(answer, "name", name);
	doc_set_text(answer, "error", result == -EOPNOTSUPP ? "older" : "busy");
	if (result == -ECONNREFUSED)
		doc_set_text(answer, "error", "stopped");
	return answer;
}

int overview_ask(const char *socket, uint64_t spent_ms, json_t **out, struct cm_errmsg *err)
{
	uint64_t start_ms = cm_clock_ms() - MIN(spent_ms, SPENT_MAX_MS);
	json_auto_t *answers = json_array();
	struct reply reply = { .count = 0 };
	int r = survey_ask(socket, start_ms, &reply, err);

	if (r || !reply.count)
		doc_append(answers, failure_of(r));
	else
		for (size_t i = 0; i < reply.count; i++)
			doc_append(answers, answer_of(&reply.object[i], start_ms + UNPACK_MS));
	reply_free(&reply);
	if (r == -EACCES)
		return r;
	*out = json_incref(answers);
	return 0;
}

int overview_get(const char *socket, uint64_t spent_ms, json_t **view, struct cm_errmsg *err)
{
	json_auto_t *answers = NULL;
	int r = overview_ask(socket, spent_ms, &answers, err);

	if (!r)
		*view = overview_merge(answers, (uint64_t)time(NULL));
	return r;
}
