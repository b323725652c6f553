/* SPDX-License-Identifier: GPL-2.0-only */
/* vg_lockspace.c - see vg_lockspace.h. */
#include "lib/locking/vg_lockspace.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/types.h>
#include <sys/wait.h>

#include <libdlm.h>

#include "base/process.h"

/* Extensions hold it in CW and probes in PR, which conflict only with each other. */
#define EXTENSION_RESOURCE "cmirror-extension"
#define ADOPT (LKF_PERSISTENT | LKF_ORPHAN)
#define TAKER_NAME "dlmrq"	/* no longer than the shortest name of a caller */

struct request {
	dlm_lshandle_t lockspace;
	const char *resource;
	uint32_t mode;
	struct dlm_lksb lksb;
	bool is_complete;
};

static bool request_open(struct request *request, const char *vg_name, const char *resource,
			 uint32_t mode)
{
	char name[DLM_LOCKSPACE_LEN + 1];

	(void)snprintf(name, sizeof(name), "lvm_%s", vg_name);
	*request = (struct request){ .lockspace = dlm_open_lockspace(name), .resource = resource,
				     .mode = mode };
	return request->lockspace;
}

static uint32_t dlm_mode(enum vg_lockspace_mode mode)
{
	return mode == VG_LOCKSPACE_CW ? LKM_CWMODE : LKM_CRMODE;
}

static void on_completion(void *arg)
{
	struct request *request = arg;

	request->is_complete = true;
}

static int completion_wait(struct request *request)
{
	struct pollfd events = { .fd = dlm_ls_get_fd(request->lockspace), .events = POLLIN };

	while (!request->is_complete)
		if (poll(&events, 1, -1) > 0 && dlm_dispatch(events.fd) < 0)
			return -EIO;
	return request->lksb.sb_status == EUNLOCK ? 0 : -request->lksb.sb_status;
}

/* With LKF_ORPHAN it adopts this node's lock at once, without a completion. */
static int submit(struct request *request, uint32_t flags)
{
	if (dlm_ls_lock(request->lockspace, request->mode, &request->lksb, flags,
			request->resource, (unsigned int)strlen(request->resource), 0,
			on_completion, request, NULL, NULL))
		return -errno;
	return flags & LKF_ORPHAN ? 0 : completion_wait(request);
}

struct orphan {
	const char *vg_name, *resource;
	enum vg_lockspace_mode mode;
};

/* Returns an errno, as the exit status of a child. */
static int orphan_take(const void *arg)
{
	const struct orphan *orphan = arg;
	struct request request;

	/* Whoever kills the caller by its command line must not hit this process too. */
	(void)strncpy(program_invocation_name, TAKER_NAME, strlen(program_invocation_name));
	if (!request_open(&request, orphan->vg_name, orphan->resource, dlm_mode(orphan->mode)))
		return ENOLCK;
	return submit(&request, ADOPT) ? -submit(&request, LKF_PERSISTENT | LKF_NOQUEUE) : 0;
}

/*
 * If a process dies while its persistent request is with another node, Linux 6.1 queues the
 * completion on freed memory, and the later unlock never completes. A child therefore makes the
 * request. It shares the caller's lock file, so no successor starts before it has ended.
 */
int vg_lockspace_lock(const char *vg_name, const char *resource, enum vg_lockspace_mode mode)
{
	const struct orphan orphan = { vg_name, resource, mode };
	const struct process how = { .name = TAKER_NAME, .blocks_signals = true };
	int passed, status = process_run(orphan_take, &orphan, how, &passed);

	if (passed)
		(void)raise(passed);
	return status >= 0 && WIFEXITED(status) ? -WEXITSTATUS(status) : -ECHILD;
}

int vg_lockspace_unlock(const char *vg_name, const char *resource, enum vg_lockspace_mode mode)
{
	struct request request;
	int r = 0;

	if (!request_open(&request, vg_name, resource, dlm_mode(mode)))
		return errno == ENOENT ? 0 : -errno;
	if (!submit(&request, ADOPT))
		r = dlm_ls_unlock(request.lockspace, request.lksb.sb_lkid, 0, &request.lksb,
				  &request) ? -errno : completion_wait(&request);
	(void)dlm_close_lockspace(request.lockspace);
	return r;
}

void *vg_lockspace_extension_begin(const char *vg_name)
{
	struct request request;

	if (request_open(&request, vg_name, EXTENSION_RESOURCE, LKM_CWMODE))
		(void)submit(&request, 0);
	return request.lockspace;
}

/* Closing a lockspace releases the locks that are not persistent. */
void vg_lockspace_extension_end(void *extension)
{
	if (extension)
		(void)dlm_close_lockspace(extension);
}

bool vg_lockspace_has_extension(const char *vg_name)
{
	struct request request;
	bool is_held;

	if (!request_open(&request, vg_name, EXTENSION_RESOURCE, LKM_PRMODE))
		return false;
	is_held = submit(&request, LKF_NOQUEUE) == -EAGAIN;
	(void)dlm_close_lockspace(request.lockspace);
	return is_held;
}
