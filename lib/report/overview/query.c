/* SPDX-License-Identifier: GPL-2.0-only */
/* query.c - gets the nodes' reports from clvmd. */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/daemon/ctl.h"
#include "lib/report/overview/overview.h"
#include "lib/report/overview/packing.h"
#include "lib/report/reply.h"

#define WAIT_MS	2700	/* a little longer than clvmd waits for the nodes */

static int survey_ask(const char *socket, struct reply *reply, struct cm_errmsg *err)
{
	int fd = ctl_client_send(socket, "survey", 2, err);

	if (fd < 0)
		return fd;
	if (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, WAIT_MS) > 0)
		return ctl_client_receive(socket, fd, reply_add, reply, err);
	(void)close(fd);
	return -ETIMEDOUT;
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

static json_t *answer_of(const struct object *node)
{
	json_t *answer = json_object();

	doc_set_number(answer, "id", object_number(node, "node"));
	doc_set_text(answer, "name", object_get(node, "name"));
	doc_set_text(answer, "error", object_get(node, "error"));
	doc_set(answer, "report", report_unpack(node));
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

int overview_get(const char *socket, json_t **view, struct cm_errmsg *err)
{
	json_auto_t *answers = json_array();
	struct reply reply = { .count = 0 };
	int r = survey_ask(socket, &reply, err);

	if (r || reply.is_short || !reply.count)
		doc_append(answers, failure_of(r));
	else
		for (size_t i = 0; i < reply.count; i++)
			doc_append(answers, answer_of(&reply.object[i]));
	reply_free(&reply);
	if (r == -EACCES)
		return r;
	*view = overview_merge(answers, (uint64_t)time(NULL));
	return 0;
}
