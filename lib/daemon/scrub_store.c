/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/scrub_store.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "lib/daemon/file_lock.h"

#define LOCK_WAIT_MS	30000

int scrub_lock(const char *path)
{
	return file_lock_wait(path, O_RDONLY, LOCK_WAIT_MS);
}

struct scrub_record scrub_store_read(const char *dm_uuid)
{
	char text[SCRUB_TEXT_BYTES + 1];
	struct scrub_record record;

	(void)cm_sysfs_line(text, sizeof(text), SCRUB_RECORD_DIR "/%s", dm_uuid);
	return scrub_record_decode(text, &record) ? (struct scrub_record){ 0 } : record;
}

static int file_write(const char *dm_uuid, const struct scrub_record *record)
{
	char text[SCRUB_TEXT_BYTES];
	int r = scrub_record_encode(record, text);

	return r ? r : file_printf(SCRUB_RECORD_DIR, dm_uuid, FILE_DURABLE, "%s\n", text);
}

static void dir_create(void)
{
	(void)mkdir(CM_STATE_DIR, 0700);
	(void)mkdir(SCRUB_RECORD_DIR, 0700);
}

static int merge_locked(const char *dm_uuid, struct scrub_record *record)
{
	struct scrub_record stored = scrub_store_read(dm_uuid);
	struct scrub_request before = stored.request;
	bool is_changed = scrub_record_merge(&stored, record);
	int r = is_changed ? file_write(dm_uuid, &stored) : 0;

	if (r)
		return r;
	if (is_changed)
		scrub_stamp_advance(SCRUB_STAMP_RECORDS);
	if (before.id != stored.request.id || before.is_manual != stored.request.is_manual)
		scrub_stamp_advance(SCRUB_STAMP_REQUESTS);
	if (stored.state.has_activated)
		scrub_stamp_advance(SCRUB_STAMP_ACTIVATIONS);
	*record = stored;
	return 0;
}

int scrub_store_merge(const char *dm_uuid, struct scrub_record *record)
{
	int fd, r;

	dir_create();
	fd = scrub_lock(SCRUB_RECORD_DIR);
	if (fd < 0)
		return fd;
	r = merge_locked(dm_uuid, record);
	(void)close(fd);
	return r;
}

bool scrub_store_is_writable(void)
{
	dir_create();
	return !access(SCRUB_RECORD_DIR, W_OK) && !file_system_is_full(SCRUB_RECORD_DIR);
}

/* ---- stamps ---- */

uint64_t scrub_stamp(const char *stamp)
{
	struct stat st;

	if (stat(stamp, &st))
		return 0;
	return (uint64_t)st.st_mtim.tv_sec << 30 | (uint64_t)st.st_mtim.tv_nsec;
}

/* The file system's own clock is too coarse. */
void scrub_stamp_advance(const char *stamp)
{
	struct timespec times[2] = { { .tv_nsec = UTIME_OMIT } };

	(void)mknod(stamp, S_IFREG | 0600, 0);
	(void)clock_gettime(CLOCK_MONOTONIC, &times[1]);
	(void)utimensat(AT_FDCWD, stamp, times, 0);
}

/* ---- names ---- */

static void replace_all(char *text, char from, char to)
{
	while ((text = strchr(text, from)))
		*text = to;
}

static void link_path(const char *name, char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, SCRUB_NAME_DIR "/%s", name);
	replace_all(path + sizeof(SCRUB_NAME_DIR), '/', ':');
}

bool scrub_mirror_find(const char *name, struct scrub_mirror *mirror)
{
	char path[PATH_MAX];

	memset(mirror, 0, sizeof(*mirror));
	(void)snprintf(mirror->name, sizeof(mirror->name), "%s", name);
	link_path(name, path);
	return readlink(path, mirror->dm_uuid, sizeof(mirror->dm_uuid) - 1) > 0;
}

void scrub_mirror_each(void (*fn)(void *ctx, const struct scrub_mirror *mirror), void *ctx)
{
	struct dirent **entry = NULL;
	int count = scandir(SCRUB_NAME_DIR, &entry, NULL, alphasort);

	for (int i = 0; i < count; i++) {
		struct scrub_mirror mirror;

		replace_all(entry[i]->d_name, ':', '/');
		if (scrub_mirror_find(entry[i]->d_name, &mirror))
			fn(ctx, &mirror);
		free(entry[i]);
	}
	free(entry);
}

int scrub_mirror_set(const char *name, const char *dm_uuid)
{
	struct scrub_mirror old;
	char path[PATH_MAX];

	if (dm_uuid && scrub_mirror_find(name, &old) && !strcmp(old.dm_uuid, dm_uuid))
		return 0;
	link_path(name, path);
	(void)mkdir(SCRUB_NAME_DIR, 0700);
	(void)unlink(path);
	return dm_uuid && symlink(dm_uuid, path) ? -errno : 0;
}
