/* SPDX-License-Identifier: GPL-2.0-only */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/command_queue.h"
#include "lib/daemon/lg.h"

#define USUAL_S		45U
#define SENT_MAX	COMMAND_QUEUE_RUNNING	/* of one verb, by this node */
#define RESENDS_MAX	20U	/* one in each tick */
#define HUNG_MAX	8U	/* workers of one verb; then it is refused */

/* A request takes the first row that matches it. The comments give its words and its worker. */
static const struct request_kind {
	const char *verb;
	const char *second_word;	/* NULL matches any */
	uint32_t limit_s;
} kinds[] = {
	{ "checkpoint-seen", "0:0", CHECKPOINT_ASK_S },	/* VG_UUID 0:0: checkpoint_peers.c */
	{ "checkpoint-seen", NULL, CHECKPOINT_TELL_S },	/* VG_UUID CHECKPOINT: the same */
	{ "confirm-off", NULL, USUAL_S },		/* NODEID: work_confirm.c */
	{ "copy-query", NULL, USUAL_S },		/* DM_UUID ACTION: work_leg_change.c */
	{ "heal-yield", NULL, USUAL_S },		/* VG [DM_UUID]: heal_pause.c */
	{ "late-writes", NULL, USUAL_S },		/* VG PV_UUID: late_writes.c */
	{ "leg-change", NULL, USUAL_S },		/* DM_UUID ACTION: work_leg_change.c */
	{ "lv-open", NULL, USUAL_S },			/* DM_UUID: snapshot_kind.c */
	{ "lv-use", NULL, USUAL_S },			/* DM_UUID: work_command.c */
	{ "lv-witness", NULL, USUAL_S },		/* LV VERSION: lv_witness.c */
	{ "metadata-seen", NULL, USUAL_S },		/* VG VERSION: metadata_peers.c */
	{ "origin-trim", NULL, USUAL_S },	/* DM_UUID SNAPSHOT_DM_UUID: snapshot_trim.c */
	{ "pool-support", NULL, USUAL_S },		/* work_pool.c */
	{ "pv-identity", NULL, USUAL_S },		/* VG QUESTIONS: lun_peers.c */
	{ "redundancy", NULL, USUAL_S },		/* work_redundancy.c */
	{ "scrub-digest", NULL, USUAL_S },		/* VG: replicas.c */
	{ "scrub-load", NULL, USUAL_S },		/* pace.c */
	{ "scrub-record", NULL, USUAL_S },		/* DM_UUID RECORD: replicas.c */
	{ "scrub-suspects", NULL, USUAL_S },	/* VG/DM_UUID tag|review: suspect_snapshots.c */
	{ "snapshot-invalidate", NULL, USUAL_S },	/* VG/DM_UUID: work_snapshot_mark.c */
	{ "vg-fate", NULL, VG_QUESTION_S },		/* VG_UUID: shared_vgs.c */
	{ "vg-forget", NULL, USUAL_S },			/* VG removed|missing: shared_vgs.c */
	{ "vg-starting", NULL, VG_QUESTION_S },		/* VG: shared_vgs.c */
	{ "visible-pvs", NULL, USUAL_S },		/* VG [VG_UUID]: metadata_peers.c */
	{ "witness", NULL, USUAL_S },			/* LOG_UUID: work_witness.c */
};

/* Returns NULL if this release does not know the request. */
static const struct request_kind *kind_of(const char *text)
{
	char verb[REQUEST_VERB_BYTES] = "", second_word[32] = "";

	(void)sscanf(text, "%31s %*s %31s", verb, second_word);
	for (const struct request_kind *kind = kinds; kind < kinds + CM_ARRAY_COUNT(kinds); kind++)
		if (!strcmp(verb, kind->verb) &&
		    (!kind->second_word || !strcmp(second_word, kind->second_word)))
			return kind;
	return NULL;
}

uint64_t request_limit_ms(const char *text)
{
	const struct request_kind *kind = kind_of(text);

	return (kind ? kind->limit_s : USUAL_S) * 1000ULL;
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
		host_text_set(&job->reply, code, text);
}

static void on_end(void *ctx)
{
	struct request_job *job = ctx;

	host_send(job->host, &job->reply);
}

static bool job_is_free(const void *job)
{
	return !child_is_running(&((const struct request_job *)job)->child);
}

static uint32_t hung_count(const struct host *h, const char *verb)
{
	uint32_t count = 0;

	pool_for_each(struct request_job, job, &h->requests.jobs)
		count += !job_is_free(job) && !strcmp(job->verb, verb) &&
			 job->late_ms <= loop_now_ms(h->loop);
	return count;
}

