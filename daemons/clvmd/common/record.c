/* SPDX-License-Identifier: GPL-2.0-only */
/* record.c - one small file per mirror on a tmpfs. */
#include "daemons/clvmd/common/record.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "lib/daemon/file_lock.h"
#include "lib/daemon/temporary.h"
#include "lib/device/private_name.h"

#define TEXT_BYTES	2048
#define TABLE_WAIT_MS	20000u

static void uuid_dash(const char *dm_uuid, size_t offset, char uuid[39])
{
	static const uint8_t group[] = { 6, 4, 4, 4, 4, 4, 6 };
	const char *from = dm_uuid + offset;

	CM_ASSERT(cvw_dm_uuid_is_valid(dm_uuid));
	for (unsigned int g = 0; g < sizeof(group); g++) {
		memcpy(uuid, from, group[g]);
		from += group[g];
		uuid += group[g];
		*uuid++ = '-';
	}
	uuid[-1] = '\0';
}

void record_lv_uuid(const char *dm_uuid, char lv_uuid[39])
{
	uuid_dash(dm_uuid, RECORD_VG_ID_LEN, lv_uuid);
}

void record_vg_uuid(const char *dm_uuid, char vg_uuid[39])
{
	uuid_dash(dm_uuid, strlen("LVM-"), vg_uuid);
}

int record_dir_create(struct cm_errmsg *err)
{
	int r = 0;

	if (mkdir(CM_RUN_DIR, 0700) < 0 && errno != EEXIST)
		r = -errno;
	if (!r && mkdir(RECORD_DIR, 0700) < 0 && errno != EEXIST)
		r = -errno;
	if (r)
		cm_err_set(err, "cannot create the directory %s: %s", RECORD_DIR, cm_strerror(r));
	return r;
}

struct record_path record_path(const char *dm_uuid, const char *suffix)
{
	struct record_path path;

	CM_ASSERT(cvw_dm_uuid_is_valid(dm_uuid));
	(void)snprintf(path.text, sizeof(path.text), "%s/%s%s", RECORD_DIR, dm_uuid, suffix);
	return path;
}

