/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/common/cmlvm_lock_relay.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/paths.h"
#include "lib/locking/lvmlockd.h"
#include "tools/common/cmlvm_lock_holder.h"
#include "tools/common/cmlvm_worker.h"

/* LVM has no special handling for EPERM, and so fails the command. */
#define REFUSAL "response=\"OK\"\nop_result=-1\nlock_type=\"dlm\"\nresult_flags=\"none\"" \
		LVMLOCKD_END
#define CHUNK_BYTES	4096U
#define VALUE_BYTES	160U

/* Neither side sends a second message before it has a reply. free() the result; NULL at the end. */
static char *message_read(int fd)
{
	char *message = NULL, *grown;
	size_t len = 0;

	while ((grown = realloc(message, len + CHUNK_BYTES + 1))) {
		ssize_t n = recv(fd, grown + len, CHUNK_BYTES, 0);

		message = grown;
		if (n <= 0)
			break;
		len += (size_t)n;
		message[len] = '\0';
		if (strstr(message, LVMLOCKD_END))
			return message;
	}
	free(message);
	return NULL;
}

static bool message_write(int fd, const char *message)
{
	return send(fd, message, strlen(message), MSG_NOSIGNAL) == (ssize_t)strlen(message);
}

/* Where the value of @key starts, after any quote; the end of @message if there is none. */
static char *value_find(char *message, const char *key)
{
	size_t len = strlen(key);

	for (; *message; message += strcspn(message, "\n")) {
		message += strspn(message, "\n\t ");
		if (!strncmp(message, key, len) && strspn(message + len, " ="))
			return message + len + strspn(message + len, " =\"");
	}
	return message;
}

static bool value_is(char *message, const char *key, const char *wanted)
{
	const char *value = value_find(message, key);

	return strcspn(value, "\"\n") == strlen(wanted) && !strncmp(value, wanted, strlen(wanted));
}

static void mode_set(char *request, const char mode[2])
{
	memcpy(value_find(request, "mode"), mode, 2);
}

static char *forward(const struct lock_relay *relay, const char *request)
{
	return message_write(relay->daemon_fd, request) ? message_read(relay->daemon_fd) : NULL;
}

static bool is_granted(char *reply)
{
	return reply && value_is(reply, "op_result", "0") && value_is(reply, "lock_type", "dlm");
}

static bool is_busy(char *reply)
{
	return reply && strtol(value_find(reply, "op_result"), NULL, 10) == -EAGAIN;
}

/* Only with a checkpoint can this node find a restored PV. */
static bool has_checkpoint(void)
{
	PATHS_AUTO found = paths_find(CHECKPOINT_FILE_PREFIX "*");

	return found.gl_pathc;
}

void lock_relay_mark_rollback(const char *vg, const char *check_arg)
{
	static char last_vg[VALUE_BYTES];

	if (!strcmp(last_vg, vg) || !has_checkpoint())
		return;
	(void)snprintf(last_vg, sizeof(last_vg), "%s", vg);
	worker_client_try("rollback", vg, check_arg);
}

static char *vg_lock(const struct lock_relay *relay, struct worker_client *commit, const char *vg,
		     char *request)
{
	bool is_upgraded = relay->commits_under_shared_lock && value_is(request, "mode", "sh");
	struct pollfd command = { .fd = relay->command_fd, .events = POLLRDHUP };
	struct cm_errmsg err = { .text = "another command holds its lock" };
	int r = -EBUSY;

	worker_client_end(commit);	/* while any earlier lock is still held */
	if (!is_upgraded && !value_is(request, "mode", "ex"))
		return forward(relay, request);
	for (int i = 0; r == -EBUSY && i < COMMIT_BUSY_TRIES; i++) {
		char *reply;

		if (i && poll(&command, 1, COMMIT_BUSY_MS) > 0)
			break;
		mode_set(request, "ex");
		reply = forward(relay, request);
		if (is_granted(reply) || (is_upgraded && !is_busy(reply)))
			r = commit_worker_start(commit, vg, relay->plan, relay->check_arg,
						relay->command_pid, &err);
		else if (!is_busy(reply) || !(i || is_upgraded))
			r = 0;	/* LVM reports that, or asks again */
		if (!r)
			return reply;
		free(reply);
		mode_set(request, "un");
		free(forward(relay, request));
	}
	(void)fprintf(stderr, "  Cannot change %s: %s.\n", vg, err.text);
	/* LVM carries on without a shared lock. It has not touched this VG yet. */
	if (is_upgraded && getppid() == relay->command_pid)
		(void)kill(relay->command_pid, SIGKILL);
	return strdup(REFUSAL);
}

