/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/pool_devices.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/sysfs.h"
#include "lib/device/dm_auto.h"
#include "lib/store/bdev.h"

#define BLOCK_BYTES		4096U	/* of dm-thin's metadata */
#define BLOCK_SECT		8U
#define MAGIC_OFFSET		32U	/* in the superblock */
#define MAGIC			27022010U
#define REMOVE_RETRY_MS		5000U

enum table_kind { TABLE_THIN, TABLE_STANDBY, TABLE_ERROR };

static const char *const target_of[] = {
	[TABLE_THIN] = "thin", [TABLE_STANDBY] = POOL_STANDBY_TARGET, [TABLE_ERROR] = "error",
};

struct table {
	char type[32], params[DMDEV_PARAMS_BYTES];
	uint64_t len_sect;
};

/* A device that a table names. */
struct lower {
	char number[24];
	uint64_t len_sect;
};

#define for_each_volume(at, pool) for (const struct pool_volume *(at) = (pool)->volume; \
				       (at) < (pool)->volume + (pool)->volume_count; (at)++)

struct pool_device pool_device_of(const char *pool_dm_uuid)
{
	struct pool_device device;

	(void)snprintf(device.uuid, sizeof(device.uuid), "%s" POOL_LAYER, pool_dm_uuid);
	return device;
}

bool pool_device_exists(const char *pool_dm_uuid)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	return !dmdev_info(pool_device_of(pool_dm_uuid).uuid, &info, &ignored) &&
	       info.has_live_table;
}

static int lower_find(const struct pool_record *pool, const char *dm_uuid, struct lower *lower,
		      struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = dmdev_info(dm_uuid, &info, err);

	if (r)
		return r;
	if (!info.has_live_table) {
		cm_err_set(err, "a device below thin pool %s/%s is not active on this node",
			   pool->vg, pool->name);
		return -ENODEV;
	}
	(void)snprintf(lower->number, sizeof(lower->number), "%u:%u", info.dev.major,
		       info.dev.minor);
	lower->len_sect = cm_sysfs_number("/sys/dev/block/%s/size", lower->number);
	return 0;
}

static int lower_open(const struct pool_record *pool, const char *dm_uuid, int flags, int *fd,
		      struct cm_errmsg *err)
{
	struct lower lower;

	return lower_find(pool, dm_uuid, &lower, err) ?: bdev_open(lower.number, flags, fd, err);
}

/* ---- the pool ---- */

static int status_parse(const struct pool_record *pool, const char *line,
			struct pool_status *status)
{
	DM_POOL_AUTO *mem = dm_pool_create("status", 512);
	struct dm_status_thin_pool *s;

	if (!mem || !dm_get_status_thin_pool(mem, line, &s))
		return -EIO;
	*status = (struct pool_status){
		.transaction_id = s->transaction_id,
		.usage = { pool->chunk_sect, s->total_data_blocks * pool->chunk_sect,
			   s->used_data_blocks * pool->chunk_sect,
			   s->total_metadata_blocks * BLOCK_SECT,
			   s->used_metadata_blocks * BLOCK_SECT, pool->volume_count },
		.is_broken = s->error || s->fail || s->read_only || s->needs_check,
		.is_full = s->out_of_data_space,
		.is_waiting = s->out_of_data_space && !s->error_if_no_space,
	};
	return 0;
}

static int status_ask(const struct pool_record *pool, typeof(dmdev_status) *ask,
		      struct pool_status *status, struct cm_errmsg *err)
{
	char line[DMDEV_PARAMS_BYTES];

	if (ask(pool_device_of(pool->dm_uuid).uuid, line) && !status_parse(pool, line, status))
		return 0;
	cm_err_set(err, "cannot read the status of thin pool %s/%s", pool->vg, pool->name);
	return -EIO;
}

int pool_status_read(const struct pool_record *pool, struct pool_status *status,
		     struct cm_errmsg *err)
{
	return status_ask(pool, dmdev_status, status, err);
}

