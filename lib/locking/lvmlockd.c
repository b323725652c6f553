/* SPDX-License-Identifier: GPL-2.0-only */
/* lvmlockd.c - a connection says hello, then sends requests and reads their replies. */
#include "lib/locking/lvmlockd.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/dlm_recovery.h"
#include "lib/locking/vg_turns.h"

/* Numbers of daemons/lvmlockd/lvmlockd-client.h. */
#define LOCKD_ENOLS		210
#define LOCKD_ESTARTING		211
#define LOCKD_EVGKILLED		217

#define VG_RETRY_MS		100	/* below a second */

static const char *const mode_word[] = { "un", "sh", "ex" };

static int dial(struct cm_errmsg *err)
{
	const char *path = getenv("LVM_LVMLOCKD_SOCKET");
	struct sockaddr_un addr = { .sun_family = AF_UNIX };
	struct timeval tv = { .tv_sec = LVMLOCKD_TIMEOUT_S };
	int fd, r;

	if (!path || !*path)
		path = LVMLOCKD_SOCKET;
	if (strlen(path) >= sizeof(addr.sun_path)) {
		cm_err_set(err, "LVM_LVMLOCKD_SOCKET: %s is too long for a socket path",
			   path);
		return -ENAMETOOLONG;
	}
	memcpy(addr.sun_path, path, strlen(path) + 1);
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &tv, sizeof(tv)) < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &tv, sizeof(tv)) < 0 ||
	    connect(fd, (struct sockaddr *)&addr, sizeof(addr)) < 0) {
		r = -errno;
		if (fd >= 0)
			(void)close(fd);
		cm_err_set(err,
			   "lvmlockd is not running: start it (systemctl start lvmlockd), then "
			   "vgchange --lockstart; if it has crashed, reboot that node; if it is a "
			   "resource of Pacemaker, see pcs status instead");
		return r == -ENOENT ? -ECONNREFUSED : r;
	}
	return fd;
}

static int protocol_error(struct cm_errmsg *err, int r)
{
	if (r == -EAGAIN)
		r = -ETIMEDOUT;		/* what a socket's own deadline gives */
	cm_err_set(err, "lvmlockd does not answer: %s", cm_strerror(r));
	return r;
}

static int reply_read(int fd, struct lvmlockd_reply *reply, struct cm_errmsg *err)
{
	char buf[LVMLOCKD_MSG_MAX];
	size_t got = 0, end_len = strlen(LVMLOCKD_END);

	for (;;) {
		ssize_t n = recv(fd, buf + got, sizeof(buf) - 1 - got, 0);

		if (n <= 0)
			return protocol_error(err, n < 0 ? -errno : -EPROTO);
		got += (size_t)n;
		if (got >= end_len && !memcmp(buf + got - end_len, LVMLOCKD_END, end_len))
			break;
		if (got == sizeof(buf) - 1)
			return protocol_error(err, -EPROTO);
	}
	buf[got - end_len] = '\0';
	return lvmlockd_reply_parse(buf, reply) || !reply->is_ok ? protocol_error(err, -EPROTO) : 0;
}

void lvmlockd_lv_note(const char *vg_name, const char *lv_uuid)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), LVMLOCKD_NAMES_DIR "/%s:%s", vg_name, lv_uuid);
	if (mknod(path, S_IFREG | 0600, 0) && errno == ENOENT && !mkdir(LVMLOCKD_NAMES_DIR, 0700))
		(void)mknod(path, S_IFREG | 0600, 0);
}

static int request_send(int fd, const char *request, const char *mode, const char *opts,
			const struct lvmlockd_lv *lv, struct cm_errmsg *err)
{
	char msg[LVMLOCKD_MSG_MAX];
	int len = lvmlockd_request_build(request, mode, opts, lv, (int)getpid(), msg);

	if (len < 0) {
		cm_err_set(err, "names of %s/%s cannot be sent to lvmlockd", lv->vg_name,
			   lv->lv_name ? lv->lv_name : "");
		return len;
	}
	if (lv && lv->lv_uuid)
		lvmlockd_lv_note(lv->vg_name, lv->lv_uuid);
	if (send(fd, msg, (size_t)len, MSG_NOSIGNAL) != len)
		return protocol_error(err, errno ? -errno : -EPROTO);
	return 0;
}

