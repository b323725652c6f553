/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * witness.c - see witness.h.
 *
 * A file holds the same record in two pages, and is overwritten in place: that costs one cache
 * flush and no journal commit. After a torn write either page will do, because the record was not
 * acknowledged yet. Alternating between the pages would let later damage bring an old record back.
 * The log's uuid follows the record in each page. Releases before 0.4.0 have zeros there.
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

#include "base/file.h"
#include "base/hash.h"

#define PREFIX		"witness-"
#define FOREIGN		"foreign-"	/* of the same length */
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
	ssize_t got;

	memset(file->page, 0, sizeof(file->page));
	got = file_head(file_path(dir, file, path), file->page, sizeof(file->page));
	return got < 0 ? (int)got : 0;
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
	for (size_t i = 0; i < CM_ARRAY_COUNT(file.page); i++) {
		leg_record_encode(record, uuid, file.page[i]);
		(void)snprintf((char *)file.page[i] + LEG_RECORD_BYTES, DISK_UUID_BYTES, "%s",
			       uuid);
	}
	return file_store(dir, &file);
}

/* ---- records of other nodes: each page has a summary and its checksum ---- */

static void foreign_name(struct file *file, uint64_t log)
{
	(void)snprintf(file->name, sizeof(file->name), FOREIGN "%016" PRIx64, log);
}

static int foreign_read(const char *dir, uint64_t log, struct witness_summary *summary)
{
	struct witness_summary found;
	struct file file;
	struct buf_rd rd;
	int r;

	foreign_name(&file, log);
	r = file_load(dir, &file);
	for (size_t i = 0; !r && i < CM_ARRAY_COUNT(file.page); i++) {
		rd_init(&rd, file.page[i], DISK_PAGE_BYTES);
		if (!witness_summary_get(&rd, &found) || found.log != log ||
		    rd_u32(&rd) != cm_crc32c(0, file.page[i], WITNESS_SUMMARY_BYTES))
			continue;
		*summary = found;
		return 0;
	}
	return r ? r : -EBADMSG;
}

/* Unlike file_store(), a failure keeps the old file: nothing has been promised yet. */
static int foreign_store(const char *dir, const struct file *file)
{
	char path[PATH_MAX], temp[PATH_MAX];
	int r;

	(void)snprintf(temp, sizeof(temp), "%s/%s.new", dir, file->name);
	r = pages_write(temp, O_CREAT | O_TRUNC, file);
	if (!r && rename(temp, file_path(dir, file, path)))
		r = -errno;
	return r ? r : dir_flush(dir);
}

int witness_foreign_add(const struct witness_dirs *dirs, const struct witness_summary *summary)
{
	struct witness_summary merged = *summary;
	struct file file = { .name = "" };
	struct cm_errmsg ignored;
	struct buf_wr wr;
	int r = dirs->may_be_volatile ? 0 : witness_dir_check(dirs->state, &ignored);

	if (r)
		return r;
	r = foreign_read(dirs->state, summary->log, &merged);
	if (r && r != -ENOENT)
		return r;
	witness_summary_merge(&merged, summary);
	foreign_name(&file, summary->log);
	for (size_t i = 0; i < CM_ARRAY_COUNT(file.page); i++) {
		wr_init(&wr, file.page[i], DISK_PAGE_BYTES);
		witness_summary_put(&merged, &wr);
		wr_u32(&wr, cm_crc32c(0, file.page[i], WITNESS_SUMMARY_BYTES));
	}
	r = foreign_store(dirs->state, &file);
	return r ? r : foreign_store(dirs->run, &file);
}

int witness_foreign_read(const struct witness_dirs *dirs, const char *uuid,
			 struct witness_summary *summary, struct cm_errmsg *err)
{
	uint64_t log = disk_uuid_hash(uuid);
	struct leg_record own;
	int r;

	*summary = (struct witness_summary){ .gen = 0 };
	r = foreign_read(dirs->run, log, summary);
	/* A cached record of this node was either loaded together with that file, or is newer. */
	if (r == -ENOENT && witness_file_read(dirs->run, uuid, &own))
		r = foreign_read(dirs->state, log, summary);
	if (!r || r == -ENOENT)
		return 0;
	cm_err_set(err, "witness file %s/" FOREIGN "%016" PRIx64 ": %s", dirs->state, log,
		   r == -EBADMSG ? "damaged" : cm_strerror(r));
	return r;
}

