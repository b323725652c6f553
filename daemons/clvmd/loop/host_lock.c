/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_lock.c - locks of the whole cluster on one mirror.
 *
 * They are persistent: only fencing takes them from a dead node. So that a new clvmd of this boot
 * knows what is its own to give back, each has a mark, a file in RECORD_DIR, as long as it is asked
 * for or held.
 */
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/hash.h"
#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

#define MARK_PREFIX	"op."

void lock_name(enum host_lock what, const char *dm_uuid, char name[HOST_LOCK_BYTES])
{
	(void)snprintf(name, HOST_LOCK_BYTES, "op:%016" PRIx64,
		       cm_hash64(what, dm_uuid, strlen(dm_uuid)));
}

static void mark_set(const char *name, bool is_on)
{
	char path[256];
	int fd;

	(void)snprintf(path, sizeof(path), "%s/" MARK_PREFIX "%s", RECORD_DIR, name + 3);
	if (!is_on) {
		(void)unlink(path);
		return;
	}
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd >= 0)
		(void)close(fd);
}

int lock_ask(struct host *h, const char *name)
{
	int r;

	mark_set(name, true);
	r = clu_own(h->clu, name);
	if (r)
		mark_set(name, false);
	return r;
}

void lock_drop(struct host *h, const char *name)
{
	clu_disown(h->clu, name);
	mark_set(name, false);
}

/* Returns how many there are; @each may be NULL. */
static uint32_t marks_each(struct host *h, void (*each)(struct host *h, const char *name))
{
	char name[HOST_LOCK_BYTES];
	uint32_t n = 0;

	DIR_EACH(file, RECORD_DIR) {
		if (strncmp(file, MARK_PREFIX, strlen(MARK_PREFIX)) ||
		    strlen(file) != strlen(MARK_PREFIX) + 16)
			continue;
		(void)snprintf(name, sizeof(name), "op:%.16s", file + strlen(MARK_PREFIX));
		n++;
		if (each)
			each(h, name);
	}
	return n;
}

static void adopt(struct host *h, const char *name)
{
	lg_info("operation lock %s of a previous clvmd: taking it over to release it", name);
	if (clu_own(h->clu, name))
		lg_warn("lock %s was not requested", name);
}

void lock_adopt_all(struct host *h)
{
	(void)marks_each(h, adopt);
}

bool lock_is_any(struct host *h)
{
	return marks_each(h, NULL) != 0;
}
