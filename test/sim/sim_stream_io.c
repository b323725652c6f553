/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_stream_io.c - for a recording: I/O of applications, and its end, as it is needed for what the
 * kernel is to ask next.
 */
#include "test/sim/sim_stream.h"

#include <string.h>

/* ---- what comes in the recording ---- */

/* Only kmirrord sends these; what others send, too, says nothing of who it was. */
bool rec_is_kmirrords(const struct kabi_req *req)
{
	switch (req->type) {
	case KABI_IN_SYNC:
	case KABI_IS_REMOTE_RECOVERING:
	case KABI_GET_RESYNC_WORK:
	case KABI_SET_REGION_SYNC:
	case KABI_CLEAR_REGION:
	case KABI_MARK_REGION:
		return true;
	case KABI_FLUSH:
		return req->region_count || !sr.rec.is_integrated;
	default:
		return false;
	}
}

bool rec_is_same(const struct kabi_req *a, const struct kabi_req *b)
{
	return a->type == b->type && a->luid == b->luid && a->region_count == b->region_count &&
	       a->in_sync == b->in_sync &&
	       !memcmp(a->region_nr, b->region_nr, a->region_count * sizeof(a->region_nr[0]));
}

/* The next request from @at on that kmirrord of this table has sent, or NULL. */
const struct kabi_req *rec_kmirrords_next(const struct sim_mirror *m, uint32_t *at)
{
	for (; *at < sr.rec.count; (*at)++) {
		const struct entry *e = &sr.rec.entry[*at];

		if (!e->is_answer && e->req.luid == m->luid && rec_is_kmirrords(&e->req))
			return &e->req;
	}
	return NULL;
}

static const struct kabi_req *request_next(const struct sim_mirror *m, uint32_t at)
{
	for (; at < sr.rec.count; at++)
		if (!sr.rec.entry[at].is_answer && sr.rec.entry[at].req.luid == m->luid)
			return &sr.rec.entry[at].req;
	return NULL;
}

/* What will be marked next: in the order in which it is sent, the last one first. */
static const struct kabi_req *marks_next(const struct sim_mirror *m, uint32_t at)
{
	const struct kabi_req *req;

	for (; (req = rec_kmirrords_next(m, &at)); at++)
		if (req->region_count &&
		    (req->type == KABI_MARK_REGION || req->type == KABI_FLUSH))
			return req;
	return NULL;
}

/*
 * Can the region that is asked about next be written in the pass that runs? Then it is marked at
 * its end, or not in sync.
 */
bool rec_is_written(const struct sim_mirror *m, uint64_t region)
{
	uint32_t at, i;

	for (at = sr.at; at < sr.rec.count; at++) {
		const struct entry *e = &sr.rec.entry[at];

		if (e->is_answer || e->req.luid != m->luid)
			continue;
		if (e->req.type == KABI_POSTSUSPEND)
			return false;
		for (i = 0; i < e->req.region_count && e->req.region_nr[i] != region; i++)
			;
		if (e->req.type == KABI_MARK_REGION ||
		    (e->req.type == KABI_FLUSH && e->req.region_count))
			return i < e->req.region_count;
		if (e->req.type == KABI_IN_SYNC && i < e->req.region_count &&
		    e->answer < sr.rec.count && !sr.rec.entry[e->answer].word[0])
			return true;
	}
	return true;
}

/* ---- I/O ---- */

/* May there be I/O that nobody has seen yet? Until the end of all I/O was waited for. */
bool io_is_possible(const struct sim_mirror *m)
{
	const struct sim_node *nd = m->nd;
	uint32_t i;

	if (nd->live != (int)m->nr || !m->is_resumed)
		return false;
	if (!nd->is_suspended)
		return true;
	for (i = 0; i < SIM_WAITERS; i++)
		if (nd->waiter[i].is_used && nd->waiter[i].req.luid == m->luid &&
		    (nd->waiter[i].req.type == KABI_POSTSUSPEND ||
		     nd->waiter[i].req.type == KABI_RESUME))
			return false;
	return m->has_suspend && (!m->flush_queued || m->flush_at_us);
}

/* Returns the index of the first event of a write, or of a copy, of @region; -1: none. */
static int io_event(const struct sim_mirror *m, uint32_t region, bool is_copy)
{
	const struct sim *s = sr.s;
	uint32_t i;

	for (i = 0; i < s->heap_count; i++) {
		const struct sim_ev *ev = &s->heap[i];
		const struct sim_legw *w = &s->legw[ev->a];

		if (is_copy && ev->chan >> 24 == CHAN_COPY && ev->gen == m->gen)
			return (int)i;
		if (ev->chan >> 24 == CHAN_LEG && w->is_used && w->gen == ev->gen &&
		    w->mirror == m->nr && w->is_copy == is_copy &&
		    w->block / SIM_PER_REGION == region)
			return (int)i;
	}
	return -1;
}

static void io_end(const struct sim_mirror *m, uint32_t region, bool is_copy)
{
	int i;

	while ((i = io_event(m, region, is_copy)) >= 0)
		search_event((uint32_t)i);
}

/* Each region has places of its own: else the same I/O in another order would be another state. */
static uint32_t bio_new(struct sim_mirror *m, uint32_t region, bool is_write)
{
	uint32_t bio = region * (SIM_BIOS / KABI_REGIONS_MAX);

	search_changes();
	while (bio < SIM_BIOS && m->nd->bio[bio].is_used)
		bio++;
	if (bio == SIM_BIOS)
		bio = sim_bio_new(m->nd);
	m->nd->bio[bio] = (struct sim_bio){ .is_used = true, .is_write = is_write,
					    .block = region * SIM_PER_REGION, .app = SIM_APPS };
	m->io_count++;
	return bio;
}

