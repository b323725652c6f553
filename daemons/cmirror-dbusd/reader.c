/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/reader.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <linux/capability.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/process.h"
#include "daemons/cmirror-dbusd/command.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/privs.h"
#include "lib/report/overview/overview.h"
#include "lib/report/snapshots.h"

#define READER_FD	3

struct reader {
	struct report_ask ask;
	struct report last;	/* the last that came about; zero before */
	uint64_t report_ms, other_ms;	/* the next of each is not begun before */
};

static void put(const void *data, size_t len_bytes)
{
	const char *at = data;
	ssize_t done;

	while (len_bytes) {
		done = send(READER_FD, at, len_bytes, MSG_NOSIGNAL);
		if (done < 0 && errno == EINTR)
			continue;
		if (done < 0)
			_exit(READER_END_ALONE);
		at += done;
		len_bytes -= (size_t)done;
	}
}

static void put_head(struct answer *answer, size_t body_bytes)
{
	answer->made_ms = cm_clock_ms();
	answer->body_bytes = body_bytes;
	put(answer, sizeof(*answer));
}

static void pace(uint64_t *next_ms, unsigned int every_ms)
{
	struct pollfd hangup = { .fd = READER_FD };
	uint64_t now_ms;

	while ((now_ms = cm_clock_ms()) < *next_ms)
		if (poll(&hangup, 1, (int)(*next_ms - now_ms)) > 0)
			_exit(READER_END_ALONE);
	*next_ms = now_ms + every_ms;
}

static void do_report(struct reader *reader, struct answer *answer)
{
	size_t mirror_bytes, event_bytes, alarm_bytes, snapshot_bytes;
	struct report report;

	answer->result = report_get(&reader->ask, &report, &answer->err);
	if (answer->result) {
		put_head(answer, 0);
		return;
	}
	if (reader->ask.last)
		report_free(&reader->last);
	reader->last = report;
	reader->ask.last = &reader->last;

	mirror_bytes = report.mirror_count * sizeof(*report.mirror);
	event_bytes = report.event_count * sizeof(*report.event);
	alarm_bytes = report.alarm_count * sizeof(*report.alarm);
	snapshot_bytes = report.snapshot_count * sizeof(*report.snapshot);
	report.mirror = NULL;	/* where root's memory lies is not for the other end */
	report.event = NULL;
	report.alarm = NULL;
	report.snapshot = NULL;
	put_head(answer, sizeof(report) + mirror_bytes + event_bytes + alarm_bytes +
			 snapshot_bytes);
	put(&report, sizeof(report));
	put(reader->last.mirror, mirror_bytes);
	put(reader->last.event, event_bytes);
	put(reader->last.alarm, alarm_bytes);
	put(reader->last.snapshot, snapshot_bytes);
}

/* clvmd's socket is beside that of cmirrord. */
static void do_cluster(const struct reader *reader, struct answer *answer)
{
	json_auto_t *view = NULL;
	char path[PATH_MAX], *text;

	(void)snprintf(path, sizeof(path), "%s%s", dirname(strdupa(reader->ask.socket)),
		       strrchr(CLVMD_SOCKET, '/'));
	answer->result = overview_get(path, 0, &view, &answer->err);
	text = view ? json_dumps(view, DOC_DUMP_FLAGS) : NULL;
	put_head(answer, text ? strlen(text) + 1 : 0);
	put(text, answer->body_bytes);
	free(text);
}

static void dump_line(void *file, const char *key, const char *value)
{
	if (ftell(file) <= (long)ORDER_DUMP_MAX_BYTES)
		(void)fprintf(file, "%s%s%s\n", key, *key ? "=" : "", value);
}

/* @text is to be freed, also after an error. */
static int dump_get(const struct report_ask *ask, const char *uuid, char **text, size_t *len_bytes,
		    struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX] = "dump";
	int r = ctl_req_add(request, sizeof(request), "uuid", uuid);
	FILE *file = r ? NULL : open_memstream(text, len_bytes);

	cm_err_set(err, "no memory for the dump");
	if (!file)
		return -ENOMEM;
	r = ctl_client_call(ask->socket, request, ask->timeout_s, dump_line, file, err);
	if (ferror(file) && !r)
		r = -ENOMEM;
	if (fclose(file) && !r)
		r = -ENOMEM;
	if (r || *len_bytes <= ORDER_DUMP_MAX_BYTES)
		return r;
	cm_err_set(err, "the dump is too large for the bus: use cmirrorctl dump");
	return -EFBIG;
}

