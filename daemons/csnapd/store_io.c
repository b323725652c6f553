/* SPDX-License-Identifier: GPL-2.0-only */
/* store_io.c - see store_io.h. */
#include "daemons/csnapd/store_io.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/file.h"
#include "base/sysfs.h"

#define HUNG_MS	10000u	/* as for a mirror leg */

CM_STATIC_ASSERT(SNAP_COPIES_MAX <= CSNAP_COPIES_MAX);
CM_STATIC_ASSERT(SNAP_COPY_EXTENTS_MAX <= CSNAP_EXTENTS_MAX);
CM_STATIC_ASSERT(SNAP_COPY_SECT_MAX * 512 <= CSNAP_IO_BYTES_MAX);

static int submit(struct ksnap *ksnap, const struct snap_effect *effect)
{
	struct csnap_extent extents[SNAP_COPY_EXTENTS_MAX];

	if (effect->type == SNAP_FX_READ)
		return ksnap_read(ksnap, effect->io, effect->offset_bytes, effect->buf,
				  effect->len_bytes);
	if (effect->type == SNAP_FX_WRITE)
		return ksnap_write(ksnap, effect->io, effect->offset_bytes, effect->buf,
				   effect->len_bytes);
	CM_ASSERT(effect->extent_count > 0);
	for (uint32_t i = 0; i < effect->extent_count; i++)
		extents[i] = (struct csnap_extent){
			.origin_sect = effect->extents[i].origin_sect,
			.store_sect = effect->extents[i].store_sect,
			.len_sect = effect->extents[i].len_sect,
		};
	return ksnap_copy(ksnap, effect->io, extents, effect->extent_count);
}

void store_io_submit(struct store_io *io, const struct snap_effect *effect)
{
	int r = submit(io->instance->ksnap, effect);

	if (r) {
		instance_log(io->instance, LG_ERR, "the kernel refused I/O to the store: %s",
			     cm_strerror(r));
		snap_io_done(io->instance->snap, effect->io, SNAP_IO_STORE_ERROR);
	} else if (!io->in_flight++) {
		io->progress_ms = loop_now_ms(io->instance->loop);
	}
}

void store_io_complete(struct store_io *io, const struct csnap_event *event)
{
	enum snap_io_result result = SNAP_IO_STORE_ERROR;

	if (event->type == CSNAP_EVENT_IO_DONE)
		result = SNAP_IO_OK;
	else if (event->error == -EAGAIN)
		result = SNAP_IO_CUT_OFF;
	else if (event->type == CSNAP_EVENT_ORIGIN_ERROR)
		result = SNAP_IO_ORIGIN_ERROR;
	io->in_flight--;
	io->progress_ms = loop_now_ms(io->instance->loop);
	io->waits_for_origin = false;
	snap_io_done(io->instance->snap, event->tag, result);
}

bool store_io_wants_tick(const struct store_io *io)
{
	return io->in_flight || io->is_hung;
}

/* The time during which the store's device was suspended does not count. */
static uint64_t hung_for_ms(struct store_io *io, uint32_t wait_ms)
{
	uint64_t now_ms = loop_now_ms(io->instance->loop);
	char flag;

	if (wait_ms > SNAP_TICK_MS && pread(io->instance->suspended_fd, &flag, 1, 0) == 1 &&
	    flag == '1')
		io->suspended_ms = now_ms;
	return earlier(wait_ms, now_ms - io->suspended_ms);
}

/* A mirror drops the leg that hangs, which takes longer than the limit on its path. */
static bool is_mirrored(const struct instance *instance)
{
	struct stat store;
	char name[256];

	if (fstat(instance->store_fd, &store))
		return false;
	PATH_EACH(path, "/sys/dev/block/%u:%u/slaves/*/dm/name", major(store.st_rdev),
		  minor(store.st_rdev))
		if (cm_sysfs_line(name, sizeof(name), "%s", path) && strstr(name, "_mimage_"))
			return true;
	return false;
}

/* A copy also waits for an origin that is suspended or recovering, so only store I/O counts. */
void store_io_tick(struct store_io *io)
{
	struct instance *instance = io->instance;
	struct csnap_state state;
	bool was_hung = io->is_hung;
	uint64_t hung_ms;

	if (!store_io_wants_tick(io) || ksnap_state(instance->ksnap, &state))
		return;
	hung_ms = hung_for_ms(io, state.store_wait_ms);
	io->is_hung = hung_ms >= HUNG_MS;
	if (io->is_hung && !was_hung)
		instance_log(instance, LG_WARN,
			     "I/O to the snapshot store has hung for %u s: check its PVs",
			     HUNG_MS / 1000);
	else if (was_hung && !io->is_hung)
		instance_log(instance, LG_INFO, "I/O to the snapshot store no longer hangs");
	if (io->is_hung && io->give_up_s && hung_ms / 1000 >= io->give_up_s &&
	    !is_mirrored(instance))
		snap_store_hung(instance->snap);
	if (io->in_flight && !state.store_wait_ms && !io->waits_for_origin &&
	    loop_now_ms(instance->loop) >= io->progress_ms + HUNG_MS) {
		io->waits_for_origin = true;
		instance_log(instance, LG_WARN, "a copy has waited %u s for a read from %s/%s",
			     HUNG_MS / 1000, instance->store.vg, instance->store.origin);
	}
}
