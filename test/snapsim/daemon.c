/* SPDX-License-Identifier: GPL-2.0-only */
/* csnapd: carries out the effects of the state machine, with I/O in interruptible steps. */
#include "test/snapsim/snapsim.h"

#include <string.h>

bool daemon_runs(const struct node *node)
{
	return node->daemon.core && !node->daemon.is_killed;
}

struct snap_status daemon_status(const struct node *node)
{
	struct snap_status status = { .role = SNAP_LEAVING };

	if (daemon_runs(node))
		snap_status(node->daemon.core, &status);
	return status;
}

void daemon_start(struct node *node)
{
	struct snap_config config = {
		.nodeid = node->id,
		.has_fencing = true,
		.label = { "store", "origin" },
		.chunk_sect = world.chunk_sect,
		.origin_sect = (uint64_t)world.origin_chunks * world.chunk_sect,
		.store_sect = node->store_chunks * world.chunk_sect,
	};

	for (uint32_t i = 0; i < SNAP_SECRET_BYTES; i++) {
		config.secrets.agent[i] = random_below(256);
		config.secrets.server[i] = random_below(256);
	}
	CHECK(!snap_create(&config, &node->daemon.core, NULL), "the geometry is accepted");
	snap_set_wait(node->daemon.core, world.is_patient ? UINT32_MAX : random_below(4000));
	snap_set_extend_wait(node->daemon.core,
			     world.extension == EXTENSION_LATE ? random_below(4000) : UINT32_MAX);
	snap_set_fails_reads(node->daemon.core);
	cluster_join(node);
}

void daemon_kill(struct node *node)
{
	node->daemon.is_killed = true;
	for_each_node(other)
		if (other->kernel.server == node)
			other->kernel.server = NULL;
}

void daemon_forget(struct node *node)
{
	bool is_member = node->daemon.is_member;

	daemon_kill(node);
	snap_destroy(node->daemon.core);
	node->daemon = (struct daemon){ .is_member = is_member };
}

static void store_write(const struct node *node, uint64_t offset_bytes, const void *buf,
			size_t len_bytes, bool is_durable)
{
	CHECK(world.lock_holder == node, "only one server writes the store");
	CHECK(offset_bytes + len_bytes <= node->store_chunks * world.chunk_sect * 512,
	      "writes stay within the store");
	disk_write(offset_bytes, buf, len_bytes, is_durable);
}

static bool writes_part_now(const struct io *io)
{
	return io->step == IO_PARTLY_WRITTEN || (io->step == IO_BEGUN && random_below(2));
}

static void copy_step(const struct node *node, struct io *io)
{
	uint64_t *data = io->data;

	for (uint32_t i = 0; i < io->effect.extent_count; i++) {
		const struct snap_extent *extent = &io->effect.extents[i];

		for (uint32_t s = 0; s < extent->len_sect; s += world.chunk_sect, data++)
			if (io->step == IO_ISSUED)
				*data = world.origin[(extent->origin_sect + s) / world.chunk_sect];
			else if (writes_part_now(io))
				store_write(node, (extent->store_sect + s) * 512, data, 8, false);
	}
}

static void write_step(const struct node *node, const struct io *io)
{
	const struct snap_effect *effect = &io->effect;

	if (io->step == IO_ISSUED)
		disk_flush();
	for (uint32_t at = 0; at < effect->len_bytes; at += 512)
		if (io->step == IO_WRITTEN || writes_part_now(io))
			store_write(node, effect->offset_bytes + at, effect->buf + at, 512,
				    io->step == IO_WRITTEN);
	if (io->step == IO_BEGUN || io->step == IO_PARTLY_WRITTEN)
		disk_misses_leg(effect->offset_bytes, effect->len_bytes);
}

