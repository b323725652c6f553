/* SPDX-License-Identifier: GPL-2.0-only */
/* proxy_notes.c - see proxy_notes.h. */
#include "daemons/cmirrord/proxy_notes.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "base/hash.h"
#include "lib/daemon/lg.h"

#define NOTES_PATH "%s/proxy-notes"

/* Written last. The checksum covers @notes and the summaries that follow. */
struct header {
	struct cmn_proxy_notes notes;
	uint32_t count, csum;
};

static off_t summary_off(uint32_t nr)
{
	return (off_t)(sizeof(struct header) + (size_t)nr * WITNESS_SUMMARY_BYTES);
}

static bool file_fill(int fd, const struct cmn *cmn, const struct cmn_proxy_notes *notes)
{
	struct header header = { *notes, 0, cm_crc32c(0, notes, sizeof(*notes)) };
	const struct witness_summary *summary;
	uint8_t buf[WITNESS_SUMMARY_BYTES];
	struct buf_wr wr;

	for (uint32_t at = 0; (summary = cmn_proxy_next(cmn, &at)); header.count++) {
		wr_init(&wr, buf, sizeof(buf));
		witness_summary_put(summary, &wr);
		header.csum = cm_crc32c(header.csum, buf, sizeof(buf));
		if (pwrite(fd, buf, sizeof(buf), summary_off(header.count)) != sizeof(buf))
			return false;
	}
	return pwrite(fd, &header, sizeof(header), 0) == sizeof(header);
}

void proxy_notes_store(const char *run_dir, const struct cmn *cmn,
		       const struct cmn_proxy_notes *notes)
{
	char path[PATH_MAX], temp[PATH_MAX];
	int fd;

	(void)snprintf(path, sizeof(path), NOTES_PATH, run_dir);
	(void)snprintf(temp, sizeof(temp), NOTES_PATH ".new", run_dir);
	errno = ENOSPC;		/* of a short write */
	fd = open(temp, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0 || !file_fill(fd, cmn, notes) || rename(temp, path)) {
		lg_warn("%s: %s: after a restart, cmirrord may not answer for the failed nodes",
			path, cm_strerror(-errno));
		(void)unlink(temp);
	}
	if (fd >= 0)
		(void)close(fd);
}

/* Without @cmn, only checks them. */
static bool summaries_read(int fd, const struct header *header, struct cmn *cmn)
{
	uint32_t csum = cm_crc32c(0, &header->notes, sizeof(header->notes));
	uint8_t buf[WITNESS_SUMMARY_BYTES];
	struct witness_summary summary;
	struct buf_rd rd;

	for (uint32_t nr = 0; nr < header->count; nr++) {
		if (pread(fd, buf, sizeof(buf), summary_off(nr)) != sizeof(buf))
			return false;
		rd_init(&rd, buf, sizeof(buf));
		if (!witness_summary_get(&rd, &summary) ||
		    (cmn && cmn_proxy_load_noted(cmn, &summary)))
			return false;
		csum = cm_crc32c(csum, buf, sizeof(buf));
	}
	return csum == header->csum;
}

void proxy_notes_load(const char *run_dir, struct cmn *cmn)
{
	struct header header;
	char path[PATH_MAX];
	int fd;

	(void)snprintf(path, sizeof(path), NOTES_PATH, run_dir);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return;
	if (read(fd, &header, sizeof(header)) == sizeof(header) &&
	    summaries_read(fd, &header, NULL) && summaries_read(fd, &header, cmn))
		cmn_proxy_resume(cmn, &header.notes);
	else
		lg_warn("%s cannot be loaded: cmirrord may not answer for the failed nodes", path);
	(void)close(fd);
}