/* One question on an open connection. */
static int ask_on(int fd, const char *request, const char *mode, const char *opts,
		  const struct lvmlockd_lv *lv, struct lvmlockd_reply *reply, struct cm_errmsg *err)
{
	return request_send(fd, request, mode, opts, lv, err) ?: reply_read(fd, reply, err);
}

/* A connection that has said hello, or negative errno with @err. */
static int connect_to(struct cm_errmsg *err)
{
	struct lvmlockd_reply reply;
	int r, fd = dial(err);

	if (fd < 0)
		return fd;
	r = ask_on(fd, "hello", NULL, NULL, NULL, &reply, err);
	if (!r)
		return fd;
	(void)close(fd);
	return r;
}

static int ask(const char *request, const struct lvmlockd_lv *lv, struct lvmlockd_reply *reply,
	       struct cm_errmsg *err)
{
	int r, fd = connect_to(err);

	if (fd < 0)
		return fd;
	r = ask_on(fd, request, NULL, NULL, lv, reply, err);
	(void)close(fd);
	return r;
}

static int result_text(const struct lvmlockd_lv *lv, long result, struct cm_errmsg *err)
{
	switch (-result) {
	case LOCKD_ENOLS:
	case LOCKD_ESTARTING:
		cm_err_set(err,
			   "locking of volume group %s is not started: vgchange --lockstart %s",
			   lv->vg_name, lv->vg_name);
		return -ENOLCK;
	case EAGAIN:
	case EEXIST:
		cm_err_set(err,
			   "%s/%s is active exclusively on another node: "
			   "lvchange -an %s/%s there first",
			   lv->vg_name, lv->lv_name, lv->vg_name, lv->lv_name);
		return -EAGAIN;
	case LOCKD_EVGKILLED:
		cm_err_set(
			err,
			"lvmlockd has given up the locks of volume group %s: lvmlockctl --drop %s "
			"when it is inactive",
			lv->vg_name, lv->vg_name);
		return -EIO;
	default:
		cm_err_set(err, "lvmlockd refuses the lock of %s/%s: error %ld", lv->vg_name,
			   lv->lv_name, result);
		return -EIO;
	}
}

static bool has_reply_within_second(int fd)
{
	return poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, 1000) > 0;
}

struct lockspace_dir {
	char text[PATH_MAX];
};

static struct lockspace_dir lockspace_dir(const char *vg_name)
{
	struct lockspace_dir dir;

	(void)snprintf(dir.text, sizeof(dir.text), "/sys/kernel/dlm/lvm_%s", vg_name);
	return dir;
}

bool lvmlockd_vg_has_lockspace(const char *vg_name)
{
	return !access(lockspace_dir(vg_name).text, F_OK);
}

/* If a node fails meanwhile, the DLM grants nothing until that node is fenced. */
static int grant_await(int fd, const char *vg_name, struct cm_errmsg *err)
{
	uint64_t due_ms = cm_clock_ms() + LVMLOCKD_TIMEOUT_S * 1000ull;
	uint64_t last_ms = cm_clock_ms() + LVMLOCKD_RECOVERY_S * 1000ull;

	while (!has_reply_within_second(fd)) {
		if (dlm_is_recovering(lockspace_dir(vg_name).text))
			due_ms = last_ms;
		if (cm_clock_ms() >= due_ms)
			return protocol_error(err, -ETIMEDOUT);
	}
	return 0;
}

static int lock_ask(const struct lvmlockd_lv *lv, enum lvmlockd_mode mode,
		    struct lvmlockd_reply *reply, struct cm_errmsg *err)
{
	int r, fd = connect_to(err);

