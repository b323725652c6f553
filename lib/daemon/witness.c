/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * witness.c - see witness.h.
 *
 * A file holds the same record in two pages, and is overwritten in place: that costs one cache
 * flush and no journal commit. After a torn write either page will do, because the record was not
 * acknowledged yet. Alternating between the pages would let later damage bring an old record back.
 */
#include "lib/daemon/witness.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#define PREFIX		"witness-"
#define NAME_BYTES	(sizeof(PREFIX) + 16)

struct file {
	char name[NAME_BYTES];
	uint8_t page[2][DISK_PAGE_BYTES];
};

static void file_name(struct file *file, const char *uuid)
{
	(void)snprintf(file->name, sizeof(file->name), PREFIX "%016" PRIx64, disk_uuid_hash(uuid));
}

static const char *file_path(const char *dir, const struct file *file, char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, "%s/%s", dir, file->name);
	return path;
}

static int file_load(const char *dir, struct file *file)
{
	char path[PATH_MAX];
	int r, fd = open(file_path(dir, file, path), O_RDONLY | O_CLOEXEC);

	memset(file->page, 0, sizeof(file->page));
	if (fd < 0)
		return -errno;
	r = read(fd, file->page, sizeof(file->page)) < 0 ? -errno : 0;
	close(fd);
	return r;
}

static int pages_write(const char *path, int flags, const struct file *file)
{
	int r, fd = open(path, O_WRONLY | O_DSYNC | O_CLOEXEC | flags, 0600);
	ssize_t done;

	if (fd < 0)
		return -errno;
	done = write(fd, file->page, sizeof(file->page));
	r = done < 0 ? -errno : -ENOSPC;
	close(fd);
	return done == (ssize_t)sizeof(file->page) ? 0 : r;
}

static int dir_flush(const char *dir)
{
	int r, fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0)
		return -errno;
	r = fsync(fd) ? -errno : 0;
	close(fd);
	return r;
}

static int file_store(const char *dir, const struct file *file)
{
	char path[PATH_MAX], temp[PATH_MAX];
	int r = pages_write(file_path(dir, file, path), 0, file);

	/* If the disk still allows it, do not leave the old record to be believed. */
	if (r && r != -ENOENT && truncate(path, 0))
		return r;
	if (r != -ENOENT)
		return r;
	(void)snprintf(temp, sizeof(temp), "%s/%s.new", dir, file->name);
	r = pages_write(temp, O_CREAT | O_TRUNC, file);
	/* Even after an error: a damaged file says "cannot vouch", a missing one "never ran". */
	if (rename(temp, path))
		return r ? r : -errno;
	return dir_flush(dir) && !r ? -EIO : r;
}

int witness_file_read(const char *dir, const char *uuid, struct leg_record *record)
{
	struct leg_record found;
	struct file file;
	int r;

	memset(record, 0, sizeof(*record));
	file_name(&file, uuid);
	r = file_load(dir, &file);
	if (r)
		return r;
	for (size_t i = 0; i < CM_ARRAY_COUNT(file.page); i++)
		if (!leg_record_decode(file.page[i], uuid, &found) &&
		    found.states.gen > record->states.gen)
			*record = found;
	return record->count ? 0 : -EBADMSG;
}

int witness_file_write(const char *dir, const char *uuid, const struct leg_record *record)
{
	struct file file;

	file_name(&file, uuid);
	for (size_t i = 0; i < CM_ARRAY_COUNT(file.page); i++)
		leg_record_encode(record, uuid, file.page[i]);
	return file_store(dir, &file);
}

/*
 * An overlay counts as volatile, because its upper layer is usually a tmpfs. statfs() would not do:
 * for a directory that a hypervisor shares, it reports the host's file system.
 */
static bool is_volatile(dev_t dev)
{
	FILE *mounts = fopen("/proc/self/mountinfo", "re");
	char *line = NULL, number[32];
	bool is_found = false;
	size_t size = 0;

	if (!mounts)
		return true;
	(void)snprintf(number, sizeof(number), " %u:%u /", major(dev), minor(dev));
	while (!is_found && getline(&line, &size, mounts) > 0)
		is_found = strstr(line, number) &&
			   (strstr(line, " - tmpfs ") || strstr(line, " - ramfs ") ||
			    strstr(line, " - rootfs ") || strstr(line, " - overlay "));
	free(line);
	(void)fclose(mounts);
	return is_found;
}

