/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_missed.c - a member sets its dirty regions out of sync while a leg misses its writes.
 *
 * The dirty bits stay on disk until then, so only the pass before a rebuild is needed for safety.
 * The periodic ones show the administrator how much a leg has missed.
 */
#include "lib/core/cml_int.h"

#define PASS_MS		5000u	/* for each page of the bitmap, which a pass may have to write */
#define PASS_MAX_MS	60000u
#define PIECE_BYTES	4096u

bool legs_track_missed(const struct cml *log)
{
	const struct leg_states *states = legs_states(log);
	uint32_t failed = ~states->live;

	if (legs_are_settled(log))
		failed &= ~states->untracked;
	return log->legs.set.images & (failed | states->joining);
}

static bool has_doubts(const struct cml *log)
{
	const struct legs_missed *missed = &log->legs.run.missed;

	return missed->doubts != missed->doubts_sent || log->oos_set_delivered < missed->doubts_seq;
}

bool legs_keep_marks(const struct cml *log)
{
	return legs_track_missed(log) || log->legs.run.member.errors || has_doubts(log) ||
	       log->legs.run.missed.suspects;
}

/* All nodes have heard of the error, so its test is not to announce it again. */
static void suspects_fail(struct cml *log, uint32_t legs)
{
	legs_error(log, legs, 0);
	log->legs.run.tests.unexplained &= ~legs;
	log->legs.run.tests.unread &= ~legs;
}

void legs_suspect(struct cml *log, uint32_t legs)
{
	struct legs_missed *missed = &log->legs.run.missed;

	/* A node that leaves cannot wait for a pass. */
	if (log->leave.step == CML_LEAVE_NONE)
		missed->suspects |= legs;
	else if (log->mark_count)
		suspects_fail(log, legs);
}

static void suspects_check(struct cml *log, const uint8_t *bits, size_t len_bytes)
{
	uint32_t legs = log->legs.run.missed.pass_suspects & legs_states(log)->live;

	for (size_t i = 0; legs && i < len_bytes; i++)
		if (bits[i]) {
			suspects_fail(log, legs);
			return;
		}
}

/* After an error, a region that is out of sync already must also leave its resync range. */
static bool is_news(const struct cml *log, uint64_t first, uint8_t byte)
{
	uint8_t oos = 0;

	if (!byte || first >= log->region_count)
		return false;
	if (!has_doubts(log))
		bits_get_bytes(&log->oos, first, &oos, 1);
	return byte & ~oos;
}

void legs_missed_send(struct cml *log, uint64_t first, const uint8_t *bits, size_t len_bytes)
{
	struct wire_msg msg = { .type = WIRE_OOS_SET, .blob = bits };

	msg.u.oos_set.cause = WIRE_OOS_LEFT_MARKED;
	msg.u.oos_set.first = first;
	msg.blob_bytes = (uint32_t)len_bytes;
	log->legs.run.missed.seq = cmn_send(log->cmn, log, &msg);
}

static void piece_send(struct cml *log, uint64_t first, const uint8_t *bits, size_t len_bytes)
{
	struct legs_missed *missed = &log->legs.run.missed;
	size_t lo = 0, hi = len_bytes;

	suspects_check(log, bits, len_bytes);
	if (missed->pass_suspects && !legs_track_missed(log) && !has_doubts(log))
		return;
	while (lo < hi && !is_news(log, first + lo * 8, bits[lo]))
		lo++;
	while (lo < hi && !is_news(log, first + (hi - 1) * 8, bits[hi - 1]))
		hi--;
	if (lo == hi)
		return;
	if (cmn_is_crowded(log->cmn) && !has_doubts(log)) {
		missed->is_intact = false;
		return;
	}
	legs_missed_send(log, first + lo * 8, bits + lo, hi - lo);
}

static void map_send(struct cml *log, const struct bits *map)
{
	for (uint64_t first = 0; first < log->region_count; first += PIECE_BYTES * 8ull) {
		size_t left = (log->region_count - first + 7) / 8;
		size_t len_bytes = left < PIECE_BYTES ? left : PIECE_BYTES;

		bits_get_bytes(map, first, log->cmn->blob_buf, len_bytes);
		piece_send(log, first, log->cmn->blob_buf, len_bytes);
	}
}