	if (fd < 0)
		return fd;
	r = request_send(fd, "lock_lv", mode_word[mode], "persistent", lv, err);
	if (!r && mode != LVMLOCKD_UN)
		r = grant_await(fd, lv->vg_name, err);
	r = r ?: reply_read(fd, reply, err);
	(void)close(fd);
	return r;
}

int lvmlockd_lock_lv(const struct lvmlockd_lv *lv, enum lvmlockd_mode mode, struct cm_errmsg *err)
{
	struct lvmlockd_reply reply;
	int r = lock_ask(lv, mode, &reply, err);

	if (r)
		return r;
	if (!reply.op_result || reply.op_result == -EALREADY)
		return 0;
	if (mode == LVMLOCKD_UN && (reply.op_result == -ENOENT || reply.op_result == -LOCKD_ENOLS))
		return 0;
	r = result_text(lv, reply.op_result, err);
	/* Any lock of another node refuses this mode. Scripts know LVM's words for that. */
	if (r == -EAGAIN && mode == LVMLOCKD_EX)
		cm_err_set(err, "LV locked by other host: %s/%s is active exclusively on another "
			   "node, or shared with one: deactivate it there first", lv->vg_name,
			   lv->lv_name);
	return r;
}

int lvmlockd_lv_hold(const struct lvmlockd_lv *lv, int *fd, struct cm_errmsg *err)
{
	struct lvmlockd_reply reply;
	int r, conn = connect_to(err);

	if (conn < 0)
		return conn;
	r = ask_on(conn, "lock_lv", mode_word[LVMLOCKD_EX], "none", lv, &reply, err);
	if (!r && reply.op_result)
		r = result_text(lv, reply.op_result, err);
	if (r)
		(void)close(conn);
	else
		*fd = conn;
	return r;
}

int lvmlockd_query_lv(const struct lvmlockd_lv *lv, enum lvmlockd_mode *mode, struct cm_errmsg *err)
{
	int fd = -1, r = lvmlockd_query_lv_on(&fd, lv, mode, err);

	if (fd >= 0)
		(void)close(fd);
	return r;
}

int lvmlockd_query_lv_on(int *fd, const struct lvmlockd_lv *lv, enum lvmlockd_mode *mode,
			 struct cm_errmsg *err)
{
	struct lvmlockd_reply reply;
	int r;

	if (*fd < 0)
		*fd = connect_to(err);
	if (*fd < 0)
		return *fd;
	r = ask_on(*fd, "query_lock_lv", "sh", NULL, lv, &reply, err);
	if (r) {	/* a late reply must not answer the next question */
		(void)close(*fd);
		*fd = -1;
		return r;
	}
	if (reply.op_result)
		return result_text(lv, reply.op_result, err);
	*mode = !strcmp(reply.mode, "sh")   ? LVMLOCKD_SH
		: !strcmp(reply.mode, "ex") ? LVMLOCKD_EX
					    : LVMLOCKD_UN;
	return 0;
}

/* "free_lv" would drop a held lock too. */
int lvmlockd_lv_forget(const struct lvmlockd_lv *lv, struct cm_errmsg *err)
{
	enum lvmlockd_mode mode = LVMLOCKD_UN;
	struct lvmlockd_reply reply;
	int fd = -1, r = lvmlockd_query_lv_on(&fd, lv, &mode, err);

	if (!r && mode != LVMLOCKD_UN)
		r = -EBUSY;
	r = r ?: ask_on(fd, "free_lv", NULL, NULL, lv, &reply, err);
	if (fd >= 0)
		(void)close(fd);
	return r;
}

/* ---- the lock of a VG ---- */

static int vg_result(const char *vg_name, long result, struct cm_errmsg *err)
{
	struct lvmlockd_lv lv = { .vg_name = vg_name, .lv_name = "" };

	if (result != -EAGAIN)
		return result_text(&lv, result, err);
	cm_err_set(err, "volume group %s is locked by another command", vg_name);
	return -EAGAIN;
}

