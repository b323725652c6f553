/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/temporary.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"

#define TIMEOUT_S 200

struct path {
	char text[sizeof(CM_RUN_DIR) + 96];
};

static struct path path_of(const char *dm_uuid, const char *suffix)
{
	struct path path;

	(void)snprintf(path.text, sizeof(path.text), CM_RUN_DIR "/clvmd/%.68s.%.16s", dm_uuid,
		       suffix);
	return path;
}

static int request_send(const char *verb, const char *vg, const char *lv, const char *dm_uuid,
			struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX];

	(void)snprintf(request, sizeof(request), "%s scope=local own=%s vg=%s lv=%s%s%s", verb,
		       TEMPORARY_OWN, vg, lv, *dm_uuid ? " dm_uuid=" : "", dm_uuid);
	return ctl_client_call(CLVMD_SOCKET, request, TIMEOUT_S, NULL, NULL, err);
}

int temporary_activate_leased(const char *vg, const char *lv, const char *dm_uuid, int *lease,
			      struct cm_errmsg *err)
{
	int r;

	*lease = temporary_lease(dm_uuid);
	r = request_send("activate", vg, lv, dm_uuid, err);
	if (r || !temporary_mark_get(dm_uuid)) {	/* other nodes would wait for its end */
		(void)close(*lease);
		*lease = -1;
	}
	return r;
}

int temporary_activate_for_healing(const char *vg, const char *lv, const char *dm_uuid,
				   bool is_sole, struct cm_errmsg *err)
{
	return request_send(is_sole ? "activate sole=1" : "activate", vg, lv, dm_uuid, err);
}

int temporary_activate_for_change(const char *vg, const char *lv, struct cm_errmsg *err)
{
	return request_send("activate access=rw activation_mode=degraded", vg, lv, "", err);
}

int temporary_end(const char *vg, const char *lv, struct cm_errmsg *err)
{
	return request_send("deactivate", vg, lv, "", err);
}

int temporary_lease(const char *dm_uuid)
{
	int fd = open(path_of(dm_uuid, "lease").text, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd >= 0)
		(void)fcntl(fd, F_OFD_SETLK, &(struct flock){ .l_type = F_RDLCK });
	return fd;
}

bool temporary_lease_end(int lease)
{
	struct stat st;
	bool is_temporary = fstat(lease, &st) || st.st_nlink;

	(void)close(lease);
	return is_temporary;
}

void temporary_lease_break(const char *dm_uuid)
{
	(void)unlink(path_of(dm_uuid, "lease").text);
}

bool temporary_is_leased(const char *dm_uuid)
{
	int fd = open(path_of(dm_uuid, "lease").text, O_RDONLY | O_CLOEXEC);
	struct flock lock = { .l_type = F_WRLCK };
	bool is_leased;

	if (fd < 0)
		return false;
	is_leased = !fcntl(fd, F_OFD_GETLK, &lock) && lock.l_type != F_UNLCK;
	(void)close(fd);
	return is_leased;
}

/* The mark is the size of the file, which changes atomically and needs no free space. */
int temporary_mark_set(const char *dm_uuid, enum temporary_mark mark, struct cm_errmsg *err)
{
	struct path path = path_of(dm_uuid, "temporary");
	int r;

	if (mark)
		(void)mknod(path.text, S_IFREG | 0600, 0);
	if (mark ? !truncate(path.text, mark) : !unlink(path.text) || errno == ENOENT)
		return 0;
	r = -errno;
	cm_err_set(err, "cannot write %s: %s", path.text, cm_strerror(r));
	return r;
}

enum temporary_mark temporary_mark_get(const char *dm_uuid)
{
	struct stat st;

	return stat(path_of(dm_uuid, "temporary").text, &st) ? TEMPORARY_NO :
							       (enum temporary_mark)st.st_size;
}

/* A user's activation breaks the lease before it removes the mark, so this needs no lock. */
void temporary_adopt(const char *dm_uuid)
{
	struct cm_errmsg ignored;

	if (temporary_is_leased(dm_uuid) && !temporary_mark_get(dm_uuid) &&
	    !temporary_mark_set(dm_uuid, TEMPORARY_WAS_DOWN, &ignored) &&
	    access(path_of(dm_uuid, "lease").text, F_OK))
		(void)temporary_mark_set(dm_uuid, TEMPORARY_NO, &ignored);
}