static void do_other(const struct reader *reader, const struct order *order, struct answer *answer)
{
	const struct report_ask *ask = &reader->ask;
	struct cm_errmsg *err = &answer->err;
	size_t len_bytes = 0;
	char *text = NULL;

	if (!ask->last || !report_mirror_find(ask->last, order->uuid)) {
		answer->result = -ENOENT;
		cm_err_set(err, "the mirror is not active on this node");
	} else if (order->kind == ORDER_DUMP) {
		answer->result = dump_get(ask, order->uuid, &text, &len_bytes, err);
	} else if (order->kind == ORDER_LIMIT) {
		answer->result = report_limit(ask, order->uuid, order->bytes_s, err);
	} else {
		answer->result = report_pause(ask, order->uuid, order->kind == ORDER_PAUSE, err);
	}
	put_head(answer, text && !answer->result ? len_bytes + 1 : 0);
	put(text, answer->body_bytes);
	free(text);
}

static bool is_for_reader(const struct order *order)
{
	return order->kind <= ORDER_DUMP && memchr(order->uuid, '\0', sizeof(order->uuid)) &&
	       order_is_rate(order->bytes_s);
}

static void order_take(struct order *order, bool (*is_valid)(const struct order *order))
{
	char *at = (char *)order, *end = at + sizeof(*order);
	ssize_t got;

	while (at < end) {
		got = recv(READER_FD, at, (size_t)(end - at), 0);
		if (got < 0 && errno == EINTR)
			continue;
		if (got <= 0)
			_exit(READER_END_ALONE);
		at += got;
	}
	if (!is_valid(order))
		_exit(READER_END_NONSENSE);
}

static _Noreturn void serve(const char *socket)
{
	struct reader reader = { .ask = { .socket = socket, .timeout_s = ORDER_TIMEOUT_S } };
	struct answer answer;
	struct order order;

	for (;;) {
		order_take(&order, is_for_reader);
		memset(&answer, 0, sizeof(answer));
		if (order.kind == ORDER_REPORT) {
			pace(&reader.report_ms, ORDER_REPORT_EVERY_MS);
			do_report(&reader, &answer);
		} else if (order.kind == ORDER_CLUSTER) {
			pace(&reader.report_ms, ORDER_REPORT_EVERY_MS);
			do_cluster(&reader, &answer);
		} else {
			pace(&reader.other_ms, ORDER_OTHER_EVERY_MS);
			do_other(&reader, &order, &answer);
		}
	}
}

static _Noreturn void serve_commands(void)
{
	static const int none[] = { -1 };
	uint64_t next_ms = 0;
	struct answer answer;
	struct order order;

	if (command_uses_systemd() && privs_keep(none, NULL))
		_exit(READER_END_START);
	(void)prctl(PR_SET_NAME, "cmirror-runner");
	for (;;) {
		char *output = NULL;

		order_take(&order, command_is_valid);
		pace(&next_ms, ORDER_OTHER_EVERY_MS);
		memset(&answer, 0, sizeof(answer));
		answer.result = command_run(&order, &output, &answer.err);
		put_head(&answer, output ? strlen(output) + 1 : 0);
		put(output, answer.body_bytes);
		free(output);
	}
}

/* The runner has no @socket. */
static _Noreturn void child(const char *socket)
{
	/* Even to look, device-mapper wants it. cmirrord's socket only wants the user id. */
	static const int kept[] = { CAP_SYS_ADMIN, -1 };

	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
		_exit(READER_END_START);
	if (!socket)
		serve_commands();
	if (privs_keep(kept, NULL))
		_exit(READER_END_START);
	(void)prctl(PR_SET_NAME, "cmirror-reader");
	serve(socket);
}

int reader_start(const char *socket, bool keeps_stderr, pid_t *pid, int *fd, struct cm_errmsg *err)
{
	int pair[2], r = 0;
	pid_t forked;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair)) {
		r = -errno;
		goto out;
	}
	forked = process_fork((struct process){ PROCESS_FDS(
		PROCESS_NULL, PROCESS_NULL, keeps_stderr ? STDERR_FILENO : PROCESS_NULL,
		pair[1]) });
	if (!forked)
		child(socket);
	if (forked < 0) {
		r = -errno;
		(void)close(pair[0]);
	} else {
		*pid = forked;
		*fd = pair[0];
	}
	(void)close(pair[1]);
out:
	if (r)
		cm_err_set(err, "cannot start the reader: %s", cm_strerror(r));
	return r;
}

int runner_start(bool keeps_stderr, pid_t *pid, int *fd, struct cm_errmsg *err)
{
	return reader_start(NULL, keeps_stderr, pid, fd, err);
}
