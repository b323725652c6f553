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

#define WAIT_MS		2300U	/* unless the client asks for more */
#define WAIT_MAX_MS	60000U
#define WORKER_WAIT_MS	1400U	/* for all that it asks; it then needs time to report */
#define WORKER_MAX_MS	10000U
#define REPEAT_MS	(REPORT_FRESH_MS - 600U)
#define WORKER_NICE	(-10)	/* before applications and LVM, and behind the I/O path */
#define SEND_ROOM_BYTES	(2U << 20)	/* reports must not crowd out operations */
#define LINE_BYTES	4000U

static bool has_send_room(const struct host *h)
{
	return clu_send_room(h->clu) > SEND_ROOM_BYTES;
}

/* ---- on the node that asks ---- */

/* Its entry, or a new one. Those of nodes that have left are freed, so each member finds one. */
static struct peer_report *peer_get(struct host *h, uint32_t nodeid)
{
	struct peer_report *all = h->survey.peer, *unused = all;

	for (struct peer_report *peer = all; peer < all + CLU_NODES_MAX; peer++) {
		if (peer->nodeid == nodeid)
			return peer;
		if (!peer->nodeid)
			unused = peer;
	}
	peer_report_free(unused);
	unused->nodeid = nodeid;
	return unused;
}

static enum peer_answer answer_of(struct host *h, const struct survey_client *client,
				  uint32_t nodeid)
{
	return peer_report_answer(peer_get(h, nodeid), client->round_ms, loop_now_ms(h->loop));
}

static void node_put(struct host *h, const struct survey_client *client, uint32_t nodeid)
{
	const struct report_copy *report = &peer_get(h, nodeid)->newest;
	enum peer_answer answer = answer_of(h, client, nodeid);
	struct ctl_conn *conn = client->conn;

	ctl_put(conn, "node", "%u", nodeid);
	ctl_put(conn, "name", "%s", clu_node_name(h->clu, nodeid));
	if (host_peer_is_refused(h, nodeid)) {
		ctl_put(conn, "error", "refused");
		return;
	}
	if (answer != PEER_FRESH)
		ctl_put(conn, "error", "%s", answer == PEER_SILENT ? "silent" : "slow");
	if (answer != PEER_FRESH && answer != PEER_RECENT)
		return;
	ctl_put(conn, "age_ms", "%" PRIu64, loop_now_ms(h->loop) - report->begun_ms);
	for (size_t at = 0; at < report->packed.bytes; at += LINE_BYTES)
		ctl_put(conn, "data", "%.*s", (int)LINE_BYTES, report->packed.text + at);
}

static void client_answer(struct host *h, const struct survey_client *client)
{
	uint32_t self = clu_nodeid(h->clu);

	ctl_ok(client->conn);
	node_put(h, client, self);
	for (uint32_t i = 0; i < h->view.member_count; i++) {
		if (h->view.member[i] == self)
			continue;
		ctl_next_object(client->conn);
		node_put(h, client, h->view.member[i]);
	}
	ctl_end(client->conn);
}

static bool client_waits(struct host *h, const struct survey_client *client)
{
	bool waits = answer_of(h, client, clu_nodeid(h->clu)) != PEER_FRESH;

	for (uint32_t i = 0; i < h->view.member_count; i++)
		waits |= answer_of(h, client, h->view.member[i]) != PEER_FRESH &&
			 !host_peer_is_refused(h, h->view.member[i]);
	return waits;
}

/* Returns when the next one expires. */
static uint64_t reports_expire(struct survey *survey, uint64_t now_ms)
{
	uint64_t next_ms = LOOP_NEVER;

	for (struct peer_report *peer = survey->peer; peer < survey->peer + CLU_NODES_MAX; peer++) {
		uint64_t end_ms = peer->newest.arrived_ms + REPORT_RECENT_MS;

		if (peer->newest.round_ms && end_ms > now_ms) {
			next_ms = MIN(next_ms, end_ms);
			continue;
		}
		survey_text_clear(&peer->newest.packed);
		peer->newest.round_ms = 0;
	}
	return next_ms;
}

/* Answers the clients that have all reports, or are due. */
static void clients_answer(void *ctx, uint64_t now_ms)
{
	struct host *h = ctx;
	struct survey *survey = &h->survey;
	uint64_t next_ms = LOOP_NEVER;

	for (uint32_t i = survey->client_count; i--;) {
		struct survey_client *client = &survey->client[i];

		if (client->end_ms > now_ms && client_waits(h, client)) {
			next_ms = MIN(next_ms, client->end_ms);
			continue;
		}
		client_answer(h, client);
		*client = survey->client[--survey->client_count];
	}
	survey->timer.fn = clients_answer;
	survey->timer.ctx = h;
	loop_timer_set(h->loop, &survey->timer,
		       survey->client_count ? next_ms : reports_expire(survey, now_ms));
}

void survey_view(struct host *h)
{
	struct survey *survey = &h->survey;

	for (struct peer_report *peer = survey->peer; peer < survey->peer + CLU_NODES_MAX; peer++)
		if (!clu_view_has(&h->view, peer->nodeid))
			peer_report_free(peer);
	survey_outdate(h);
	clients_answer(h, loop_now_ms(h->loop));
}

/* ---- on every node ---- */

void survey_outdate(struct host *h)
{
	h->survey.news_ms = peer_get(h, clu_nodeid(h->clu))->news_ms = loop_now_ms(h->loop);
}

static void on_line(void *ctx, char *line)
{
	struct host *h = ctx;

	if (!strncmp(line, WORK_LINE_REPORT, strlen(WORK_LINE_REPORT)))
		survey_text_append(&h->survey.own, line + strlen(WORK_LINE_REPORT));
}