/* This node sees a clone of a PV, and LVM may take it for the original. */
static bool lv_is_on_clone(const struct lock_relay *relay, const char *vg, char *request)
{
	const char *lv = value_find(request, "lv_name");
	int r, len = (int)strcspn(lv, "\"\n");
	struct cm_errmsg err;
	char *arg;

	if (asprintf(&arg, "words=%.*s\f%s", len, lv, relay->check_arg + strlen("words=")) < 0)
		return true;
	r = worker_client_run("lv-devices", vg, arg, &err);
	free(arg);
	if (r)
		(void)fprintf(stderr, "  Cannot use %s/%.*s: %s.\n", vg, len, lv, err.text);
	return r;
}

/* cmlvm would have run the command itself if it had seen a mirror in this VG. */
static bool is_unexamined(const struct lock_relay *relay, const char *vg, char *request)
{
	for (char **known = relay->known_vgs; known && *known; known++)
		if (!strcmp(*known, vg))
			return false;
	return relay->has_failed_lookup && lvmlockd_vg_has_lockspace(vg) &&
	       (value_is(request, "request", "lock_vg") ? value_is(request, "mode", "ex") :
		value_is(request, "request", "lock_lv") && !value_is(request, "mode", "un"));
}

static char *request_handle(const struct lock_relay *relay, struct worker_client *commit,
			    const char *vg, char *request)
{
	struct alarm alarm;

	if (relay->is_unchecked)
		return forward(relay, request);
	if (is_unexamined(relay, vg, request)) {
		(void)fprintf(stderr, "  Cannot change %s: the lookup of its LVs has failed. Check "
			      "the arguments with lvs, and retry.\n", vg);
		return strdup(REFUSAL);
	}
	if (relay->marks_rollback && value_is(request, "request", "lock_vg") &&
	    value_is(request, "mode", "ex"))
		lock_relay_mark_rollback(vg, relay->check_arg);
	if (value_is(request, "request", "lock_vg"))
		return vg_lock(relay, commit, vg, request);
	if (!value_is(request, "request", "lock_lv") || value_is(request, "mode", "un") ||
	    relay->is_plain)
		return forward(relay, request);
	if (alarm_find_in_vg(ALARM_DUPLICATE_PV, vg, &alarm) && lv_is_on_clone(relay, vg, request))
		return strdup(REFUSAL);
	if (!alarm_find_in_vg(ALARM_METADATA_FORKED, vg, &alarm))
		return forward(relay, request);
	(void)fprintf(stderr, "  Cannot use LVs of %s: %s: %s.\n", vg, alarm.text, alarm.remedy);
	return strdup(REFUSAL);
}

/* @locked_vg follows the command's VG lock. Returns false at the end of the connection. */
static bool request_relay(const struct lock_relay *relay, struct worker_client *commit,
			  char locked_vg[VALUE_BYTES])
{
	char *request = message_read(relay->command_fd), *reply, vg[VALUE_BYTES];
	const char *name;
	bool is_open;

	if (!request)
		return false;
	name = value_find(request, "vg_name");
	(void)snprintf(vg, sizeof(vg), "%.*s", (int)strcspn(name, "\"\n"), name);
	if (value_is(request, "request", "lock_vg"))
		(void)snprintf(locked_vg, VALUE_BYTES, "%s",
			       value_is(request, "mode", "un") ? "" : vg);
	reply = request_handle(relay, commit, vg, request);
	is_open = reply && message_write(relay->command_fd, reply);
	free(request);
	free(reply);
	return is_open;
}

void lock_relay_run(const struct lock_relay *relay)
{
	struct worker_client commit = { .channel = NULL };
	char locked_vg[VALUE_BYTES] = "";

	while (request_relay(relay, &commit, locked_vg))
		if (relay->may_ask)
			lock_holder_watch(relay->command_pid, locked_vg, relay->command_fd);
	worker_client_end(&commit);
}
