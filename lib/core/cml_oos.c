/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_oos.c - the out-of-sync bitmap: replicated in memory by ordered messages, written by the
 * owner of the oos lock only.
 *
 * oos_gen counts delivered changes that set bits, the same on every member. The owner writes pages
 * from the replicated state (never before the disk's own bits were ORed in, hazard L6) and says
 * how far it is with OOS_DURABLE.
 */
#include "lib/core/cml_int.h"

#include <string.h>

bool cml_oos_set(struct cml *log, uint64_t region_nr)
{
	cml_claim_redirty(
		log, region_nr); /* also if it was set: a copy under way is worth nothing (L3) */
	cml_pages_set(&log->oos_pages, cml_page_of(region_nr), log->oos_gen + 1);
	if (bits_test_and_set(&log->oos, region_nr))
		return false;
	cml_km_oos_note(log, region_nr);
	log->oos_count++;
	if (region_nr < log->oos_first)
		log->oos_first = region_nr;
	if (region_nr < log->oos_fresh_lo)
		log->oos_fresh_lo = region_nr;
	if (region_nr >= log->oos_fresh_hi)
		log->oos_fresh_hi = region_nr + 1;
	return true;
}

void cml_oos_set_all(struct cml *log)
{
	cml_oos_fill(log, true);
	cml_oos_changed(log);
	cml_oos_all_wanted(log);
	cml_oos_all_fresh(log);
	cml_km_oos_note(log, 0);
	cml_km_oos_note(log, log->region_count - 1);
	log->merge_epoch++;
}

void cml_oos_clear(struct cml *log, uint64_t region_nr)
{
	if (!bits_test_and_clear(&log->oos, region_nr))
		return;
	cml_km_oos_note(log, region_nr);
	legs_copied_add(log, region_nr);
	log->oos_count--;
	if (!log->oos_count)
		log->oos_first = log->region_count;
	else if (region_nr == log->oos_first)
		log->oos_first = bits_next_set(&log->oos, region_nr);
	cml_pages_want(&log->oos_pages, cml_page_of(region_nr));
}

uint64_t cml_oos_or(struct cml *log, uint64_t first, const uint8_t *bytes, uint32_t len_bytes)
{
	uint64_t set = 0, r;
	uint32_t i, bit;

	for (i = 0; i < len_bytes; i++) {
		for (bit = 0; bytes[i] && bit < 8; bit++) {
			r = first + (uint64_t)i * 8 + bit;
			if ((bytes[i] >> bit & 1) && r < log->region_count)
				set += cml_oos_set(log, r);
		}
	}
	return set;
}

void cml_oos_recount(struct cml *log)
{
	log->oos_count = bits_weight(&log->oos);
	log->oos_first = bits_next_set(&log->oos, 0);
}

void cml_oos_fill(struct cml *log, bool is_oos)
{
	bits_fill(&log->oos, is_oos);
	log->oos_count = is_oos ? log->region_count : 0;
	log->oos_first = is_oos ? 0 : log->region_count;
}

void cml_oos_changed(struct cml *log)
{
	log->oos_gen++;
	legs_equal_forget(log);
}

void cml_oos_all_wanted(struct cml *log)
{
	uint32_t i;

	for (i = 0; i < log->geom.map_pages; i++)
		cml_pages_set(&log->oos_pages, i, log->oos_gen);
}

bool cml_oos_is_durable(const struct cml *log)
{
	return log->cfg.is_core || log->oos_durable >= log->oos_gen;
}

/*
 * A region that is out of sync on disk needs no mark (hazard L27), as long as nobody else may clear
 * it there. t0: A's kernel copies R, or A alone hears that R is in sync; t1: A and B are cut apart,
 * both with quorum (two_node: 1), and A has the oos lock; t2: B writes R, and drops its mark, for R
 * is out of sync; t3: B is proven dead, and there is nothing to merge: for A R is in sync, and the
 * legs differ (hazard L3).
 */
bool cml_oos_is_mark(const struct cml *log)
{
	const struct leg_states *states = legs_states(log);

	/* The coordinator may skip a failing copy, on which a start is still possible. */
	if (states->committed & ~states->live & log->legs.set.logs)
		return false;
	return cml_oos_is_durable(log) && !log->oos_is_orphan;
}

bool cml_oos_bit_is_mark(const struct cml *log, uint64_t region_nr)
{
	return cml_oos_is_mark(log) || region_nr < log->oos_fresh_lo ||
	       region_nr >= log->oos_fresh_hi;
}

void cml_oos_all_fresh(struct cml *log)
{
	log->oos_fresh_lo = 0;
	log->oos_fresh_hi = log->region_count;
}

static bool page_submit(struct cml *log, uint32_t page_nr)
{
	struct cml_io *io = cml_io_get(log, CML_IO_OOS, page_nr);

	if (!io)
		return false;
	cml_page_encode(log, DISK_AREA_OOS, page_nr, &log->oos, io->page);
	if (log->legs.copied.count)
		disk_page_add(&log->legs.copied.regions, io->page);
	cml_pages_submitted(&log->oos_pages, page_nr, log->oos_gen);
	log->stats.oos_writes++;
	cml_io_write(log, io, disk_oos_off(&log->geom, page_nr));
	return true;
}

static void durable_send(struct cml *log)
{
	struct wire_msg msg = { .type = WIRE_OOS_DURABLE };

	msg.u.oos_durable.upto = cml_pages_durable_upto(&log->oos_pages, log->oos_gen);
	if (msg.u.oos_durable.upto <= log->oos_durable_sent)
		return;
	log->oos_durable_sent = msg.u.oos_durable.upto;
	cmn_send(log->cmn, log, &msg);
}

void cml_oos_pump(struct cml *log)
{
	uint32_t nr;

	if (cml_oos_is_mark(log)) {
		log->oos_fresh_lo = log->region_count;
		log->oos_fresh_hi = 0;
	}
	if (log->cfg.is_core || !log->oos_ready || !log->owns_oos || !cml_is_coordinator(log) ||
	    !cml_is_whole(log))
		return;
	nr = cml_pages_next_due(&log->oos_pages, 0);
	while (nr < log->geom.map_pages && page_submit(log, nr))
		nr = cml_pages_next_due(&log->oos_pages, nr + 1);
	durable_send(log);
}

void cml_oos_done(struct cml *log, struct cml_io *io)
{
	cml_pages_written(&log->oos_pages, io->arg);
}

/* ---- messages ---- */

static void own_delivered(struct cml *log, const struct wire_msg *msg)
{
	log->oos_set_delivered = msg->seq;
	if (msg->u.oos_set.cause == WIRE_OOS_FAILED && log->failures_in_flight)
		log->failures_in_flight--;
}

void cml_oos_set_deliver(struct cml *log, const struct wire_msg *msg)
{
	cml_oos_or(log, msg->u.oos_set.first, msg->blob, msg->blob_bytes);
	cml_oos_changed(log);
	if (msg->sender == log->cmn->cfg.nodeid)
		own_delivered(log, msg);
	/* Kernels that take all as in sync must resume before these are copied (L1). */
	log->merge_epoch++;
}

void cml_oos_durable_deliver(struct cml *log, const struct wire_msg *msg)
{
	if (msg->u.oos_durable.upto > log->oos_durable)
		log->oos_durable = msg->u.oos_durable.upto;
}
