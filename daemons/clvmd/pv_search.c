/* SPDX-License-Identifier: GPL-2.0-only */
/* pv_search.c - see pv_search.h. */
#include "daemons/clvmd/pv_search.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/reap.h"

#define AGE_MIN_MS	3000U
#define AGE_MAX_MS	15000U
#define LVM_TIMEOUT_S	30

/* The file starts with this, and the text follows. */
struct header {
	uint64_t time_ms, text_bytes;
	char uevent[24];
};

static void uevent_read(struct header *header)
{
	int fd = open("/sys/kernel/uevent_seqnum", O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return;
	(void)!read(fd, header->uevent, sizeof(header->uevent));
	(void)close(fd);
}

static bool is_fresh(int fd, struct header *header)
{
	struct header now = { .time_ms = cm_clock_ms() };
	bool has_events;

	if (pread(fd, header, sizeof(*header), 0) != (ssize_t)sizeof(*header))
		return false;
	uevent_read(&now);
	has_events = memcmp(now.uevent, header->uevent, sizeof(now.uevent)) != 0;
	return now.time_ms - header->time_ms < (has_events ? AGE_MIN_MS : AGE_MAX_MS);
}

static char *cache_read(int fd, size_t bytes)
{
	char *text = bytes ? calloc(bytes + 1, 1) : NULL;

	if (text && pread(fd, text, bytes, sizeof(struct header)) == (ssize_t)bytes)
		return text;
	free(text);
	return NULL;
}

static char *cache_renew(int fd, const char *vg)
{
	struct header header = { .text_bytes = 0 };
	struct cm_errmsg ignored;
	char *text = NULL;

	uevent_read(&header);
	if (!lvm_cmd_vg_text_unlocked(RECORD_DIR, vg, LVM_TIMEOUT_S, &text, &ignored))
		header.text_bytes = strlen(text);
	header.time_ms = cm_clock_ms();
	if (!ftruncate(fd, 0) && pwrite(fd, &header, sizeof(header), 0) > 0 && text)
		(void)!pwrite(fd, text, header.text_bytes, sizeof(header));
	return text;
}

char *pv_search(const struct record *record)
{
	char path[sizeof(RECORD_DIR) + 64], *text = NULL;
	struct header header;
	int fd;

	(void)snprintf(path, sizeof(path), RECORD_DIR "/%.*s.pvs", RECORD_VG_ID_LEN,
		       record->dm_uuid);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0)
		return NULL;
	/* Never wait: the holder's LVM may hang on an unrelated device. */
	if (!flock(fd, LOCK_SH | LOCK_NB) && is_fresh(fd, &header))
		text = cache_read(fd, header.text_bytes);
	else if (!flock(fd, LOCK_EX | LOCK_NB))
		text = cache_renew(fd, record->vg);
	/* The lock then stays with this job, so that other probes start no further LVM. */
	if (!reap_has_hung())
		(void)close(fd);
	return text;
}