/* dm-thin raises an event when the free chunks fall to the number in the table. */
static int pool_table_build(const struct pool_record *pool, struct table *table,
			    uint64_t *metadata_sect, struct cm_errmsg *err)
{
	const struct autoextend_policy policy = { pool->growth_threshold, pool->growth_percent };
	struct lower data, metadata;
	uint64_t reserve_sect;
	int r = lower_find(pool, pool->data_dm_uuid, &data, err) ?:
		lower_find(pool, pool->metadata_dm_uuid, &metadata, err);

	if (r)
		return r;
	*metadata_sect = MIN(metadata.len_sect, POOL_METADATA_MAX_SECT);
	table->len_sect = data.len_sect;
	reserve_sect = pool_reserve_sect(&policy, data.len_sect - data.len_sect % pool->chunk_sect);
	(void)snprintf(table->params, sizeof(table->params), "%s %s %" PRIu32 " %" PRIu64 " %s",
		       metadata.number, data.number, pool->chunk_sect,
		       reserve_sect / pool->chunk_sect, pool->features);
	return 0;
}

/* dm-thin notices a larger mirror only when it gets a new table. */
static int pool_table_set(const struct pool_record *pool, const struct pool_usage *running,
			  uint32_t *cookie, struct cm_errmsg *err)
{
	const struct pool_device device = pool_device_of(pool->dm_uuid);
	char name[POOL_NAME_BYTES + sizeof(POOL_LAYER)];
	struct dmdev_target target = { .type = "thin-pool" };
	struct dmdev_create create = {
		.dm_name = name, .dm_uuid = device.uuid, .is_hidden = true, .target_count = 1,
		.target = &target, .cookie = cookie,
	};
	uint64_t metadata_sect;
	struct table table;
	int r = pool_table_build(pool, &table, &metadata_sect, err);

	if (r)
		return r;
	(void)snprintf(name, sizeof(name), "%s" POOL_LAYER, pool->dm_name);
	target.len_sect = table.len_sect;
	target.params = table.params;
	if (!running)
		return dmdev_create(&create, &(struct mir_dev){}, err);
	if (running->data_sect + pool->chunk_sect > table.len_sect &&
	    running->metadata_sect + BLOCK_SECT > metadata_sect)
		return 0;
	return dmdev_swap(&create, err);
}

int pool_devices_create(const struct pool_record *pool, uint32_t *cookie, struct cm_errmsg *err)
{
	int r = pool_table_set(pool, NULL, cookie, err);

	if (r && r != -ENODEV)
		cm_err_set(err, "dm-thin refuses pool %s/%s: see the kernel's log, and run "
			   "lvconvert --repair on it if its metadata is damaged",
			   pool->vg, pool->name);
	return r;
}

int pool_devices_remove(const struct pool_record *pool, uint32_t *cookie, struct cm_errmsg *err)
{
	return dmdev_remove(pool_device_of(pool->dm_uuid).uuid, REMOVE_RETRY_MS, cookie, err);
}

/* dm-thin would format a superblock of zeros, and so forget all volumes. */
static bool superblock_is_usable(const struct pool_record *pool, const uint8_t *block)
{
	static const uint8_t zeros[BLOCK_BYTES];
	uint64_t magic;

	memcpy(&magic, block + MAGIC_OFFSET, sizeof(magic));
	return le64toh(magic) == MAGIC || (pool->is_new && !memcmp(block, zeros, BLOCK_BYTES));
}

