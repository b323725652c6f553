/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_io.c - pages under way to and from the log device.
 *
 * A write that fails is tried again a few times: a FLUSH error is final for a table (the kernel
 * then holds its writes until the mirror is changed), so a path that comes back in seconds must
 * not cause one. After that the log is failed on this node, until cml_probe.c finds it well.
 *
 * A log has many pages under way only now and then, when it is opened or a slot is merged. So it
 * owns few buffers, and borrows more from the node. One whose device hangs may keep what it has
 * borrowed for ever; the others go on with their own, and whoever finds no buffer has a request
 * under way whose end brings one (hazard D11). Nobody gets more than he leaves, so it takes eight
 * large logs that hang to empty the pool.
 */
#include "lib/core/cml_int.h"

#include <stdlib.h>
#include <string.h>

/* For the leg record, for which all other writes may wait, and for one that hangs on a copy. */
#define RECORD_BUFFERS 2u

static uint8_t *pages_alloc(uint32_t count)
{
	size_t bytes = (size_t)count * DISK_PAGE_BYTES;
	uint8_t *mem = aligned_alloc(DISK_PAGE_BYTES, bytes);

	return mem ? memset(mem, 0, bytes) : NULL;
}

int cml_io_alloc(struct cml *log)
{
	uint32_t i;

	log->io_mem = pages_alloc(CML_IO_OWN);
	if (!log->io_mem)
		return -ENOMEM;
	for (i = 0; i < CML_IO_OWN; i++)
		log->io[i].page = log->io_mem + i * DISK_PAGE_BYTES;
	return 0;
}

int cmn_pool_alloc(struct cmn_pool *pool, uint32_t page_count)
{
	if (!page_count)
		return 0;
	pool->mem = pages_alloc(page_count);
	pool->free = calloc(page_count, sizeof(*pool->free));
	if (!pool->mem || !pool->free)
		return -ENOMEM;
	for (; pool->free_count < page_count; pool->free_count++)
		pool->free[pool->free_count] = pool->mem + pool->free_count * DISK_PAGE_BYTES;
	return 0;
}

void cmn_pool_free(struct cmn_pool *pool)
{
	free(pool->mem);
	free(pool->free);
}

static uint32_t own_free_count(const struct cml *log)
{
	uint32_t i, count = 0;

	for (i = 0; i < CML_IO_OWN; i++)
		count += !log->io[i].is_used;
	return count;
}

uint32_t cml_io_room(const struct cml *log)
{
	uint32_t own = own_free_count(log), left = log->cmn->pool.free_count;
	uint32_t borrowed = log->io_busy - (CML_IO_OWN - own);
	uint32_t room = own + (left > borrowed ? (left - borrowed + 1) / 2 : 0);

	if (room > CML_IO_MAX - log->io_busy)
		room = CML_IO_MAX - log->io_busy;
	for (uint32_t i = 0; i < RECORD_BUFFERS; i++)
		room -= !log->io[i].is_used;
	return room;
}

struct cml_io *cml_io_get(struct cml *log, enum cml_io_kind kind, uint32_t arg)
{
	struct cmn_pool *pool = &log->cmn->pool;
	struct cml_io *io;
	uint32_t i = kind != CML_IO_RECORD ? RECORD_BUFFERS : 0;

	while (i < CML_IO_MAX && log->io[i].is_used)
		i++;
	if (i >= CML_IO_OWN && !cml_io_room(log))
		return NULL;
	io = &log->io[i];
	if (i >= CML_IO_OWN) {
		CM_ASSERT(pool->free_count);
		io->page = pool->free[--pool->free_count];
	}
	io->is_used = true;
	io->kind = kind;
	io->arg = arg;
	io->tries = io->sent = 0;
	io->retry_ms = 0;
	io->len_bytes = DISK_PAGE_BYTES;
	log->io_busy++;
	return io;
}

static void io_put(struct cml *log, struct cml_io *io)
{
	struct cmn_pool *pool = &log->cmn->pool;

	CM_ASSERT(io->is_used);
	io->is_late = io->pending;
	if (io->is_late)
		return;
	io->is_used = false;
	log->io_busy--;
	if (io < &log->io[CML_IO_OWN])
		return;
	pool->free[pool->free_count++] = io->page;
	io->page = NULL;
}

uint32_t cml_io_busy(const struct cml *log)
{
	return log->io_busy;
}

bool cml_io_changes_log(const struct cml_io *io)
{
	return io->is_used && io->is_write && io->kind != CML_IO_TEST;
}

