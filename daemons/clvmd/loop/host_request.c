/* SPDX-License-Identifier: GPL-2.0-only */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/lg.h"

#define TIMEOUT_MS 45000U

static void text_set(struct cvw_msg *msg, int code, const char *text)
{
	msg->code = code;
	(void)snprintf(msg->text, sizeof(msg->text), "%s", text);
	for (char *c = msg->text; *c; c++)
		if (iscntrl((unsigned char)*c))
			*c = ' ';
}

/* ---- on every node ---- */

static void on_line(void *ctx, char *line)
{
	struct request_job *job = ctx;
	const char *text = NULL;
	int code = 0;

	if (!strncmp(line, "log ", 4))
		lg_info("%s", line + 4);
	else if (child_line_is_done(line, &code, &text))
		text_set(&job->reply, code, text);
}

static void on_end(void *ctx)
{
	struct request_job *job = ctx;

	host_send(job->host, &job->reply);
}

/* A hung PV, or the scrubs of many nodes, must leave room for the other requests. */
static uint32_t first_slot(const char *verb)
{
	if (!strncmp(verb, "scrub-", 6))
		return REQUEST_JOBS_MAX * 3 / 4;
	return strcmp(verb, "visible-pvs") ? 0 : REQUEST_JOBS_MAX / 2;
}

static bool is_request(const char *verb)
{
	static const char *const known[] = {
		"confirm-off", "heal-yield", "leg-change", "metadata-seen", "redundancy",
		"scrub-digest", "scrub-load", "scrub-record", "snapshot-invalidate", "vg-forget",
		"pv-identity", "visible-pvs", "witness", "lv-witness", "checkpoint-seen",
		"copy-query", "late-writes", "lv-use", "lv-open", "vg-starting", "vg-fate",
		"scrub-suspects", "origin-trim",
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(known); i++)
		if (!strcmp(verb, known[i]))
			return true;
	return false;
}

static int job_start(struct host *h, const struct cvw_msg *msg)
{
	char verb[32] = "", words[256] = "words=", action[408] = "action=";
	const char *const args[] = { verb, words, action, NULL };

	(void)sscanf(msg->text, "%31s %240s %400s", verb, words + strlen(words),
		     action + strlen(action));
	if (!is_request(verb))
		return -EOPNOTSUPP;
	for (uint32_t i = first_slot(verb); i < REQUEST_JOBS_MAX; i++) {
		struct request_job *job = &h->requests.job[i];

		if (child_is_running(&job->child))
			continue;
		job->host = h;
		job->reply = (struct cvw_msg){ .type = CVW_REPLY, .op = msg->op };
		text_set(&job->reply, -EIO, "the worker died");
		return child_start(&job->child, h->loop, args, on_line, on_end, job);
	}
	return -EBUSY;
}

/* ---- on the node that asks ---- */

/* Replaces pending[@i] with the last entry. */
static void node_finish(struct host *h, struct request *request, uint32_t i, int code,
			const char *text)
{
	ctl_put(request->conn, "node", "%s", clu_node_name(h->clu, request->pending[i]));
	ctl_put(request->conn, "nodeid", "%u", request->pending[i]);
	ctl_put(request->conn, "code", "%d", code);
	ctl_put(request->conn, "text", "%s", text);
	request->pending[i] = request->pending[--request->pending_count];
	if (request->pending_count) {
		ctl_next_object(request->conn);
		return;
	}
	ctl_end(request->conn);
	request->conn = NULL;
}

/* By the clock, so that a restarted clvmd does not take old replies for its own. */
uint64_t request_id_next(struct host *h)
{
	if (++h->requests.last_number < loop_now_ms(h->loop))
		h->requests.last_number = loop_now_ms(h->loop);
	return (uint64_t)clu_nodeid(h->clu) << 32 | (uint32_t)h->requests.last_number;
}

static uint64_t timeout_ms(const char *text)
{
	if (text && (!strncmp(text, "vg-starting ", 12) || !strncmp(text, "vg-fate ", 8)))
		return VG_QUESTION_S * 1000ULL;
	if (!text || strncmp(text, "checkpoint-", 11) != 0)
		return TIMEOUT_MS;
	return (strstr(text, " 0:0") ? CHECKPOINT_ASK_S : CHECKPOINT_TELL_S) * 1000ULL;
}

void request_start(struct host *h, struct ctl_conn *conn, const char *text)
{
	struct request *request = h->requests.made;
	struct cvw_msg msg = { .type = CVW_REQUEST };
	uint64_t now_ms = loop_now_ms(h->loop);

	while (request->conn && request < h->requests.made + REQUESTS_MAX - 1)
		request++;
	if (request->conn || !host_is_quorate(h)) {
		ctl_error(conn, -EAGAIN, "%s", request->conn ?
			  "another request is in progress on this node: try again" :
			  "this node has no quorum: start more nodes of the cluster");
		ctl_end(conn);
		return;
	}
	request->conn = conn;
	request->id = request_id_next(h);
	request->deadline_ms = now_ms + timeout_ms(text);
	request->pending_count = h->view.member_count;
	memcpy(request->pending, h->view.member, h->view.member_count * sizeof(*h->view.member));
	ctl_ok(conn);
	msg.op = request->id;
	text_set(&msg, 0, text ? text : "");
	host_send(h, &msg);
}

void request_message(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	if (msg->type == CVW_REQUEST) {
		struct cvw_msg refusal = { .type = CVW_REPLY, .op = msg->op };
		int r = job_start(h, msg);

		if (r) {
			text_set(&refusal, r, cm_strerror(r));
			host_send(h, &refusal);
		}
		return;
	}
	for (uint32_t slot = 0; slot < REQUESTS_MAX; slot++) {
		struct request *request = &h->requests.made[slot];

		for (uint32_t i = 0; msg->op == request->id && i < request->pending_count; i++)
			if (request->pending[i] == from)
				node_finish(h, request, i, msg->code, msg->text);
	}
}

static void request_expire(struct host *h, struct request *request, uint64_t now_ms)
{
	for (uint32_t i = request->pending_count; i-- > 0;) {
		if (!host_in_view(h, request->pending[i]))
			node_finish(h, request, i, -EHOSTDOWN, "clvmd has left the membership");
		else if (host_peer_is_older(h, request->pending[i], CVW_PROTO_REQUEST))
			node_finish(h, request, i, CM_E_CLU_VERSION, "it runs an older release");
		else if (now_ms >= request->deadline_ms)
			node_finish(h, request, i, -ETIMEDOUT, "clvmd has not replied in time");
	}
}

void request_tick(struct host *h, uint64_t now_ms)
{
	for (uint32_t slot = 0; slot < REQUESTS_MAX; slot++)
		request_expire(h, &h->requests.made[slot], now_ms);
}
