/* SPDX-License-Identifier: GPL-2.0-only */
/* host_snapshot_mark.c - runs csnapd's request "snapshot-mark" in a worker. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

#define HUNG_MAX 16U	/* csnapd repeats a request that is refused */

struct job {
	struct child child;
	struct ctl_conn *conn;	/* NULL once it is answered */
};

static struct pool jobs;

static void answer(struct ctl_conn **conn, int code, const char *text)
{
	if (!*conn)
		return;
	if (code) {
		ctl_error(*conn, code, "%s", text);
	} else {
		ctl_ok(*conn);
		ctl_put(*conn, "marked", "%s", text);
	}
	ctl_end(*conn);
	*conn = NULL;
}

static void on_line(void *ctx, char *line)
{
	struct job *job = ctx;
	const char *text = NULL;
	int code = 0;

	if (!strncmp(line, "log ", 4))
		lg_warn("%s", line + 4);
	else if (child_line_is_done(line, &code, &text))
		answer(&job->conn, code, text);
}

static void on_end(void *ctx)
{
	struct job *job = ctx;

	answer(&job->conn, -EIO, "the worker died");
}

static bool job_is_free(const void *job)
{
	return !child_is_running(&((const struct job *)job)->child);
}

/* The workers for which no client waits any more. */
static uint32_t hung_count(void)
{
	uint32_t count = 0;

	pool_for_each(struct job, job, &jobs)
		count += !job_is_free(job) && (!job->conn || ctl_is_closed(job->conn));
	return count;
}

void snapshot_mark_start(struct host *h, struct ctl_conn *conn, const struct ctl_req *req)
{
	const char *vg = ctl_req_get(req, "vg"), *store = ctl_req_get(req, "store");
	const char *set = ctl_req_get(req, "set");
	char words[CVW_TEXT_BYTES];
	const char *const args[] = {
		"snapshot-mark", words, set && !strcmp(set, "1") ? "sync=1" : "sync=0", NULL,
	};
	struct job *job = pool_take(&jobs, sizeof(*job), job_is_free);

	(void)snprintf(words, sizeof(words), "words=%s/%s", vg ? vg : "", store ? store : "");
	if (hung_count() >= HUNG_MAX)
		answer(&conn, -EBUSY, "earlier requests still hang: try again");
	else if (!job || child_start(&job->child, h->loop, args, on_line, on_end, job))
		answer(&conn, -EBUSY, "cannot start a worker process: try again");
	else
		job->conn = conn;
}