/* The regions that this node may have copied, and not released yet. */
static void claims_send(struct cml *log)
{
	for (const struct cml_claim *c = log->claim; c < log->claim + CML_CLAIMS_MAX; c++) {
		uint64_t first = c->lo - c->lo % 8;
		size_t len_bytes = (c->hi - first + 7) / 8;

		if (!c->id || !c->is_granted || c->nodeid != log->cmn->cfg.nodeid)
			continue;
		bits_get_bytes(&log->oos, first, log->cmn->blob_buf, len_bytes);
		piece_send(log, first, log->cmn->blob_buf, len_bytes);
	}
}

static void pass_end(struct cml *log)
{
	struct legs_missed *missed = &log->legs.run.missed;

	if (!missed->is_intact)
		return;
	missed->retry_ms = 0;
	missed->suspects &= ~missed->pass_suspects;
	if (missed->doubts_sent != missed->pass_doubts)
		missed->doubts_seq = missed->seq;
	missed->doubts_sent = missed->pass_doubts;
	if (missed->pass_gen)
		missed->joined_gen = missed->pass_gen;
}

void legs_marks_fetched(struct cml *log, const struct cmn_event *ev)
{
	struct legs_missed *missed = &log->legs.run.missed;

	if (ev->result || !log->km.luid || !cmn_can_serve(log->cmn))
		missed->is_intact = false;
	if (!ev->len_bytes) {
		log->legs.is_fetching = false;
		pass_end(log);
	} else if (missed->is_intact) {
		piece_send(log, ev->id, ev->buf, ev->len_bytes);
	}
}

static void pass_start(struct cml *log, uint64_t joined_gen)
{
	struct cmn_effect fx = { .type = CMN_FX_FETCH_MARKS, .log = log, .luid = log->km.luid };
	struct legs_missed *missed = &log->legs.run.missed;
	uint64_t period_ms = (uint64_t)PASS_MS * log->geom.map_pages;
	bool may_have_lost = missed->suspects || has_doubts(log);

	missed->is_intact = true;
	missed->pass_doubts = missed->doubts;
	missed->pass_suspects = missed->suspects;
	missed->pass_gen = joined_gen;
	missed->due_ms = log->cmn->now_ms + (period_ms < PASS_MAX_MS ? period_ms : PASS_MAX_MS);
	missed->retry_ms = log->cmn->now_ms + CML_DISK_RETRY_MS;
	if (log->legs.copied.count && (may_have_lost || legs_track_missed(log)))
		map_send(log, &log->legs.copied.regions);
	if (may_have_lost)
		claims_send(log);
	if (log->km.luid) {
		log->legs.is_fetching = true;
		log->cmn->emit(log->cmn->host, &fx);
		return;
	}
	map_send(log, &log->marks);
	pass_end(log);
}

/* Do the joining legs get all writes from now on, and have all of our dirty bits? */
static bool feeds_joining(struct cml *log)
{
	struct legs_run *run = &log->legs.run;
	struct legs_missed *missed = &run->missed;

	if (log->km.luid)
		return !(run->states.joining & ~run->member.kernel_joined);
	if (log->cfg.is_core)
		return true;
	if (missed->rewrite_gen != run->states.gen) {
		missed->rewrite_gen = run->states.gen;
		missed->rewrite_mark_gen = ++log->mark_gen;
		for (uint32_t nr = 0; nr < log->geom.map_pages; nr++)
			cml_pages_set(&log->slot_pages, nr, log->mark_gen);
	}
	return cml_pages_durable_upto(&log->slot_pages, missed->rewrite_mark_gen) ==
	       missed->rewrite_mark_gen;
}

void legs_missed_pump(struct cml *log, bool is_applied)
{
	const struct leg_states *states = legs_states(log);
	struct legs_missed *missed = &log->legs.run.missed;

	if (log->legs.is_fetching || !log->slot_ready || log->leave.step != CML_LEAVE_NONE ||
	    (cml_km_writes(log) && !log->km.luid) || log->cmn->now_ms < missed->retry_ms ||
	    cmn_is_crowded(log->cmn))
		return;
	/* Until the commit, another node's flush may miss our writes to a joining leg. */
	if (states->joining && missed->joined_gen != states->gen && is_applied &&
	    feeds_joining(log) && log->legs.run.is_committed) {
		if (legs_track_missed(log))
			pass_start(log, states->gen);
		else
			missed->joined_gen = states->gen;
	} else if (missed->doubts != missed->doubts_sent || missed->suspects ||
		   (legs_track_missed(log) && log->legs.run.is_committed &&
		    log->cmn->now_ms >= missed->due_ms)) {
		pass_start(log, 0);
	}
}
