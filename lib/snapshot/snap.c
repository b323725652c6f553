/* SPDX-License-Identifier: GPL-2.0-only */
/* Creation, shutdown and status of a store's state machine, and the order of its effects. */
#include "lib/snapshot/snap_int.h"

#include <inttypes.h>
#include <stdlib.h>

int snap_resize(struct snap *snap, uint64_t store_sect, struct cm_errmsg *err)
{
	uint64_t store_chunks = store_sect / snap->config.chunk_sect;
	int r;

	r = snap_geometry_check(snap->config.chunk_sect, snap->config.origin_sect, store_sect, err);
	if (r || store_chunks == snap->store_chunks)
		return r;
	if (store_chunks < snap->store_chunks) {
		cm_err_set(err, "an active snapshot cannot shrink");
		return -EINVAL;
	}
	if (exception_table_grow(&snap->table, store_chunks)) {
		cm_err_set(err, "not enough memory for a snapshot of %" PRIu64 " chunks",
			   store_chunks);
		return -ENOMEM;
	}
	snap->store_chunks = store_chunks;
	snap->group.announce_due = true;
	return 0;
}

static struct snap *alloc_with_buffers(const struct snap_config *config)
{
	struct snap *snap = calloc(1, sizeof(*snap));

	if (!snap)
		return NULL;
	snap->config = *config;
	snap->metadata.area = aligned_alloc(SNAP_BLOCK_BYTES, 2 * (size_t)snap_chunk_bytes(snap));
	if (!snap->metadata.area) {
		free(snap);
		return NULL;
	}
	snap->metadata.scratch = snap->metadata.area + snap_chunk_bytes(snap);
	return snap;
}

int snap_create(const struct snap_config *config, struct snap **out, struct cm_errmsg *err)
{
	struct snap *snap;
	int r;

	r = snap_geometry_check(config->chunk_sect, config->origin_sect, config->store_sect, err);
	if (r)
		return r;
	snap = alloc_with_buffers(config);
	if (!snap) {
		cm_err_set(err, "not enough memory for a snapshot");
		return -ENOMEM;
	}
	snap->origin_chunks = (config->origin_sect - 1) / config->chunk_sect + 1;
	snap->used_chunks = SNAP_FIRST_DATA_CHUNK;
	snap->group.used_chunks = SNAP_FIRST_DATA_CHUNK;
	r = snap_resize(snap, config->store_sect, err);
	if (r) {
		snap_destroy(snap);
		return r;
	}
	*out = snap;
	return 0;
}

void snap_destroy(struct snap *snap)
{
	if (!snap)
		return;
	exception_table_free(&snap->table);
	free(snap->metadata.area);
	free(snap);
}

void snap_stop(struct snap *snap)
{
	snap->is_stopping = true;
}

void snap_locked(struct snap *snap)
{
	if (snap->role != SNAP_CANDIDATE)
		return;		/* the grant crossed our UNLOCK */
	snap_set_role(snap, SNAP_SERVER);
	snap_metadata_take_over(snap);
}

void snap_io_done(struct snap *snap, uint32_t io, enum snap_io_result result)
{
	if (io == SNAP_METADATA_IO)
		snap_metadata_done(snap, result);
	else
		snap_copy_done(snap, io, result);
}

static bool has_unannounced_commits(const struct snap *snap)
{
	return snap->metadata.end_is_durable && snap->committed > snap->group.exceptions;
}

bool snap_wants_tick(const struct snap *snap)
{
	return snap->metadata.retry_ticks || snap->outage.result || snap_is_successor(snap) ||
	       has_unannounced_commits(snap) || snap_is_full(snap);
}

void snap_tick(struct snap *snap)
{
	snap_outage_tick(snap);
	snap_shortage_tick(snap);
	if (snap->metadata.retry_ticks)
		snap->metadata.retry_ticks--;
	if (snap_is_successor(snap))
		snap->metadata.has_header = false;	/* read it again, to notice a hang */
	if (has_unannounced_commits(snap)) {
		snap->group.exceptions = snap->committed;
		snap->group.used_chunks = snap->used_chunks;
		snap->group.announce_due = true;
	}
}

static bool stop_next(struct snap *snap, struct snap_effect *effect)
{
	bool wanted_lock = snap->role == SNAP_SERVER || snap->role == SNAP_CANDIDATE;

	/* It stays the server meanwhile, so that it can still invalidate a store that hangs. */
	if (snap->role == SNAP_SERVER && snap_has_io(snap))
		return false;
	snap_set_role(snap, SNAP_LEAVING);
	if (wanted_lock) {
		effect->type = SNAP_FX_UNLOCK;
		return true;
	}
	if (snap->is_stopped || snap_has_io(snap))
		return false;
	snap->is_stopped = true;
	effect->type = SNAP_FX_STOPPED;
	return true;
}

static bool run_next(struct snap *snap, struct snap_effect *effect)
{
	snap_shortage_update(snap, snap_is_serving(snap) && snap_clients_allocate(snap));
	return snap_outage_next(snap, effect) || snap_metadata_next(snap, effect) ||
	       snap_copy_next(snap, effect) || snap_election_next(snap, effect);
}

bool snap_next_effect(struct snap *snap, struct snap_effect *effect)
{
	*effect = (struct snap_effect){ 0 };
	if (snap->group.server_changed) {
		snap->group.server_changed = false;
		effect->type = SNAP_FX_SERVER;
		effect->nodeid = snap_kernel_peer(snap);
		return true;
	}
	return (snap->is_stopping ? stop_next(snap, effect) : run_next(snap, effect)) ||
	       snap_mark_next(snap, effect) || snap_announce_next(snap, effect);
}

void snap_status(const struct snap *snap, struct snap_status *status)
{
	const struct snap_member *server = snap_member_find(snap, snap->group.server);
	bool is_ahead = has_unannounced_commits(snap);

	*status = (struct snap_status){
		.role = snap->role,
		.health = snap->health,
		.cause = snap->cause,
		.store_unreadable = snap_store_unreadable(snap),
		.store_is_away = snap_store_failed(snap) && server && server->last.store_unreadable,
		.is_full = snap->role == SNAP_SERVER ? snap_is_full(snap) :
						       server && server->last.is_full,
		.server = snap->group.server,
		.member_count = snap->group.member_count,
		.exceptions = is_ahead ? snap->committed : snap->group.exceptions,
		.used_chunks = is_ahead ? snap->used_chunks : snap->group.used_chunks,
		.store_chunks = snap_common_store_chunks(snap),
		.own_store_chunks = snap->store_chunks,
		.memory_bytes = sizeof(*snap) + 2 * (uint64_t)snap_chunk_bytes(snap) +
				exception_table_bytes(&snap->table),
		.requests = snap->requests,
		.copies = snap->copies,
		.commits = snap->commits,
	};
	for (uint32_t i = 0; i < snap->group.member_count; i++)
		status->member[i] = snap->group.member[i].nodeid;
}