static enum snap_io_result path_result(enum path path, enum snap_effect_type type)
{
	if (path == PATH_FAILS || (path == PATH_FLAKY && !random_below(16)) ||
	    (path == PATH_READ_ONLY && type != SNAP_FX_READ))
		return SNAP_IO_STORE_ERROR;
	if (path == PATH_CUT_OFF || (path == PATH_YIELDS && type == SNAP_FX_COPY))
		return SNAP_IO_CUT_OFF;
	return path == PATH_NO_ORIGIN && type == SNAP_FX_COPY ? SNAP_IO_ORIGIN_ERROR : SNAP_IO_OK;
}

static bool is_only_io(const struct node *node, const struct io *io)
{
	for (uint32_t i = 0; i <= SNAP_COPIES_MAX; i++)
		if (&node->daemon.io[i] != io && node->daemon.io[i].step != IO_IDLE)
			return false;
	return true;
}

static void io_step(const struct node *node, struct io *io)
{
	if (io->step == IO_ENDED) {
		if (world.step < io->earliest_end)
			return;
		io->step = IO_IDLE;
		if (daemon_runs(node))
			snap_io_done(node->daemon.core, io->effect.io, io->result);
		return;
	}
	if (node->path == PATH_HANGS) {
		if (daemon_runs(node) && !random_below(8))
			snap_store_hung(node->daemon.core);
		return;
	}
	io->result = path_result(node->path, io->effect.type);
	if (io->result != SNAP_IO_OK) {
		if (world.lock_holder == node && node->path == PATH_FAILS && is_only_io(node, io))
			disk_power_cut();	/* the array has restarted */
		io->step = IO_ENDED;
		return;
	}
	if (io->effect.type == SNAP_FX_COPY)
		copy_step(node, io);
	else if (io->effect.type == SNAP_FX_WRITE)
		write_step(node, io);
	else if (io->step == IO_ISSUED)
		disk_read(io->effect.offset_bytes, io->effect.buf, io->effect.len_bytes);
	io->step++;
}

static bool has_io(const struct daemon *daemon)
{
	for (uint32_t i = 0; i <= SNAP_COPIES_MAX; i++)
		if (daemon->io[i].step != IO_IDLE)
			return true;
	return false;
}

static void carry_out(struct node *node, const struct snap_effect *effect)
{
	struct daemon *daemon = &node->daemon;

	switch (effect->type) {
	case SNAP_FX_MULTICAST:
		cluster_send(node, effect->buf);
		break;
	case SNAP_FX_LOCK:
		daemon->wants_lock = true;
		break;
	case SNAP_FX_UNLOCK:
		cluster_unlock(node);
		break;
	case SNAP_FX_READ_MARK:
		daemon->mark_read = MARK_ASKED;
		break;
	case SNAP_FX_WRITE_MARK:
		daemon->mark_write = MARK_ASKED;
		break;
	case SNAP_FX_SERVER:
		daemon->peer = effect->nodeid;
		kernel_disconnect(node);
		break;
	case SNAP_FX_STOPPED:
		CHECK(!has_io(daemon) && !daemon->wants_lock, "a stopped store holds nothing");
		daemon->is_stopped = true;
		break;
	default:
		CHECK(daemon->io[effect->io].step == IO_IDLE, "an I/O id is not in use twice");
		daemon->io[effect->io].effect = *effect;
		daemon->io[effect->io].step = IO_ISSUED;
		if (world.has_slow_reads && world.lock_holder != node)
			daemon->io[effect->io].earliest_end = world.step + random_below(4000);
	}
}

void daemon_step(struct node *node)
{
	struct daemon *daemon = &node->daemon;
	struct snap_effect effect;

	for (uint32_t i = 0; i <= SNAP_COPIES_MAX; i++)
		if (daemon->io[i].step != IO_IDLE && random_below(2))
			io_step(node, &daemon->io[i]);
	if ((daemon->is_killed && !has_io(daemon)) || (daemon->is_stopped && !random_below(16))) {
		cluster_unlock(node);
		daemon_forget(node);
	}
	if (daemon_runs(node) && !random_below(16) && snap_wants_tick(daemon->core))
		snap_tick(daemon->core);
	while (daemon_runs(node) && snap_next_effect(daemon->core, &effect))
		carry_out(node, &effect);
}