/* ---- directories ---- */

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

static bool is_foreign_name(const char *name)
{
	return !strncmp(name, FOREIGN, strlen(FOREIGN));
}

static bool is_witness_name(const char *name)
{
	return (!strncmp(name, PREFIX, strlen(PREFIX)) || is_foreign_name(name)) &&
	       strlen(name) == NAME_BYTES - 1;
}

static int own_describe(const struct file *file, struct witness_file *found)
{
	struct leg_record record;
	uint64_t log;

	for (size_t i = 0; i < CM_ARRAY_COUNT(file->page); i++) {
		const char *uuid = (const char *)file->page[i] + LEG_RECORD_BYTES;

		if (strnlen(uuid, DISK_UUID_BYTES) < DISK_UUID_BYTES &&
		    disk_uuid_hash(uuid) == found->summary.log)
			(void)snprintf(found->uuid, sizeof(found->uuid), "%s", uuid);
		if (leg_record_decode_any(file->page[i], &log, &record) ||
		    log != found->summary.log || record.states.gen <= found->summary.gen)
			continue;
		found->summary = witness_summary_of(log, &record);
		found->is_all_current = record.states.current == leg_bit(record.count) - 1;
	}
	return found->summary.gen ? 0 : -EBADMSG;
}

/* After an error, @found still has the log that the name stands for. */
static int file_describe(const char *dir, const char *name, struct witness_file *found)
{
	uint64_t log = strtoull(name + strlen(PREFIX), NULL, 16);
	struct file file;

	*found = (struct witness_file){ .summary.log = log };
	if (is_foreign_name(name))
		return foreign_read(dir, log, &found->summary);
	memcpy(file.name, name, NAME_BYTES);
	return file_load(dir, &file) ?: own_describe(&file, found);
}

static int file_visit(const char *dir, const char *name, witness_visit_fn *visit, void *ctx)
{
	struct witness_file found;

	return file_describe(dir, name, &found) ?: visit(ctx, &found.summary);
}

/* Without the files that the directory @except has too. */
static void dir_list(const char *dir, const char *except, witness_list_fn *fn, void *ctx)
{
	DIR *stream = opendir(dir);
	struct witness_file found;
	char path[PATH_MAX];
	struct stat st;

	if (!stream)
		return;
	for (const struct dirent *entry; (entry = readdir(stream));) {
		(void)snprintf(path, sizeof(path), "%s/%s", except ?: "", entry->d_name);
		if (!is_witness_name(entry->d_name) || (except && !access(path, F_OK)) ||
		    fstatat(dirfd(stream), entry->d_name, &st, 0))
			continue;
		(void)file_describe(dir, entry->d_name, &found);
		found.written_s = st.st_mtime;
		fn(ctx, &found);
	}
	closedir(stream);
}

void witness_dirs_list(const struct witness_dirs *dirs, witness_list_fn *fn, void *ctx)
{
	dir_list(dirs->run, NULL, fn, ctx);
	dir_list(dirs->state, dirs->run, fn, ctx);
}

int witness_files_remove(const char *dir, struct witness_version version)
{
	char name[2][NAME_BYTES], path[PATH_MAX];
	struct witness_file found;

	for (size_t i = 0; i < CM_ARRAY_COUNT(name); i++) {
		(void)snprintf(name[i], NAME_BYTES, "%s%016" PRIx64, i ? FOREIGN : PREFIX,
			       version.log);
		if (!file_describe(dir, name[i], &found) && found.summary.gen > version.gen)
			return -ESTALE;
	}
	for (size_t i = 0; i < CM_ARRAY_COUNT(name); i++) {
		(void)snprintf(path, sizeof(path), "%s/%s", dir, name[i]);
		if (unlink(path) && errno != ENOENT)
			return -errno;
	}
	return 0;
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
	if (file_load(to, &target) != -ENOENT && (!may_replace || is_foreign_name(name)))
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
