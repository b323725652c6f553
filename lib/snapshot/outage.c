/* SPDX-License-Identifier: GPL-2.0-only */
/* A server whose I/O fails: it tries again, resigns in favor of another node, or gives up. */
#include "lib/snapshot/snap_int.h"

#define AGAIN_TICKS	(500u / SNAP_TICK_MS)
#define RESIGN_TICKS	(1000u / SNAP_TICK_MS)	/* the standbys test their paths meanwhile */

void snap_set_wait(struct snap *snap, uint32_t wait_ms)
{
	snap->outage.wait_ticks = wait_ms / SNAP_TICK_MS;
}

void snap_set_fails_reads(struct snap *snap)
{
	snap->outage.fails_reads = true;
}

void snap_outage_begin(struct snap *snap, enum snap_io_result result)
{
	struct snap_outage *outage = &snap->outage;

	if (!outage->result) {
		outage->ticks = 0;
		snap->group.announce_due = true;
	}
	outage->result = result;
	outage->is_draining = true;
}

/* A server that is cut off knows nothing about the store, but the client's node may. */
static bool client_needs_store(const struct snap *snap, const struct snap_client *client)
{
	const struct snap_member *member = snap_member_find(snap, client->nodeid);

	if (snap->outage.result == SNAP_IO_CUT_OFF && !(member && member->last.store_failed))
		return false;
	for (uint32_t i = 0; i < client->request_count; i++)
		if (client->request[i].type != CSNAP_LOOKUP ||
		    (member && !member->last.fails_reads))
			return true;
	return false;
}

static bool counts_against_snapshot(const struct snap *snap)
{
	for (uint32_t nr = 0; nr < snap->client_end; nr++)
		if (client_needs_store(snap, &snap->client[nr]))
			return true;
	return false;
}

void snap_outage_tick(struct snap *snap)
{
	if (!snap->outage.result)
		return;
	snap->outage.ticks++;
	snap->outage.waited_ticks += counts_against_snapshot(snap);
}

/* Only a new exception ends the wait, so that nodes cannot pass the role around for ever. */
static void drained(struct snap *snap)
{
	struct snap_outage *outage = &snap->outage;

	snap_metadata_rewind(snap);
	snap_clients_rewind(snap);
	snap->metadata.retry_ticks = AGAIN_TICKS;
	outage->is_draining = false;
	if (snap->group.exceptions == outage->exceptions)
		return;
	outage->exceptions = snap->group.exceptions;
	outage->waited_ticks = 0;
	outage->has_resigned = false;
}

static void outage_end(struct snap *snap)
{
	snap->outage.result = SNAP_IO_OK;
	snap->outage.is_draining = false;
	snap->group.announce_due = true;
}

static bool resign(struct snap *snap, struct snap_effect *effect)
{
	snap_set_role(snap, SNAP_STANDBY);
	snap->metadata.has_error = true;
	snap->metadata.is_cut_off = snap->outage.result != SNAP_IO_STORE_ERROR;
	snap->metadata.retry_ticks = SNAP_RETRY_TICKS;
	snap->outage.has_resigned = true;
	outage_end(snap);
	effect->type = SNAP_FX_UNLOCK;
	return true;
}

static void give_up(struct snap *snap)
{
	snap_set_health(snap, SNAP_FAILED, snap->outage.result == SNAP_IO_ORIGIN_ERROR ?
			SNAP_CAUSE_ORIGIN_ERROR : SNAP_CAUSE_STORE_ERROR);
	snap->metadata.retry_ticks = 0;
	outage_end(snap);
}

/* It decides only just after a failed attempt, when it has nothing in flight. */
bool snap_outage_next(struct snap *snap, struct snap_effect *effect)
{
	struct snap_outage *outage = &snap->outage;
	bool has_standby;

	if (outage->result &&
	    (snap->health != SNAP_VALID ||
	     (snap_is_serving(snap) &&
	      (snap->committed == snap->allocated || snap->committed > outage->exceptions))))
		outage_end(snap);
	if (!outage->is_draining || snap_has_io(snap))
		return false;
	drained(snap);
	has_standby = snap_has_able_standby(snap);
	if (counts_against_snapshot(snap) && outage->waited_ticks >= outage->wait_ticks &&
	    (!has_standby || outage->has_resigned))
		give_up(snap);
	else if (has_standby && outage->ticks >= RESIGN_TICKS)
		return resign(snap, effect);
	return false;
}
