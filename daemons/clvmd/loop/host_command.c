/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/loop/host_command.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

#define PREFIX		"command "
#define REPORT_START	"report "
#define ABANDONED_MS	600000U		/* the client may only be stopped */
#define BACKLOG_BYTES	(4U << 20)	/* further output is dropped */

static bool is_printable(const char *text)
{
	while (isprint((unsigned char)*text))
		text++;
	return !*text;
}

/* ---- on the node that runs it ---- */

static void reply_send(struct host *h, uint64_t id, int code, const char *text)
{
	struct cvw_msg msg = { .type = CVW_REPLY, .op = id, .code = code };

	(void)snprintf(msg.text, sizeof(msg.text), "%s", is_printable(text) ? text : "");
	host_send(h, &msg);
}

static void on_line(void *ctx, char *line)
{
	struct command_job *job = ctx;

	if (!strncmp(line, "log ", 4))
		lg_info("for %s: %s", clu_node_name(job->host->clu, job->id >> 32), line + 4);
	else
		reply_send(job->host, job->id, 0, line);
}

static void on_end(void *ctx)
{
	struct command_job *job = ctx;

	reply_send(job->host, job->id, -ESRCH, "");
}

static bool job_is_free(const void *job)
{
	return !child_is_running(&((const struct command_job *)job)->child);
}

static int job_start(struct host *h, uint64_t id, const char *const *args)
{
	struct command_job *job = pool_take(&h->commands.jobs, sizeof(*job), job_is_free);

	if (!job)
		return -ENOMEM;
	job->host = h;
	job->id = id;
	return child_start(&job->child, h->loop, args, on_line, on_end, job);
}

static int order_take(struct host *h, uint64_t id, const char *line)
{
	bool is_report = !strncmp(line, REPORT_START, strlen(REPORT_START));
	bool is_start = is_report || !strcmp(line, "start");
	char words[32];
	const char *const args[] = { is_report ? "report" : "command", is_report ? words : NULL,
				     NULL };

	if (is_report)
		(void)snprintf(words, sizeof(words), "words=%.8s", line + strlen(REPORT_START));
	if (is_start)
		return job_start(h, id, args);
	pool_for_each(struct command_job, job, &h->commands.jobs) {
		if (job->id == id && child_is_running(&job->child) &&
		    strlen(line) < WORK_ORDER_BYTES - 1) {
			child_order(&job->child, line);
			return 0;
		}
	}
	return -ESRCH;
}

/* ---- on the client's node ---- */

static struct command_session *session_find(struct host *h, uint64_t id)
{
	pool_for_each(struct command_session, session, &h->commands.sessions)
		if (session->id == id)
			return session;
	return NULL;
}

static bool session_is_free(const void *session)
{
	return !((const struct command_session *)session)->id;
}

static void session_end(struct command_session *session)
{
	free(session->lines);
	*session = (struct command_session){ .id = 0 };
}

static void order_send(struct host *h, const struct command_session *session, const char *line)
{
	struct cvw_msg msg = { .type = CVW_REQUEST, .op = session->id };

	(void)snprintf(msg.text, sizeof(msg.text), PREFIX "%u %s", session->nodeid, line);
	host_send(h, &msg);
}

static void reply_keep(struct command_session *session, const struct cvw_msg *msg)
{
	size_t bytes = strlen(msg->text) + 1;
	char *lines;

	session->error = msg->code;
	session->has_ended = msg->code || !strncmp(msg->text, "done ", 5);
	if (session->lines_bytes > BACKLOG_BYTES && !session->has_ended)
		return;
	lines = realloc(session->lines, session->lines_bytes + bytes);
	if (!lines)
		return;
	memcpy(lines + session->lines_bytes, msg->text, bytes);
	session->lines = lines;
	session->lines_bytes += bytes;
}

/* A report changes nothing, and is needed most without quorum. */
static void session_begin(struct host *h, struct ctl_conn *conn, const struct ctl_req *req,
			  uint32_t nodeid)
{
	struct command_session *session =
		pool_take(&h->commands.sessions, sizeof(*session), session_is_free);
	struct cm_errmsg ignored;
	char start[32] = "start";
	uint64_t seconds;
	bool is_report = !ctl_req_get_u64(req, "report", UINT16_MAX, &seconds, &ignored);

	if (is_report)
		(void)snprintf(start, sizeof(start), REPORT_START "%" PRIu64, seconds);
	if (!session || (!is_report && !host_is_quorate(h))) {
		ctl_error(conn, -EAGAIN, "%s", session ? "this node has no quorum" : "no memory");
		return;
	}
	*session = (struct command_session){
		.id = request_id_next(h), .nodeid = nodeid, .polled_ms = loop_now_ms(h->loop),
	};
	ctl_ok(conn);
	ctl_put(conn, "id", "%" PRIu64, session->id);
	order_send(h, session, start);
}

static void session_poll(struct host *h, struct ctl_conn *conn, uint64_t id, const char *line)
{
	struct command_session *session = id ? session_find(h, id) : NULL;

	if (!session) {
		ctl_error(conn, -ESRCH, "clvmd on this node no longer knows the command");
		return;
	}
	if (session->error)
		ctl_error(conn, session->error, "%s", session->error == -ESRCH ?
			  "its worker has ended" : cm_strerror(session->error));
	else
		ctl_ok(conn);
	for (size_t at = 0; at < session->lines_bytes; at += strlen(session->lines + at) + 1)
		ctl_put(conn, "line", "%s", session->lines + at);
	session->lines_bytes = 0;
	session->polled_ms = loop_now_ms(h->loop);
	if (session->has_ended)
		session_end(session);
	else if (*line)
		order_send(h, session, line);
}

void command_control(struct host *h, struct ctl_conn *conn, const struct ctl_req *req)
{
	const char *line = ctl_req_get(req, "line") ?: "";
	struct cm_errmsg ignored;
	uint64_t number;

	if (!ctl_req_get_u64(req, "node", UINT32_MAX, &number, &ignored))
		session_begin(h, conn, req, (uint32_t)number);
	else if (!ctl_req_get_u64(req, "id", UINT64_MAX, &number, &ignored) && is_printable(line))
		session_poll(h, conn, number, line);
	else
		ctl_error(conn, -EINVAL, "command needs node=, or id= and a printable line=");
	ctl_end(conn);
}

/* ---- on both ---- */

bool command_message(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	struct command_session *session = session_find(h, msg->op);
	char *line;
	int r = 0;

	if (msg->type == CVW_REPLY) {
		if (session && session->nodeid == from && !session->has_ended)
			reply_keep(session, msg);
		return session;
	}
	if (strncmp(msg->text, PREFIX, strlen(PREFIX)) != 0)
		return false;
	if (strtoul(msg->text + strlen(PREFIX), &line, 10) == clu_nodeid(h->clu) && *line)
		r = order_take(h, msg->op, line + 1);
	if (r)
		reply_send(h, msg->op, r, "");
	return true;
}

void commands_expire(struct host *h)
{
	pool_for_each(struct command_job, job, &h->commands.jobs)
		if (child_is_running(&job->child) && !clu_view_has(&h->view, job->id >> 32))
			child_forget(&job->child);
	pool_for_each(struct command_session, session, &h->commands.sessions) {
		if (!session->id)
			continue;
		if (!session->has_ended && !clu_view_has(&h->view, session->nodeid))
			reply_keep(session, &(struct cvw_msg){ .code = -EHOSTDOWN });
		if (loop_now_ms(h->loop) - session->polled_ms > ABANDONED_MS) {
			order_send(h, session, "interrupt");
			session_end(session);
		}
	}
}
