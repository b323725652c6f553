/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/pool_record.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/file_lock.h"
#include "lib/daemon/paths.h"

#define POOLS_DIR	CM_RUN_DIR "/pools"
#define NO_TEMPLATE	"-"

static const char *const lock_suffix[] = {
	[POOL_LOCK_TASK] = ".task", [POOL_LOCK_PIN] = ".pin", [POOL_LOCK_DEVICES] = ".devices",
};

struct path {
	char text[sizeof(POOLS_DIR) + POOL_DM_UUID_BYTES + 16];
};

static struct path path_of(const char *dm_uuid, const char *suffix)
{
	struct path path;

	(void)snprintf(path.text, sizeof(path.text), POOLS_DIR "/%.68s%.15s", dm_uuid, suffix);
	return path;
}

/* ---- the volumes ---- */

struct pool_volume *pool_record_volume(const struct pool_record *record, const char *dm_uuid)
{
	for (size_t i = 0; i < record->volume_count; i++)
		if (!strcmp(record->volume[i].dm_uuid, dm_uuid))
			return &record->volume[i];
	return NULL;
}

struct pool_volume *pool_record_add(struct pool_record *record, const char *dm_uuid)
{
	struct pool_volume *volume = pool_record_volume(record, dm_uuid);

	if (volume)
		return volume;
	record->volume = reallocarray(record->volume, record->volume_count + 1, sizeof(*volume));
	CM_ASSERT(record->volume);
	volume = &record->volume[record->volume_count++];
	*volume = (struct pool_volume){};
	(void)snprintf(volume->dm_uuid, sizeof(volume->dm_uuid), "%s", dm_uuid);
	return volume;
}

void pool_record_drop(struct pool_record *record, struct pool_volume *volume)
{
	*volume = record->volume[--record->volume_count];
}

void pool_record_free(struct pool_record *record)
{
	free(record->volume);
	*record = (struct pool_record){};
}

/* ---- the file has a line for the pool, and one for each volume ---- */

static bool pool_parse(const char *line, struct pool_record *r)
{
	int is_new = 0, is_held = 0;
	int count = sscanf(line, "pool %68s %127s %127s %127s %127s %68s %68s %" SCNu32 " %d %d"
			   " %" SCNd64 " %" SCNd64 " %" SCNu64 " %63[^\n]", r->dm_uuid, r->vg,
			   r->name, r->dm_name, r->vg_lock_args, r->data_dm_uuid,
			   r->metadata_dm_uuid, &r->chunk_sect, &is_new, &is_held,
			   &r->growth_threshold, &r->growth_percent, &r->virtual_sect, r->features);

	r->is_new = is_new;
	r->is_held = is_held;
	return count == 14 && r->chunk_sect;
}

static bool volume_parse(const char *line, struct pool_record *record)
{
	struct pool_volume v = {};
	int is_read_only, is_exclusive;

	if (sscanf(line, "volume %68s %127s %38s %68s %" SCNu64 " %" SCNu32 " %d %d", v.dm_uuid,
		   v.name, v.lv_uuid, v.template_dm_uuid, &v.len_sect, &v.device_id, &is_read_only,
		   &is_exclusive) != 8)
		return false;
	if (!strcmp(v.template_dm_uuid, NO_TEMPLATE))
		*v.template_dm_uuid = '\0';
	v.is_read_only = is_read_only;
	v.is_exclusive = is_exclusive;
	*pool_record_add(record, v.dm_uuid) = v;
	return true;
}

int pool_record_read(const char *dm_uuid, struct pool_record *record)
{
	char *text = file_text(path_of(dm_uuid, "").text), *rest = text;
	struct pool_record read = {};
	bool is_valid;

	if (!text)
		return -ENOENT;
	is_valid = pool_parse(strsep(&rest, "\n"), &read);
	while (is_valid && rest && *rest)
		is_valid = volume_parse(strsep(&rest, "\n"), &read);
	free(text);
	pool_record_free(is_valid ? record : &read);
	if (is_valid)
		*record = read;
	return is_valid ? 0 : -EBADMSG;
}

int pool_record_write(const struct pool_record *r, struct cm_errmsg *err)
{
	char *text = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);
	int result = -ENOMEM;

	if (out) {
		(void)fprintf(out, "pool %s %s %s %s %s %s %s %" PRIu32 " %d %d %" PRId64 " %"
			      PRId64 " %" PRIu64 " %s\n", r->dm_uuid, r->vg, r->name, r->dm_name,
			      r->vg_lock_args, r->data_dm_uuid, r->metadata_dm_uuid, r->chunk_sect,
			      r->is_new, r->is_held, r->growth_threshold, r->growth_percent,
			      r->virtual_sect, r->features);
		for (const struct pool_volume *v = r->volume; v < r->volume + r->volume_count; v++)
			(void)fprintf(out, "volume %s %s %s %s %" PRIu64 " %" PRIu32 " %d %d\n",
				      v->dm_uuid, v->name, v->lv_uuid,
				      *v->template_dm_uuid ? v->template_dm_uuid : NO_TEMPLATE,
				      v->len_sect, v->device_id, v->is_read_only, v->is_exclusive);
		if (!fclose(out))
			result = file_replace(POOLS_DIR, r->dm_uuid, FILE_CACHED, text, size);
	}
	free(text);
	if (result)
		cm_err_set(err, "cannot write to " POOLS_DIR ": %s", cm_strerror(result));
	return result;
}

void pool_record_remove(const char *dm_uuid)
{
	(void)unlink(path_of(dm_uuid, "").text);
	for (size_t i = CM_ARRAY_COUNT(lock_suffix); i-- > 0;)
		(void)unlink(path_of(dm_uuid, lock_suffix[i]).text);
}

void pool_record_each(void (*fn)(void *ctx, const char *dm_uuid), void *ctx)
{
	DIR_EACH(name, POOLS_DIR)
		if (strlen(name) == POOL_DM_UUID_BYTES - 1)
			fn(ctx, name);
}

int pool_record_find(const char *dm_uuid, struct pool_record *record)
{
	if (!pool_record_read(dm_uuid, record))
		return 0;
	DIR_EACH(name, POOLS_DIR)
		if (strlen(name) == POOL_DM_UUID_BYTES - 1 && !pool_record_read(name, record) &&
		    pool_record_volume(record, dm_uuid))
			return 0;
	pool_record_free(record);
	return -ENOENT;
}

/* ---- locks ---- */

int pool_lock(const char *dm_uuid, enum pool_file_lock lock, unsigned int wait_ms,
	      struct cm_errmsg *err)
{
	int fd;

	(void)mkdir(CM_RUN_DIR, 0700);
	(void)mkdir(POOLS_DIR, 0700);
	fd = file_lock_wait(path_of(dm_uuid, lock_suffix[lock]).text, O_RDWR | O_CREAT, wait_ms);
	if (fd == -ETIMEDOUT)
		cm_err_set(err, "other work on its pool has not finished on this node");
	else if (fd < 0)
		cm_err_set(err, "cannot write to " POOLS_DIR ": %s", cm_strerror(fd));
	return fd;
}

bool pool_is_pinned(const char *dm_uuid)
{
	int fd = open(path_of(dm_uuid, lock_suffix[POOL_LOCK_PIN]).text, O_RDONLY | O_CLOEXEC);
	bool is_pinned;

	if (fd < 0)
		return false;
	is_pinned = flock(fd, LOCK_SH | LOCK_NB) != 0;
	(void)close(fd);
	return is_pinned;
}