/* A @text of NULL removes the file. */
static int file_set(const char *dm_uuid, const char *suffix, const char *text)
{
	struct record_path path = record_path(dm_uuid, suffix);
	int fd, r = 0;

	if (!text)
		return unlink(path.text) && errno != ENOENT ? -errno : 0;
	fd = open(path.text, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	if (write(fd, text, strlen(text)) != (ssize_t)strlen(text))
		r = -EIO;
	(void)close(fd);
	return r;
}

int record_write(const struct record *record, struct cm_errmsg *err)
{
	char text[TEXT_BYTES];
	int r, n;

	CM_ASSERT(cvw_dm_uuid_is_valid(record->dm_uuid));
	n = snprintf(text, sizeof(text),
		     "phase=%d\nall=%d\nvg=%s\nlv=%s\ndm_uuid=%s\nlog_uuid=%s\n"
		     "vg_lock_args=%s\nlv_lock_args=%s\nextents=%llx\n"
		     "log_count=%u\nexclusive=%d\nmove=%d\nrollback=%d\norigin=%s\npool=%s\n",
		     (int)record->phase, record->is_all, record->vg, record->lv, record->dm_uuid,
		     record->log_uuid, record->vg_lock_args, record->lv_lock_args,
		     (unsigned long long)record->extents, record->log_count,
		     record->is_exclusive, (int)record->move, (int)record->rollback,
		     record->origin, record->pool);
	CM_ASSERT(n > 0 && n < (int)sizeof(text));
	r = file_replace(RECORD_DIR, record->dm_uuid, FILE_CACHED, text, (size_t)n);
	if (r)
		cm_err_set(err, "cannot write " RECORD_DIR "/%s: %s", record->dm_uuid,
			   cm_strerror(r));
	return r;
}

uint64_t record_generation(const char *dm_uuid)
{
	struct stat st;

	if (stat(record_path(dm_uuid, "").text, &st))
		return 0;
	return (uint64_t)st.st_mtim.tv_sec * 1000000000 + (uint64_t)st.st_mtim.tv_nsec + st.st_ino;
}

static void text_copy(char *to, size_t size, const char *from)
{
	(void)snprintf(to, size, "%s", from);
}

static void line_take(struct record *r, const char *key, const char *value)
{
	if (!strcmp(key, "phase"))
		r->phase = (enum record_phase)strtoul(value, NULL, 10);
	else if (!strcmp(key, "all"))
		r->is_all = !strcmp(value, "1");
	else if (!strcmp(key, "exclusive"))
		r->is_exclusive = !strcmp(value, "1");
	else if (!strcmp(key, "move"))
		r->move = (enum record_move)strtoul(value, NULL, 10);
	else if (!strcmp(key, "rollback"))
		r->rollback = (enum record_rollback)strtoul(value, NULL, 10);
	else if (!strcmp(key, "extents"))
		r->extents = strtoull(value, NULL, 16);
	else if (!strcmp(key, "log_count"))
		r->log_count = (uint32_t)strtoul(value, NULL, 10);
	else if (!strcmp(key, "vg"))
		text_copy(r->vg, sizeof(r->vg), value);
	else if (!strcmp(key, "lv"))
		text_copy(r->lv, sizeof(r->lv), value);
	else if (!strcmp(key, "dm_uuid"))
		text_copy(r->dm_uuid, sizeof(r->dm_uuid), value);
	else if (!strcmp(key, "origin") && cvw_dm_uuid_is_valid(value))
		text_copy(r->origin, sizeof(r->origin), value);
	else if (!strcmp(key, "pool") && cvw_dm_uuid_is_valid(value))
		text_copy(r->pool, sizeof(r->pool), value);
	else if (!strcmp(key, "log_uuid"))
		text_copy(r->log_uuid, sizeof(r->log_uuid), value);
	else if (!strcmp(key, "vg_lock_args"))
		text_copy(r->vg_lock_args, sizeof(r->vg_lock_args), value);
	else if (!strcmp(key, "lv_lock_args"))
		text_copy(r->lv_lock_args, sizeof(r->lv_lock_args), value);
}

static int text_read(const char *dm_uuid, const char *suffix, char text[TEXT_BYTES])
{
	ssize_t n = file_head(record_path(dm_uuid, suffix).text, text, TEXT_BYTES - 1);

	if (n < 0)
		return (int)n;
	text[n] = '\0';
	return 0;
}

static int record_parse(const char *dm_uuid, struct record *record)
{
	char text[TEXT_BYTES], *at, *line;
	struct record got;
	int r = text_read(dm_uuid, "", text);

	if (r)
		return r;
	memset(&got, 0, sizeof(got));
	for (line = strtok_r(text, "\n", &at); line; line = strtok_r(NULL, "\n", &at)) {
		char *value = strchr(line, '=');

		if (!value)
			return -EBADMSG;
		*value++ = '\0';
		line_take(&got, line, value);
	}
	if (got.phase < RECORD_STARTING || got.phase > RECORD_CHANGING || !*got.vg || !*got.lv ||
	    strcmp(got.dm_uuid, dm_uuid))
		return -EBADMSG;
	*record = got;
	return 0;
}

int record_read(const char *dm_uuid, struct record *record)
{
	int r = record_parse(dm_uuid, record);
	struct record origin;

	if (!r && *record->origin && !record_parse(record->origin, &origin))
		record->is_exclusive = origin.is_exclusive;
	return r;
}

void record_remove(const char *dm_uuid)
{
	(void)file_set(dm_uuid, "", NULL);
	(void)record_monitor(dm_uuid, true);
	record_reload_set(dm_uuid, NULL);
	record_events_set(dm_uuid, 0);
	(void)record_change_set(dm_uuid, NULL);
	(void)temporary_mark_set(dm_uuid, TEMPORARY_NO, &(struct cm_errmsg){ "" });
	private_names_forget(dm_uuid);
}

int record_monitor(const char *dm_uuid, bool is_on)
{
	return file_set(dm_uuid, ".unmonitored", is_on ? NULL : "");
}

bool record_is_monitored(const char *dm_uuid)
{
	return access(record_path(dm_uuid, ".unmonitored").text, F_OK) != 0;
}

void record_reload_set(const char *dm_uuid, const char *error)
{
	(void)file_set(dm_uuid, ".reload", error);
}

bool record_reload_is_due(const char *dm_uuid, struct cm_errmsg *error)
{
	char text[TEXT_BYTES];

	if (text_read(dm_uuid, ".reload", text))
		return false;
	if (error)
		cm_err_set(error, "%s", text);
	return true;
}

int record_change_set(const char *dm_uuid, const char *kind)
{
	return file_set(dm_uuid, ".change", kind);
}

void record_change_get(const char *dm_uuid, char kind[CVW_KIND_BYTES])
{
	char text[TEXT_BYTES] = "";

	(void)text_read(dm_uuid, ".change", text);
	(void)snprintf(kind, CVW_KIND_BYTES, "%.31s", text);
}

bool record_is_changing(const struct record *record)
{
	char kind[CVW_KIND_BYTES];

	record_change_get(record->dm_uuid, kind);
	return record->phase == RECORD_CHANGING || (record->phase == RECORD_ACTIVE && *kind);
}

/* 0 removes the file. */
static void number_write(const char *dm_uuid, const char *suffix, uint32_t value, uint64_t end_ms)
{
	char text[48];

	(void)snprintf(text, sizeof(text), "%llu %u", (unsigned long long)end_ms, value);
	(void)file_set(dm_uuid, suffix, value ? text : NULL);
}

static uint32_t number_read(const char *dm_uuid, const char *suffix)
{
	char text[TEXT_BYTES], *rest;

	if (text_read(dm_uuid, suffix, text) || strtoull(text, &rest, 10) < cm_clock_ms())
		return 0;
	return (uint32_t)strtoul(rest, NULL, 10);
}

void record_events_set(const char *dm_uuid, uint32_t event_nr)
{
	number_write(dm_uuid, ".events", event_nr, UINT64_MAX);
}

uint32_t record_events_get(const char *dm_uuid)
{
	return number_read(dm_uuid, ".events");
}

void record_force_set(const char *dm_uuid, uint32_t leg_id, uint64_t end_ms)
{
	number_write(dm_uuid, ".force", leg_id, end_ms);
}

uint32_t record_force_get(const char *dm_uuid)
{
	return number_read(dm_uuid, ".force");
}

void record_each_uuid(void (*fn)(void *ctx, const char *dm_uuid), void *ctx)
{
	DIR_EACH(name, RECORD_DIR)
		if (cvw_dm_uuid_is_valid(name))
			fn(ctx, name);
}

struct record_visitor {
	void (*fn)(void *ctx, const struct record *record);
	void *ctx;
};

static void record_visit(void *ctx, const char *dm_uuid)
{
	const struct record_visitor *visitor = ctx;
	struct record record;

	if (!record_read(dm_uuid, &record))
		visitor->fn(visitor->ctx, &record);
}

void record_each(void (*fn)(void *ctx, const struct record *record), void *ctx)
{
	record_each_uuid(record_visit, &(struct record_visitor){ fn, ctx });
}

static int file_lock(const char *dm_uuid, const char *suffix, unsigned int wait_ms)
{
	int fd = file_lock_wait(record_path(dm_uuid, suffix).text, O_RDWR | O_CREAT, wait_ms);

	return fd == -ETIMEDOUT ? -EAGAIN : fd;
}

int record_lock(const char *dm_uuid, unsigned int wait_ms)
{
	return file_lock(dm_uuid, ".lock", wait_ms);
}

int record_lock_table(const char *dm_uuid, struct cm_errmsg *err)
{
	int fd = file_lock(dm_uuid, ".table_lock", TABLE_WAIT_MS);

	if (fd < 0)
		cm_err_set(err, "a reload of the mirror's table has not finished on this node");
	return fd;
}

/* Under the lock, because a reload that is already running would remove the marker. */
void record_reload_request(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	int fd = record_lock_table(dm_uuid, &ignored);

	if (!record_reload_is_due(dm_uuid, NULL))
		record_reload_set(dm_uuid, "");
	if (fd >= 0)
		(void)close(fd);
}
