/* SPDX-License-Identifier: GPL-2.0-only */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>

#include "daemons/clvmd/loop/host_notice.h"
#include "lib/daemon/lg.h"

#define WAIT_MS		2300U
#define WORKER_WAIT_MS	1400U	/* for all that it asks; it then needs time to report */
#define WORKER_NICE	(-10)	/* before applications and LVM, and behind the I/O path */
#define REPORT_MAX_BYTES (448U << 10)	/* those of 32 nodes fit in CTL_REPLY_MAX */
#define SEND_ROOM_BYTES	(2U << 20)	/* reports must not crowd out operations */
#define LINE_BYTES	4000U

/* A report that lacks a piece fails its checksum. */
static void text_append(struct survey_text *to, const char *piece)
{
	size_t bytes = strlen(piece);
	char *grown = to->bytes < REPORT_MAX_BYTES ? realloc(to->text, to->bytes + bytes + 1) :
						     NULL;

	if (!grown)
		return;
	memcpy(grown + to->bytes, piece, bytes + 1);
	*to = (struct survey_text){ grown, to->bytes + bytes };
}

static void text_clear(struct survey_text *text)
{
	free(text->text);
	*text = (struct survey_text){ NULL, 0 };
}

/* ---- on the node that asks ---- */

static bool is_older(const struct host *h, const struct survey_node *node)
{
	return host_peer_is_older(h, node->nodeid, CVW_PROTO_SURVEY);
}

static void node_put(const struct host *h, struct ctl_conn *conn, const struct survey_node *node)
{
	ctl_put(conn, "node", "%u", node->nodeid);
	ctl_put(conn, "name", "%s", clu_node_name(h->clu, node->nodeid));
	if (!node->is_complete)
		ctl_put(conn, "error", "%s", is_older(h, node) ? "older" : "silent");
	for (size_t at = 0; node->is_complete && at < node->report.bytes; at += LINE_BYTES)
		ctl_put(conn, "data", "%.*s", (int)LINE_BYTES, node->report.text + at);
}

static void client_answer(const struct host *h, struct ctl_conn *conn)
{
	ctl_ok(conn);
	for (uint32_t i = 0; i < h->survey.node_count; i++) {
		if (i)
			ctl_next_object(conn);
		node_put(h, conn, &h->survey.node[i]);
	}
	ctl_end(conn);
}

/* Answers the clients that are due by @due_ms. The survey ends with the last one. */
static void clients_answer(void *ctx, uint64_t due_ms)
{
	struct host *h = ctx;
	struct survey *survey = &h->survey;
	uint64_t next_ms = survey->end_ms;

	for (uint32_t i = survey->client_count; i--;) {
		if (survey->client[i].end_ms > due_ms) {
			next_ms = MIN(next_ms, survey->client[i].end_ms);
			continue;
		}
		client_answer(h, survey->client[i].conn);
		survey->client[i] = survey->client[--survey->client_count];
	}
	if (survey->client_count) {
		survey->deadline.fn = clients_answer;
		survey->deadline.ctx = h;
		loop_timer_set(h->loop, &survey->deadline, next_ms);
		return;
	}
	while (survey->node_count)
		text_clear(&survey->node[--survey->node_count].report);
}

static void piece_take(struct host *h, uint32_t from, uint64_t offset, const char *piece)
{
	struct survey *survey = &h->survey;
	bool is_pending = false;

	for (uint32_t i = 0; i < survey->node_count; i++) {
		struct survey_node *node = &survey->node[i];

		/* The offset skips the rest of a report that had begun before the request. */
		if (node->nodeid == from && !node->is_complete && offset == node->report.bytes) {
			text_append(&node->report, piece);
			node->is_complete = !*piece;
		}
		is_pending |= !node->is_complete && !is_older(h, node);
	}
	if (!is_pending)
		clients_answer(h, survey->end_ms);
}

/* ---- on every node ---- */

