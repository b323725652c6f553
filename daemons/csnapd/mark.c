/* SPDX-License-Identifier: GPL-2.0-only */
/* mark.c - see mark.h. */
#include "daemons/csnapd/mark.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/daemon/unix_addr.h"

#define OPEN_REQUESTS_MAX	8u	/* each takes a worker of clvmd */
#define BUSY_RETRY_MS		50u
#define RETRY_MS		500u
#define TIMEOUT_MS		120000u

void mark_init(struct mark_request *request, struct instance *instance,
	       struct mark_backend *backend, bool is_write)
{
	*request = (struct mark_request){
		.instance = instance, .backend = backend, .is_write = is_write, .fd = -1,
	};
}

void mark_close(struct mark_request *request)
{
	if (request->backend->owner == request)
		request->backend->owner = NULL;
	if (request->fd >= 0)
		request->backend->open_requests--;
	watched_fd_close(request->instance->loop, &request->fd);
}

/* @result: 1 = marked, 0 = not marked, or a negative errno with request->error. */
static void attempt_end(struct mark_request *request, int result)
{
	struct instance *instance = request->instance;

	mark_close(request);
	instance->is_due = true;
	if (result < 0) {
		request->due_ms = loop_now_ms(instance->loop) + RETRY_MS;
		return;
	}
	mark_init(request, instance, request->backend, request->is_write);
	if (request->is_write)
		snap_mark_written(instance->snap);
	else
		snap_mark_read(instance->snap, result == 1);
}

/* ---- in the LVM metadata ---- */

static void reply_line(void *ctx, const char *key, const char *value)
{
	if (!strcmp(key, "marked") && (!strcmp(value, "0") || !strcmp(value, "1")))
		*(int *)ctx = value[0] == '1';
}

/* clvmd has closed its end, so the whole reply can be read at once. */
static void on_reply(void *ctx, int fd, uint32_t events)
{
	struct mark_request *request = ctx;
	int r, marked = -1;

	(void)events;
	loop_fd_del(request->instance->loop, fd);
	request->fd = -1;
	request->backend->open_requests--;
	r = ctl_client_receive(CLVMD_SOCKET, fd, reply_line, &marked, &request->error);
	if (!r && (marked < 0 || (request->is_write && !marked))) {
		cm_err_set(&request->error, "unexpected reply from clvmd");
		r = -EPROTO;
	}
	attempt_end(request, r ? r : marked);
}

static int clvmd_ask(struct mark_request *request)
{
	const struct csnapd_store *store = &request->instance->store;
	char line[4 * CSNAPD_NAME_BYTES];
	struct sockaddr_un address;
	size_t len;

	(void)snprintf(line, sizeof(line), "snapshot-mark store=LVM-%s set=%d", store->id,
		       request->is_write);
	if (ctl_req_add(line, sizeof(line), "vg", store->vg) || unix_addr(CLVMD_SOCKET, &address))
		return -EINVAL;
	len = strlen(line);
	line[len++] = '\n';
	request->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (request->fd < 0)
		return -errno;
	request->backend->open_requests++;
	if (connect(request->fd, (const struct sockaddr *)&address, sizeof(address)) ||
	    send(request->fd, line, len, MSG_NOSIGNAL) < 0)
		return -errno;
	return loop_fd_add(request->instance->loop, request->fd, EPOLLRDHUP, on_reply, request);
}

static void clvmd_start(struct mark_request *request)
{
	int r = request->fd >= 0 ? -ETIMEDOUT : clvmd_ask(request);

	request->due_ms = loop_now_ms(request->instance->loop) + TIMEOUT_MS;
	if (!r)
		return;
	if (r == -ENOENT || r == -ECONNREFUSED)
		cm_err_set(&request->error, "clvmd is not running");
	else
		cm_err_set(&request->error, "clvmd: %s", cm_strerror(r));
	attempt_end(request, r);
}

/* ---- in a local file ---- */

static int sync_path(const char *path, int flags)
{
	int fd = open(path, flags | O_CLOEXEC, 0600);
	int r = fd < 0 || fsync(fd) ? -errno : 0;

	if (fd >= 0)
		close(fd);
	return r;
}

static int file_create(const char *path)
{
	int r = mkdir(CM_STATE_DIR, 0700) ? 0 : sync_path(CM_STATE_DIR "/..", O_RDONLY);

	if (!r)
		r = sync_path(path, O_WRONLY | O_CREAT);
	return r ? r : sync_path(CM_STATE_DIR, O_RDONLY);
}

static void file_job(void *job)
{
	struct mark_backend *backend = job;
	char path[sizeof(CM_STATE_DIR) + sizeof(backend->file)];

	(void)snprintf(path, sizeof(path), CM_STATE_DIR "/%s", backend->file);
	backend->result = backend->is_write ? file_create(path) : 0;
	if (backend->result)
		return;
	if (!access(path, F_OK))
		backend->result = 1;
	else if (errno != ENOENT)
		backend->result = -errno;
}

static void file_done(void *job)
{
	struct mark_backend *backend = job;

	if (!backend->owner)
		return;
	if (backend->result < 0)
		cm_err_set(&backend->owner->error, CM_STATE_DIR ": %s",
			   cm_strerror(backend->result));
	attempt_end(backend->owner, backend->result);
}

static void file_start(struct mark_request *request)
{
	struct mark_backend *backend = request->backend;

	backend->owner = request;
	backend->is_write = request->is_write;
	(void)snprintf(backend->file, sizeof(backend->file), "invalid-snapshot.%s",
		       request->instance->store.id);
	if (!helper_start(backend->helper, file_job, file_done, backend))
		request->due_ms = LOOP_NEVER;
}

uint64_t mark_run(struct mark_request *request)
{
	uint64_t now_ms = loop_now_ms(request->instance->loop);

	if (!request->is_wanted)
		return LOOP_NEVER;
	if (now_ms < request->due_ms)
		return request->due_ms;
	request->due_ms = now_ms + BUSY_RETRY_MS;
	if (!strcmp(clu_provider(request->instance->clu), "local")) {
		if (!helper_is_busy(request->backend->helper))
			file_start(request);
	} else if (request->fd >= 0 || request->backend->open_requests < OPEN_REQUESTS_MAX) {
		clvmd_start(request);
	}
	return request->due_ms;
}