/* All pieces are queued at once, so a request that finds the worker running precedes them all. */
static void report_send(struct host *h, uint64_t took_ms)
{
	const struct survey_text *own = &h->survey.own;

	notice_send(h, "report-took", took_ms, "");
	for (size_t at = 0; at < own->bytes; at += NOTICE_TEXT_BYTES)
		notice_send(h, "report", at, own->text + at);
	notice_send(h, "report", own->bytes, "");
}

static void worker_start(struct host *h);

static void on_end(void *ctx)
{
	struct host *h = ctx;
	struct survey *survey = &h->survey;
	struct peer_report *self = peer_get(h, clu_nodeid(h->clu));
	uint64_t now_ms = loop_now_ms(h->loop), took_ms = now_ms - survey->started_ms;
	bool repeats = survey->asked_ms > survey->started_ms + REPEAT_MS;

	if (survey->is_wanted && took_ms < WAIT_MAX_MS && has_send_room(h))
		report_send(h, took_ms);
	self->took_ms = took_ms;
	peer_report_piece(self, 0, survey->own.text ?: "", survey->round_ms, now_ms);
	peer_report_piece(self, survey->own.bytes, "", survey->round_ms, now_ms);
	survey_text_clear(&survey->own);
	survey->is_wanted &= repeats;
	clients_answer(h, now_ms);
	if (repeats)
		worker_start(h);
}

static void worker_start(struct host *h)
{
	struct survey *survey = &h->survey;
	uint64_t wait_ms = MIN(MAX(survey->patience_ms / 2, WORKER_WAIT_MS), WORKER_MAX_MS);
	char words[128];
	const char *const args[] = { "survey", words, NULL };
	int r;

	if (child_is_running(&survey->worker))
		return;
	survey->started_ms = loop_now_ms(h->loop);
	(void)snprintf(words, sizeof(words), "words=%" PRIu64 " %s", survey->started_ms + wait_ms,
		       h->provider);
	r = child_start(&survey->worker, h->loop, args, on_line, on_end, h);
	if (r)
		lg_warn("cannot report for the cluster view: %s", cm_strerror(r));
	else
		(void)setpriority(PRIO_PROCESS, (id_t)survey->worker.pid, WORKER_NICE);
}

/* Returns whether a report is being made. */
static bool request_take(struct host *h, uint64_t patience_ms)
{
	h->survey.asked_ms = loop_now_ms(h->loop);
	h->survey.patience_ms = patience_ms;
	worker_start(h);
	return child_is_running(&h->survey.worker);
}

/* Returns false for any other message. This node takes its own report directly. */
static bool answer_receive(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	uint64_t now_ms = loop_now_ms(h->loop), round_ms = h->survey.delivered_round_ms, number;
	bool is_other = from != clu_nodeid(h->clu);
	const char *text;

	if (notice_is(msg, "reporting", &number, &text)) {
		if (is_other) {
			peer_get(h, from)->working_round_ms = round_ms;
			peer_get(h, from)->news_ms = now_ms - MIN(number, now_ms);
		}
	} else if (notice_is(msg, "report-took", &number, &text)) {
		peer_get(h, from)->took_ms = number;
	} else if (!notice_is(msg, "report", &number, &text) &&
		   !notice_is(msg, "late-report", &number, &text)) {	/* of 0.4.0 */
		return false;
	} else if (is_other) {
		peer_report_piece(peer_get(h, from), number, text, round_ms, now_ms);
		if (!*text)
			clients_answer(h, now_ms);
	}
	return true;
}

bool survey_receive(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	struct survey *survey = &h->survey;
	uint64_t patience_ms;
	const char *round;

	if (!notice_is(msg, "survey", &patience_ms, &round))
		return answer_receive(h, from, msg);
	if (from == clu_nodeid(h->clu)) {
		survey->delivered_round_ms = strtoull(round, NULL, 10);
		return true;
	}
	survey->is_wanted = true;
	if (request_take(h, patience_ms) && has_send_room(h))
		notice_send(h, "reporting", loop_now_ms(h->loop) - survey->news_ms, "");
	return true;
}

static void round_start(struct host *h, uint64_t patience_ms)
{
	struct survey *survey = &h->survey;
	char round[24];

	survey->round_ms = MAX(loop_now_ms(h->loop), survey->round_ms + 1);
	(void)snprintf(round, sizeof(round), "%" PRIu64, survey->round_ms);
	if (has_send_room(h))
		notice_send(h, "survey", patience_ms, round);
	/* At once: while a node fails, corosync delivers nothing for seconds. */
	if (request_take(h, patience_ms))
		peer_get(h, clu_nodeid(h->clu))->working_round_ms = survey->round_ms;
}

void survey_start(struct host *h, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct survey *survey = &h->survey;
	uint64_t now_ms = loop_now_ms(h->loop), end_ms, patience_ms;
	struct cm_errmsg ignored;

	/* The request may have waited in the socket, so the client states its deadline. */
	if (ctl_req_get_u64(req, "end_ms", UINT64_MAX, &end_ms, &ignored) || !end_ms)
		end_ms = now_ms + WAIT_MS;
	end_ms = MIN(end_ms, now_ms + WAIT_MAX_MS);
	patience_ms = end_ms - MIN(end_ms, now_ms);
	if (!survey->client_count || now_ms > survey->round_ms + WAIT_MS)
		round_start(h, patience_ms);
	survey->client[survey->client_count++] =
		(struct survey_client){ conn, survey->round_ms, end_ms };
	clients_answer(h, now_ms);
}