static void on_line(void *ctx, char *line)
{
	struct host *h = ctx;

	if (!strncmp(line, WORK_LINE_REPORT, strlen(WORK_LINE_REPORT)))
		text_append(&h->survey.own, line + strlen(WORK_LINE_REPORT));
}

/* All pieces are queued at once, so a request that finds the worker running precedes them all. */
static void on_end(void *ctx)
{
	struct host *h = ctx;
	struct survey_text *own = &h->survey.own;
	bool is_recent = loop_now_ms(h->loop) < h->survey.started_ms + 2ULL * WAIT_MS;

	if (is_recent && h->survey.is_wanted && clu_send_room(h->clu) > SEND_ROOM_BYTES) {
		for (size_t at = 0; at < own->bytes; at += NOTICE_TEXT_BYTES)
			notice_send(h, "report", at, own->text + at);
		notice_send(h, "report", own->bytes, "");
	}
	if (is_recent) {
		piece_take(h, clu_nodeid(h->clu), 0, own->text ?: "");
		piece_take(h, clu_nodeid(h->clu), own->bytes, "");
	}
	h->survey.is_wanted = false;
	text_clear(own);
}

static void worker_start(struct host *h)
{
	struct survey *survey = &h->survey;
	char words[128];
	const char *const args[] = { "survey", words, NULL };
	int r;

	if (child_is_running(&survey->worker))
		return;
	survey->started_ms = loop_now_ms(h->loop);
	(void)snprintf(words, sizeof(words), "words=%" PRIu64 " %s",
		       survey->started_ms + WORKER_WAIT_MS, h->provider);
	r = child_start(&survey->worker, h->loop, args, on_line, on_end, h);
	if (r)
		lg_warn("cannot report for the cluster view: %s", cm_strerror(r));
	else
		(void)setpriority(PRIO_PROCESS, (id_t)survey->worker.pid, WORKER_NICE);
}

bool survey_receive(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	bool is_own = from == clu_nodeid(h->clu);
	const char *piece;
	uint64_t offset;

	if (notice_is(msg, "report", &offset, &piece)) {
		if (!is_own && !h->survey.is_in_flight)
			piece_take(h, from, offset, piece);
		return true;
	}
	if (!notice_is(msg, "survey", &offset, &piece))
		return false;
	if (is_own) {
		h->survey.is_in_flight = false;
	} else {
		h->survey.is_wanted = true;
		worker_start(h);
	}
	return true;
}

/* The request may have waited in the socket, so the client states its deadline. */
static void client_add(struct host *h, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct survey *survey = &h->survey;
	struct cm_errmsg ignored;
	uint64_t end_ms;

	if (!survey->node_count)
		survey->end_ms = loop_now_ms(h->loop) + WAIT_MS;
	if (ctl_req_get_u64(req, "end_ms", survey->end_ms, &end_ms, &ignored) || !end_ms)
		end_ms = survey->end_ms;
	survey->client[survey->client_count++] = (struct survey_client){ conn, end_ms };
	clients_answer(h, 0);	/* only sets the timer */
}

void survey_start(struct host *h, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct survey *survey = &h->survey;
	uint32_t self = clu_nodeid(h->clu);

	if (survey->client_count == SURVEY_CLIENTS_MAX) {
		ctl_error(conn, -EBUSY, "too many clients wait for the cluster view");
		ctl_end(conn);
		return;
	}
	client_add(h, conn, req);
	if (survey->node_count)
		return;
	survey->node[survey->node_count++] = (struct survey_node){ .nodeid = self };
	for (uint32_t i = 0; i < h->view.member_count; i++)
		if (h->view.member[i] != self)
			survey->node[survey->node_count++] =
				(struct survey_node){ .nodeid = h->view.member[i] };
	survey->is_in_flight = true;
	if (clu_send_room(h->clu) > SEND_ROOM_BYTES)
		notice_send(h, "survey", 0, "");
	/* At once: while a node fails, corosync delivers nothing for seconds. */
	worker_start(h);
}