int witness_dir_check(const char *state_dir, struct cm_errmsg *err)
{
	struct stat st;

	if (stat(state_dir, &st) || access(state_dir, W_OK)) {
		int r = -errno;

		cm_err_set(err, "state directory %s: %s", state_dir, cm_strerror(r));
		return r;
	}
	if (!is_volatile(st.st_dev))
		return 0;
	cm_err_set(err, "state directory %s is in memory or on an overlay, and may not survive a "
		   "reboot", state_dir);
	return -EMEDIUMTYPE;
}

int witness_read(const struct witness_dirs *dirs, const char *uuid, struct leg_record *record,
		 struct cm_errmsg *err)
{
	int r = witness_file_read(dirs->run, uuid, record);

	if (r == -ENOENT) {
		r = dirs->may_be_volatile ? 0 : witness_dir_check(dirs->state, err);
		if (r)
			return r;
		r = witness_file_read(dirs->state, uuid, record);
	}
	if (!r || r == -ENOENT)
		return 0;
	cm_err_set(err, "witness file %s/" PREFIX "%016" PRIx64 ": %s", dirs->state,
		   disk_uuid_hash(uuid), r == -EBADMSG ? "damaged" : cm_strerror(r));
	return r;
}

static bool is_witness_name(const char *name)
{
	return !strncmp(name, PREFIX, strlen(PREFIX)) && strlen(name) == NAME_BYTES - 1;
}

static int file_visit(const char *dir, const char *name, witness_visit_fn *visit, void *ctx)
{
	struct witness_summary summary = { .gen = 0 };
	struct leg_record record;
	struct file file;
	uint64_t log;
	int r;

	memcpy(file.name, name, NAME_BYTES);
	r = file_load(dir, &file);
	if (r)
		return r;
	for (size_t i = 0; i < CM_ARRAY_COUNT(file.page); i++)
		if (!leg_record_decode_any(file.page[i], &log, &record) &&
		    log == strtoull(name + strlen(PREFIX), NULL, 16) &&
		    record.states.gen > summary.gen)
			summary = witness_summary_of(log, &record);
	return summary.gen ? visit(ctx, &summary) : -EBADMSG;
}

int witness_dir_scan(const char *dir, witness_visit_fn *visit, void *ctx, struct cm_errmsg *err)
{
	const struct dirent *entry = NULL;
	DIR *stream = opendir(dir);
	int r = stream ? 0 : -errno;

	while (stream && !r && (entry = readdir(stream)))
		if (is_witness_name(entry->d_name))
			r = file_visit(dir, entry->d_name, visit, ctx);
	if (r)
		cm_err_set(err, "%s/%s: %s", dir, entry ? entry->d_name : "",
			   r == -EBADMSG ? "damaged" : cm_strerror(r));
	if (stream)
		closedir(stream);
	return r;
}

static int file_copy(const char *from, const char *to, const char *name, bool may_replace)
{
	struct file source, target;
	int r;

	memcpy(source.name, name, NAME_BYTES);
	memcpy(target.name, name, NAME_BYTES);
	if (file_load(to, &target) != -ENOENT && !may_replace)
		return 0;
	r = file_load(from, &source);
	if (r || !memcmp(source.page, target.page, sizeof(source.page)))
		return r;
	return file_store(to, &source);
}

static int files_copy(const char *from, const char *to, bool may_replace, struct cm_errmsg *err)
{
	DIR *dir = opendir(from);
	int result = dir ? 0 : -errno;
	const struct dirent *entry;

	while (dir && (entry = readdir(dir))) {
		int r;

		if (!is_witness_name(entry->d_name))
			continue;
		r = file_copy(from, to, entry->d_name, may_replace);
		if (r)
			result = r;
	}
	if (dir)
		closedir(dir);
	if (result)
		cm_err_set(err, "cannot copy witness files from %s to %s: %s", from, to,
			   cm_strerror(result));
	return result;
}

int witness_dirs_sync(const struct witness_dirs *dirs, struct cm_errmsg *err)
{
	int r = dirs->may_be_volatile ? 0 : witness_dir_check(dirs->state, err), stored;

	if (r)
		return r;
	stored = files_copy(dirs->run, dirs->state, true, err);
	r = files_copy(dirs->state, dirs->run, false, err);
	return r ? r : stored;
}