int pool_devices_rewrite(const struct pool_record *pool, struct cm_errmsg *err)
{
	alignas(BLOCK_BYTES) uint8_t block[BLOCK_BYTES];
	int fd, r = lower_open(pool, pool->metadata_dm_uuid, O_RDWR | O_DIRECT | O_DSYNC, &fd, err);

	if (r)
		return r;
	if (pread(fd, block, sizeof(block), 0) != sizeof(block))
		r = -EIO;
	else if (!superblock_is_usable(pool, block))
		r = -EUCLEAN;
	if (!r && pwrite(fd, block, sizeof(block), 0) != sizeof(block))
		r = -EIO;
	(void)close(fd);
	cm_err_set(err, "the metadata of thin pool %s/%s is %s", pool->vg, pool->name,
		   r == -EIO ? "not accessible" : "damaged: run lvconvert --repair on it");
	return r;
}

/* A status with a flush commits, but only if a mapping has changed. Then it alone flushes data. */
int pool_devices_commit(const struct pool_record *pool, struct cm_errmsg *err)
{
	struct pool_status status;
	bool is_flushed;
	int fd, r = lower_open(pool, pool->data_dm_uuid, O_RDONLY, &fd, err);

	if (r)
		return r;
	is_flushed = !fsync(fd);
	(void)close(fd);
	r = is_flushed ? status_ask(pool, dmdev_status_flushing, &status, err) : 0;
	if (r || (is_flushed && !status.is_broken))
		return r;
	cm_err_set(err, "thin pool %s/%s cannot write its %s", pool->vg, pool->name,
		   is_flushed ? "metadata" : "data");
	return -EROFS;
}

/* ---- the volumes ---- */

static int volume_table_build(const struct pool_record *pool, const struct pool_volume *volume,
			      enum table_kind kind, struct table *table, struct cm_errmsg *err)
{
	struct lower first, second, template = {};
	const char *space = *volume->template_dm_uuid ? " " : "";
	int r = 0;

	*table = (struct table){ .len_sect = volume->len_sect };
	(void)snprintf(table->type, sizeof(table->type), "%s", target_of[kind]);
	if (kind == TABLE_ERROR)
		return 0;
	if (*volume->template_dm_uuid)
		r = lower_find(pool, volume->template_dm_uuid, &template, err);
	if (!r && kind == TABLE_THIN)
		r = lower_find(pool, pool_device_of(pool->dm_uuid).uuid, &first, err);
	else if (!r)
		r = lower_find(pool, pool->data_dm_uuid, &first, err) ?:
		    lower_find(pool, pool->metadata_dm_uuid, &second, err);
	if (r)
		return r;
	if (kind == TABLE_THIN)
		(void)snprintf(table->params, sizeof(table->params), "%s %" PRIu32 "%s%s",
			       first.number, volume->device_id, space, template.number);
	else
		(void)snprintf(table->params, sizeof(table->params), "%" PRIu32 " %s %s%s%s",
			       pool->chunk_sect, first.number, second.number, space,
			       template.number);
	return 0;
}

/* A probe by udev would read the volume, and so fetch the pool. */
static int volume_table_load(const struct pool_volume *volume, const struct table *table,
			     const char *new_name, uint32_t *cookie, struct cm_errmsg *err)
{
	const struct dmdev_create create = {
		.dm_name = new_name ?: volume->name, .dm_uuid = volume->dm_uuid,
		.is_unprobed = strcmp(table->type, target_of[TABLE_THIN]) != 0,
		.is_read_only = volume->is_read_only, .cookie = cookie, .target_count = 1,
		.target = &(struct dmdev_target){ 0, table->len_sect, table->type, table->params },
	};

	return new_name ? dmdev_create(&create, &(struct mir_dev){}, err) :
			  dmdev_swap(&create, err);
}

int pool_volume_create(const struct pool_record *pool, const struct pool_volume *volume,
		       const char *dm_name, bool is_owner, uint32_t *cookie, struct cm_errmsg *err)
{
	struct dmdev_info info;
	struct table table;
	int r = dmdev_info(volume->dm_uuid, &info, err);

	if (r || info.has_live_table)
		return r;
	return dmdev_remove(volume->dm_uuid, REMOVE_RETRY_MS, cookie, err) ?:
	       volume_table_build(pool, volume, is_owner ? TABLE_THIN : TABLE_STANDBY, &table,
				  err) ?:
	       volume_table_load(volume, &table, dm_name, cookie, err);
}