bool cml_io_has_write(const struct cml *log)
{
	for (uint32_t i = 0; i < CML_IO_MAX; i++)
		if (cml_io_changes_log(&log->io[i]))
			return true;
	return false;
}

bool cml_io_has(const struct cml *log, enum cml_io_kind kind)
{
	for (uint32_t i = 0; i < CML_IO_MAX; i++)
		if (log->io[i].is_used && !log->io[i].is_late && log->io[i].kind == kind)
			return true;
	return false;
}

uint32_t cml_io_late_copies(const struct cml *log)
{
	uint32_t copies = 0;

	for (uint32_t i = 0; log->io_busy && i < CML_IO_MAX; i++)
		copies |= log->io[i].is_late ? log->io[i].pending : 0;
	return copies;
}

static struct disk_page_id page_id(const struct cml *log, uint32_t area, uint32_t page_nr)
{
	return (struct disk_page_id){
		.epoch = log->epoch,
		.uuid_hash = log->uuid_hash,
		.area = area,
		.page_nr = page_nr,
	};
}

int cml_page_check(const struct cml *log, uint32_t area, uint32_t page_nr, const uint8_t *page)
{
	struct disk_page_id id = page_id(log, area, page_nr);

	return disk_page_check(&log->geom, &id, page);
}

void cml_page_encode(const struct cml *log, uint32_t area, uint32_t page_nr,
		     const struct bits *map, uint8_t *page)
{
	struct disk_page_id id = page_id(log, area, page_nr);

	disk_page_encode(&log->geom, &id, map, page);
}

static void submit_to(struct cml *log, struct cml_io *io, uint32_t copies)
{
	struct cmn_effect fx = {
		.type = io->is_write ? CMN_FX_DISK_WRITE : CMN_FX_DISK_READ,
		.log = log,
		.off = io->off,
		.buf = io->page,
		.len_bytes = io->len_bytes,
	};

	CM_ASSERT(!log->cfg.is_core && copies);
	io->retry_ms = 0;
	io->is_old = false;
	io->sent = io->pending = copies;
	for_each_leg(nr, copies) {
		fx.leg = nr;
		fx.id = (uint64_t)nr * CML_IO_MAX + (uint64_t)(io - log->io);
		log->cmn->emit(log->cmn->host, &fx);
	}
}

/* A write that is tried again goes only where it has failed. */
static void submit(struct cml *log, struct cml_io *io)
{
	uint32_t copies = io->retry_ms ? io->failed : legs_io_copies(log, io);

	io->failed = 0;
	submit_to(log, io, io->is_write ? copies : legs_io_next_read(log, io));
}

void cml_io_read(struct cml *log, struct cml_io *io, uint64_t off)
{
	io->is_write = false;
	io->off = off;
	log->stats.reads++;
	submit(log, io);
}

void cml_io_write(struct cml *log, struct cml_io *io, uint64_t off)
{
	io->is_write = true;
	io->off = off;
	submit(log, io);
}

static void failed(struct cml *log, const struct cml_io *io, int result)
{
	if (log->log_failed)
		return;
	cmn_journal(log->cmn, log, CMN_LG_ERR,
		    "log device: %s at byte %llu failed (%s): the log is failed on this node; "
		    "repair the mirror's log",
		    io->is_write ? "write" : "read", (unsigned long long)io->off,
		    cm_strerror(result));
	cml_log_failed(log);
}

/*
 * A bitmap that cannot be read says that all is dirty, and is written again, which a disk can do
 * that has lost a sector. Of the superblock there are two. Without block 0 nobody knows whose the
 * device is.
 */
static bool does_without(const struct cml_io *io)
{
	return !io->is_write && io->off;
}

static bool try_again(struct cml *log, struct cml_io *io)
{
	/* A missing copy must not delay the others. */
	if (io->kind == CML_IO_CHECK ||
	    (io->kind == CML_IO_SURVEY && legs_are_several(log->legs.set.logs)))
		return false;
	/* We have lost a split of the storage link, and the other site's writes wait for this. */
	if (io->kind == CML_IO_RECORD && legs_is_removing(log) &&
	    (io->failed & log->legs.set.images))
		return false;
	if (io->tries >= CML_DISK_RETRIES)
		return false;
	if (!io->tries++)
		cmn_journal(log->cmn, log, CMN_LG_WARN,
			    "log device: %s at byte %llu failed; trying again",
			    io->is_write ? "write" : "read", (unsigned long long)io->off);
	io->retry_ms = log->cmn->now_ms + CML_DISK_RETRY_MS;
	return true;
}