/* Returns false if it comes too late. */
bool io_new(struct sim_mirror *m, uint64_t region, bool is_write)
{
	uint32_t bio = bio_new(m, (uint32_t)region, is_write);

	if (m->is_in_pass)
		return sim_kern_queue_late(m, bio);
	sim_kern_queue(m, bio);
	return true;
}

/*
 * Writes that kmirrord puts back go behind those that have come during its pass. So one that nobody
 * has seen may be in front of all that wait, until the next pass begins to judge them.
 */
bool io_first(struct sim_mirror *m, uint64_t region)
{
	struct sim_bl *waiting = m->is_in_pass ? &m->pass.writes : &m->writes;
	uint8_t bio;

	if (!waiting->n || (m->is_in_pass && m->pass.has_read) || !io_new(m, region, true))
		return false;
	bio = waiting->v[waiting->n - 1];
	memmove(waiting->v + 1, waiting->v, waiting->n - 1u);
	waiting->v[0] = bio;
	return true;
}

bool io_is_waiting(const struct sim_mirror *m, uint32_t region)
{
	uint32_t i;

	for (i = 0; i < SIM_BIOS; i++) {
		const struct sim_bio *b = &m->nd->bio[i];

		if (b->is_used && b->is_write && !b->legs_left && !b->has_failed &&
		    b->block / SIM_PER_REGION == region)
			return true;
	}
	return false;
}

/*
 * Writes of regions that are dirty already ask nothing. But when the write before them has ended in
 * the pass that runs, they are marked again: those in front of @region, or all.
 */
bool io_silent(struct sim_mirror *m, uint64_t region)
{
	const struct kabi_req *marks = marks_next(m, sr.at);
	bool is_any = false;
	uint32_t i;

	for (i = marks ? marks->region_count : 0; i-- && marks->region_nr[i] != region;) {
		uint32_t r = (uint32_t)marks->region_nr[i];

		if (m->rh[r].state != RH_DIRTY || !m->rh[r].pending)
			continue;
		if (!io_is_waiting(m, r) && !io_new(m, r, true))
			return false;
		if (m->is_in_pass)
			io_end(m, r, false);
		is_any = true;
	}
	return is_any;
}

/*
 * A write has failed on a leg, before the pass that runs: one that is under way, or one that went
 * out in silence.
 */
bool io_fail(struct sim_mirror *m, uint32_t region)
{
	int i = io_event(m, region, false);
	struct sim_legw *w;
	uint32_t bio;

	if (i < 0 && !io_is_waiting(m, region) &&
	    (m->rh[region].state == RH_DIRTY || m->rh[region].state == RH_NOSYNC)) {
		sim_kern_failure_late(m, bio_new(m, region, true));
		return true;
	}
	if (i < 0)
		return false;
	w = &sr.s->legw[sr.s->heap[i].a];
	bio = w->bio;
	w->is_error = true;
	for (i = 0; i < (int)sr.s->heap_count; i++) {
		const struct sim_ev *ev = &sr.s->heap[i];

		if (ev->chan >> 24 != CHAN_LEG || sr.s->legw[ev->a].is_copy ||
		    sr.s->legw[ev->a].bio != bio)
			continue;
		search_event((uint32_t)i);
		i = -1;
	}
	if (m->is_in_pass)
		sim_kern_failures_late(m);
	return true;
}

/* Writes of a region that waits to be copied end: nobody sees when. */
void io_quiesce(struct sim_mirror *m)
{
	uint32_t i;

	for (i = 0; i < sr.s->region_count; i++)
		if (m->rh[i].state == RH_RECOVERING && m->rh[i].list == RL_NONE)
			io_end(m, i, false);
}

/* Or while kmirrord waits for the answer that gives it their region: the copy begins at once. */
bool io_end_of_work(struct sim_mirror *m)
{
	const struct entry *answer = &sr.rec.entry[sr.at - 1];
	uint32_t at = sr.at - 1, region = (uint32_t)answer->word[1];

	if (!answer->is_answer)
		return false;
	while (sr.rec.entry[at].is_answer || sr.rec.entry[at].seq != answer->seq)
		at--;
	if (sr.rec.entry[at].req.type != KABI_GET_RESYNC_WORK ||
	    sr.rec.entry[at].req.luid != m->luid || !answer->word[0] ||
	    io_event(m, region, false) < 0)
		return false;
	io_end(m, region, false);
	return true;
}

/* What has ended since the last pass: the next CLEAR has the regions in the order of it. */
void io_ends_make(struct sim_mirror *m)
{
	uint32_t at = sr.at, i;
	const struct kabi_req *req = rec_kmirrords_next(m, &at);

	if (req && req->type == KABI_SET_REGION_SYNC) {
		i = (uint32_t)req->region_nr[0];
		if (!m->rh[i].is_copying)
			return;
		m->copy_failed |= !req->in_sync;
		io_end(m, i, true);
		req = request_next(m, at + 1);
	}
	for (i = 0; req && req->type == KABI_CLEAR_REGION && i < req->region_count; i++)
		if (m->rh[req->region_nr[i]].state == RH_DIRTY)
			io_end(m, (uint32_t)req->region_nr[i], false);
}

/* All that is under way ends: a suspend waits for it. */
void io_drain(struct sim_mirror *m)
{
	uint32_t i;

	if (!m->is_used || !m->has_suspend)
		return;
	io_ends_make(m);
	for (i = 0; i < sr.s->region_count; i++)
		io_end(m, i, false);
}