void lvmlockd_lv_release(const struct lvmlockd_lv *lv, int fd)
{
	struct lvmlockd_reply reply;
	struct cm_errmsg ignored;

	(void)!ask_on(fd, "lock_lv", mode_word[LVMLOCKD_UN], "none", lv, &reply, &ignored);
	(void)close(fd);
}

/* The time starts again whenever an earlier command of this node has had its turn. */
static bool is_overdue(const char *vg_name, uint64_t since_ms, unsigned int wait_s)
{
	uint64_t released_ms = vg_turns_read(vg_name).released_ms;

	return cm_clock_ms() >= MAX(since_ms, released_ms) + wait_s * 1000ull;
}

/* lvmlockd is silent while another command of this node holds the lock. */
static int vg_reply_await(int fd, const char *vg_name, unsigned int wait_s, struct cm_errmsg *err)
{
	uint64_t asked_ms = cm_clock_ms();

	while (!has_reply_within_second(fd))
		if (is_overdue(vg_name, asked_ms, LVMLOCKD_TIMEOUT_S) &&
		    (is_overdue(vg_name, asked_ms, wait_s) ||
		     dlm_is_recovering(lockspace_dir(vg_name).text)))
			return protocol_error(err, -ETIMEDOUT);
	return 0;
}

int lvmlockd_vg_hold(const char *vg_name, const char *vg_lock_args, enum lvmlockd_mode mode,
		     unsigned int wait_s, int *fd, struct cm_errmsg *err)
{
	struct lvmlockd_lv lv = { .vg_name = vg_name, .vg_lock_args = vg_lock_args };
	struct lvmlockd_reply reply;
	int r = 0, conn = connect_to(err);
	uint64_t begin_ms = cm_clock_ms();

	if (conn < 0)
		return conn;
	for (;;) {	/* lvmlockd tries for some seconds itself */
		r = request_send(conn, "lock_vg", mode_word[mode], NULL, &lv, err) ?:
		    vg_reply_await(conn, vg_name, wait_s, err) ?: reply_read(conn, &reply, err);
		if (r || reply.op_result != -EAGAIN || is_overdue(vg_name, begin_ms, wait_s))
			break;
		(void)poll(NULL, 0, VG_RETRY_MS);
	}
	if (!r && reply.op_result)
		r = vg_result(vg_name, reply.op_result, err);
	if (r)
		(void)close(conn);
	else
		*fd = conn;
	return r;
}

void lvmlockd_vg_release(const char *vg_name, const char *vg_lock_args, int fd)
{
	struct lvmlockd_lv lv = { .vg_name = vg_name, .vg_lock_args = vg_lock_args };
	struct lvmlockd_reply reply;
	struct cm_errmsg ignored;

	/* Closing would do, but a little later. */
	(void)!ask_on(fd, "lock_vg", mode_word[LVMLOCKD_UN], NULL, &lv, &reply, &ignored);
	(void)close(fd);
}

int lvmlockd_vg_started(const char *vg_name, bool *is_started, struct cm_errmsg *err)
{
	struct lvmlockd_lv lv = { .vg_name = vg_name, .lv_name = "" };
	struct lvmlockd_reply reply;
	int r = ask("query_lock_vg", &lv, &reply, err);

	if (r)
		return r;
	*is_started = !reply.op_result;
	return 0;
}

int lvmlockd_vg_start(const struct lvmlockd_lv *vg, struct cm_errmsg *err)
{
	struct lvmlockd_reply reply;
	int r = ask("start_vg", vg, &reply, err);

	if (r || reply.op_result == -EEXIST)
		return r;
	if (reply.op_result && reply.op_result != -LOCKD_ESTARTING) {
		cm_err_set(err, "lvmlockd reports error %ld", reply.op_result);
		return -EIO;
	}
	return ask("start_wait", vg, &reply, err);
}