static int job_start(struct host *h, const struct cvw_msg *msg)
{
	char verb[REQUEST_VERB_BYTES] = "", words[256] = "words=", action[408] = "action=";
	const char *const args[] = { verb, words, action, NULL };
	struct request_job *job;

	(void)sscanf(msg->text, "%31s %240s %400s", verb, words + strlen(words),
		     action + strlen(action));
	if (!kind_of(msg->text))
		return -EOPNOTSUPP;
	if (hung_count(h, verb) >= HUNG_MAX)
		return -EBUSY;
	job = pool_take(&h->requests.jobs, sizeof(*job), job_is_free);
	if (!job)
		return -ENOMEM;
	job->host = h;
	memcpy(job->verb, verb, sizeof(verb));
	job->late_ms = loop_now_ms(h->loop) + request_limit_ms(msg->text);
	job->reply = (struct cvw_msg){ .type = CVW_REPLY, .op = msg->op };
	host_text_set(&job->reply, -EIO, "the worker died");
	return child_start(&job->child, h->loop, args, on_line, on_end, job);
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

static bool request_is_free(const void *request)
{
	return !((const struct request *)request)->conn;
}

/* A silent node keeps a request open. Once its client has gone, it must not delay the others. */
static bool has_turn(const struct host *h, const struct request *request)
{
	uint32_t ahead = 0;

	pool_for_each(struct request, other, &h->requests.made)
		ahead += other->conn && other->serial < request->serial &&
			 !ctl_is_closed(other->conn) && !strcmp(other->verb, request->verb);
	return ahead < SENT_MAX;
}

static void request_send(struct host *h, struct request *request)
{
	request->deadline_ms = loop_now_ms(h->loop) + request_limit_ms(request->msg.text);
	request->pending_count = h->view.member_count;
	memcpy(request->pending, h->view.member, h->view.member_count * sizeof(*h->view.member));
	ctl_ok(request->conn);
	host_send(h, &request->msg);
}

static void queue_advance(struct host *h)
{
	pool_for_each(struct request, request, &h->requests.made) {
		if (!request->conn || request->deadline_ms)
			continue;
		if (!host_is_quorate(h)) {
			ctl_reply(request->conn, -EAGAIN,
				  "this node has no quorum: start more nodes of the cluster");
			request->conn = NULL;
		} else if (has_turn(h, request)) {
			request_send(h, request);
		}
	}
}

void request_start(struct host *h, struct ctl_conn *conn, const char *text)
{
	struct request *request = pool_take(&h->requests.made, sizeof(*request), request_is_free);

	if (!request) {
		ctl_reply(conn, -ENOMEM, "no memory");
		return;
	}
	*request = (struct request){
		.conn = conn, .msg = { .type = CVW_REQUEST, .op = request_id_next(h) },
	};
	request->serial = h->requests.last_number;
	host_text_set(&request->msg, 0, text ? text : "");
	(void)sscanf(request->msg.text, "%31s", request->verb);
	queue_advance(h);
}

/* Release 0.4.0 has 16 workers for all verbs, and refuses further requests in these words. */
static bool will_resend(struct request *request, const struct cvw_msg *reply)
{
	if (reply->code != -EBUSY || strcmp(reply->text, cm_strerror(-EBUSY)) != 0 ||
	    request->resend_count == RESENDS_MAX)
		return false;
	request->busy_count++;
	return true;
}

void request_message(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	if (msg->type == CVW_REQUEST) {
		struct cvw_msg refusal = { .type = CVW_REPLY, .op = msg->op };
		int r = job_start(h, msg);

		if (r) {
			host_text_set(&refusal, r, r == -EBUSY ? "earlier requests still hang" :
								 cm_strerror(r));
			host_send(h, &refusal);
		}
		return;
	}
	if (host_peer_is_refused(h, from))	/* request_expire() answers for it */
		return;
	pool_for_each(struct request, request, &h->requests.made)
		for (uint32_t i = 0; msg->op == request->msg.op && i < request->pending_count; i++)
			if (request->pending[i] == from && !will_resend(request, msg))
				node_finish(h, request, i, msg->code, msg->text);
	queue_advance(h);
}

static void request_expire(struct host *h, struct request *request, uint64_t now_ms)
{
	for (uint32_t i = request->pending_count; i-- > 0;) {
		if (!clu_view_has(&h->view, request->pending[i]))
			node_finish(h, request, i, -EHOSTDOWN, "clvmd has left the membership");
		else if (host_peer_is_refused(h, request->pending[i]))
			node_finish(h, request, i, CM_E_CLU_VERSION, h->refused);
		else if (now_ms >= request->deadline_ms)
			node_finish(h, request, i, -ETIMEDOUT, "clvmd has not replied in time");
	}
	/* Only when the others have replied, so that no node runs it twice at a time. */
	if (request->pending_count && request->busy_count >= request->pending_count) {
		request->busy_count = 0;
		request->resend_count++;
		host_send(h, &request->msg);
	}
}

void request_tick(struct host *h, uint64_t now_ms)
{
	pool_for_each(struct request, request, &h->requests.made)
		request_expire(h, request, now_ms);
	queue_advance(h);
}