static void write_done(struct cml *log, struct cml_io *io)
{
	switch (io->kind) {
	case CML_IO_SLOT:
		cml_slot_done(log, io);
		break;
	case CML_IO_OOS:
		cml_oos_done(log, io);
		break;
	case CML_IO_SB:
		cml_sb_done(log, io);
		break;
	case CML_IO_OPEN:
		cml_open_done(log, io, 0);
		break;
	case CML_IO_MERGE_CLEAR:
		cml_merge_done(log, io, 0);
		break;
	case CML_IO_EXPORT:
		cml_export_done(log, io);
		break;
	case CML_IO_RECORD:
		legs_record_written(log, io);
		break;
	case CML_IO_COPY:
		break;
	default:
		CM_UNREACHABLE();
	}
}

static void read_done(struct cml *log, struct cml_io *io, int result)
{
	switch (io->kind) {
	case CML_IO_OPEN:
		cml_open_done(log, io, result);
		break;
	case CML_IO_SLOT_READ:
		cml_slot_read_done(log, io, result);
		break;
	case CML_IO_TAKEOVER:
		cml_take_done(log, io, result);
		break;
	case CML_IO_MERGE_READ:
		cml_merge_done(log, io, result);
		break;
	case CML_IO_SURVEY:
		legs_survey_done(log, io, result);
		break;
	case CML_IO_CHECK:
		legs_check_done(log, io, result);
		break;
	default:
		CM_UNREACHABLE();
	}
}

static void finish(struct cml *log, struct cml_io *io, int result)
{
	if (io->kind == CML_IO_PROBE) {
		io_put(log, io);
		cml_probe_done(log, result);
		return;
	}
	if (result && try_again(log, io))
		return;
	if (result && !does_without(io))
		failed(log, io, result);
	if (!io->is_write)
		read_done(log, io, result);
	else if (!result)
		write_done(log, io);
	/* else: what it should have made durable never is; its page stays marked as under way */
	io_put(log, io);
}

static void write_ended(struct cml *log, struct cml_io *io)
{
	io->failed &= legs_io_copies(log, io);
	if (!io->failed) {
		finish(log, io, 0);
		return;
	}
	switch (legs_write_failed(log, io->failed, io->error)) {
	case LEGS_IO_FAILED:
		finish(log, io, io->error);
		break;
	case LEGS_IO_HELD:
		io->retry_ms = log->cmn->now_ms + CML_DISK_RETRY_MS;
		break;
	case LEGS_IO_DROPPED:
		io_put(log, io);
		break;
	}
}

void cml_io_done(struct cml *log, uint64_t id, int result)
{
	struct cml_io *io = &log->io[id % CML_IO_MAX];
	uint32_t copy;

	CM_ASSERT(id / CML_IO_MAX < LEGS_MAX);
	copy = leg_bit((uint32_t)(id / CML_IO_MAX));
	CM_ASSERT(io->is_used && (io->pending & copy));
	io->pending &= ~copy;
	if (io->is_late) {
		io_put(log, io);
		return;
	}
	if (io->kind == CML_IO_TEST) {
		io_put(log, io);
		legs_test_done(log, io->arg, result);
		return;
	}
	if (result && (!io->failed || !legs_write_may_land(io->error)))
		io->error = result;
	if (result)
		io->failed |= copy;
	if (io->pending)
		return;
	if (io->is_write)
		write_ended(log, io);
	else if (result && legs_io_next_read(log, io))
		submit_to(log, io, legs_io_next_read(log, io));
	else
		finish(log, io, result);
}

void cml_io_pump(struct cml *log)
{
	if (!log->io_busy)
		return;
	for (struct cml_io *io = log->io; io < log->io + CML_IO_MAX; io++) {
		if (!io->is_used || !io->is_write || io->is_late)
			continue;
		if (io->retry_ms)
			io->failed &= legs_io_copies(log, io);
		/* A dropped copy may hang, and the commit that drops it may wait for this write. */
		if (!((io->failed | io->pending) & legs_io_copies(log, io)))
			finish(log, io, 0);
	}
}

void cml_io_timer(struct cml *log)
{
	uint32_t i;

	for (i = 0; i < CML_IO_MAX; i++)
		if (log->io[i].is_used && log->io[i].retry_ms &&
		    log->cmn->now_ms >= log->io[i].retry_ms)
			submit(log, &log->io[i]);
}