static int volume_switch(const struct pool_record *pool, const struct pool_volume *volume,
			 enum table_kind kind, uint32_t *cookie, struct cm_errmsg *err)
{
	struct table live, wanted;
	struct dmdev_info info;
	int r = dmdev_info(volume->dm_uuid, &info, err);

	if (r || !info.has_live_table)
		return r;
	r = dmdev_table(volume->dm_uuid, live.type, live.params, &live.len_sect, err);
	if (r || !strcmp(live.type, target_of[TABLE_ERROR]))
		return r;
	r = volume_table_build(pool, volume, kind, &wanted, err);
	if (r || (!info.is_suspended && info.is_read_only == volume->is_read_only &&
		  live.len_sect == wanted.len_sect && !strcmp(live.type, wanted.type) &&
		  !strcmp(live.params, wanted.params)))
		return r;
	return volume_table_load(volume, &wanted, NULL, cookie, err);
}

static int volumes_switch(const struct pool_record *pool, enum table_kind kind, uint32_t *cookie,
			  struct cm_errmsg *err)
{
	int r = 0;

	for_each_volume(volume, pool)
		r = r ?: volume_switch(pool, volume, kind, cookie, err);
	return r;
}

/* A pool that has failed takes no new table. */
int pool_devices_run(const struct pool_record *pool, uint32_t *cookie, struct cm_errmsg *err)
{
	struct pool_status status;
	int r = pool_status_read(pool, &status, err);

	if (!r && status.usage.data_sect)
		r = pool_table_set(pool, &status.usage, cookie, err);
	return r ?: volumes_switch(pool, TABLE_THIN, cookie, err);
}

int pool_devices_stand_by(const struct pool_record *pool, uint32_t *cookie, struct cm_errmsg *err)
{
	return volumes_switch(pool, TABLE_STANDBY, cookie, err);
}

int pool_devices_fail(const struct pool_record *pool, uint32_t *cookie, struct cm_errmsg *err)
{
	return volumes_switch(pool, TABLE_ERROR, cookie, err);
}

/* A killed command may have left it frozen. The thaw writes, which a standby table would hold. */
static int volume_suspend(const char *dm_uuid, uint32_t *cookie, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = dmdev_info(dm_uuid, &info, err);

	if (!r && info.is_suspended)
		r = dmdev_clear(dm_uuid, err) ?: dmdev_resume(dm_uuid, cookie, err);
	return r ?: dmdev_suspend(dm_uuid, err);
}

int pool_devices_suspend(const struct pool_record *pool, uint32_t *cookie, struct cm_errmsg *err)
{
	int r = 0;

	for_each_volume(volume, pool)
		if (!r && dmdev_is_type(volume->dm_uuid, target_of[TABLE_THIN]))
			r = volume_suspend(volume->dm_uuid, cookie, err);
	return r;
}

int pool_devices_inspect(const struct pool_record *pool, bool *has_pool, bool *has_waiting_io,
			 struct cm_errmsg *err)
{
	char held[DMDEV_PARAMS_BYTES];
	struct dmdev_info info;
	uint32_t cookie = 0;
	int r = dmdev_info(pool_device_of(pool->dm_uuid).uuid, &info, err);

	if (!r && info.exists && !info.has_live_table)	/* A killed step has left it. */
		r = pool_devices_remove(pool, &cookie, err);
	dmdev_udev_wait(&cookie);
	if (r)
		return r;
	*has_pool = info.has_live_table;
	*has_waiting_io = false;
	for_each_volume(volume, pool)
		*has_waiting_io |= dmdev_is_type(volume->dm_uuid, POOL_STANDBY_TARGET) &&
				   dmdev_status(volume->dm_uuid, held) && strcmp(held, "0") != 0;
	return 0;
}
