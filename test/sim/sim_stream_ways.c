/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_stream_ways.c - for a recording: what can happen next in a state of the kernel.
 */
#include "test/sim/sim_stream.h"

#include <stdio.h>
#include <string.h>

#define AHEAD		40u		/* a suspend begins so many entries before it is seen */

/* ---- threads ---- */

static void kicks_drop(struct sim *s)
{
	uint32_t i;

	for (i = 0; i < s->heap_count; i++)
		if (s->heap[i].chan >> 24 == CHAN_THREAD)
			sim_drop(s, i--);
}

void search_event(uint32_t i)
{
	search_changes();
	sr.s->heap[i].at_us = sr.s->now_us;
	(void)sim_step_of(sr.s, i);
}

/* Until it blocks. Kicks mean nothing here: any thread may run at any time. */
static void thread_step(struct sim_th *th)
{
	struct sim *s = sr.s;
	uint32_t i;

	search_changes();
	kicks_drop(s);
	sim_th_kick(th);
	for (i = 0; s->heap[i].chan >> 24 != CHAN_THREAD; i++)
		;
	search_event(i);
	kicks_drop(s);
}

static const struct sim_waiter *waits_for(const struct sim_th *th)
{
	uint32_t i;

	for (i = 0; i < SIM_WAITERS; i++) {
		const struct sim_waiter *w = &sr.s->node[0].waiter[i];

		if (w->is_used && !w->is_done && w->th == th)
			return w;
	}
	return NULL;
}

/* It can go on: it is neither about to send nor waits for an answer. */
static bool can_run(const struct sim_th *th)
{
	return th && !sr.s->stream->turn[sim_th_place(th)].is_wanted && !waits_for(th);
}

static bool is_worker(const struct sim_th *th)
{
	const struct sim_mirror *m = sr.s->node[0].mirror;

	return th == m[0].kmirrord || th == m[1].kmirrord || th == m[0].dmlogd ||
	       th == m[1].dmlogd;
}

/* What nobody sees is done at once: then there are fewer states. */
static void settle(void)
{
	struct sim *s = sr.s;
	uint32_t i;

	for (i = 0; i < 2; i++) {
		struct sim_mirror *m = &s->node[0].mirror[i];

		if (m->is_used && can_run(m->dmlogd) && !(m->flush_queued && !m->flush_at_us))
			thread_step(m->dmlogd);
	}
	for (i = 0; !s->node[0].is_ctl_busy && i < SIM_THREADS; i++)	/* a status */
		if (!is_worker(s->node[0].th[i]) && can_run(s->node[0].th[i]))
			thread_step(s->node[0].th[i]);
	for (i = 0; i < s->heap_count; i++)	/* reads end, which nobody sees */
		if (s->heap[i].chan >> 24 == CHAN_READ) {
			search_event(i);
			i = UINT32_MAX;
		}
}

static void thread_run(struct sim_th *th)
{
	thread_step(th);
	settle();
}

/* ---- what is about to be sent ---- */

static void could_add(const struct kabi_req *req)
{
	char text[STREAM_TEXT];
	uint32_t i;

	entry_print(req, text, sizeof(text));
	for (i = 0; i < sr.could_count; i++)
		if (!strcmp(sr.could[i], text))
			return;
	if (sr.could_count < STREAM_COULD)
		snprintf(sr.could[sr.could_count++], STREAM_TEXT, "%s", text);
}

/* Is this the next of its kind in the recording? Else it will never have its turn. */
static bool has_turn(const struct kabi_req *req)
{
	bool is_worker_req = rec_is_kmirrords(req);
	uint32_t at;

	for (at = sr.at; at < sr.rec.count; at++) {
		const struct entry *e = &sr.rec.entry[at];

		if (e->is_answer || e->req.luid != req->luid)
			continue;
		if (is_worker_req ? rec_is_kmirrords(&e->req) : e->req.type == req->type)
			return rec_is_same(&e->req, req);
	}
	return true;			/* it was cut off before */
}

static bool is_alive(void)
{
	bool is_good = !sr.s->failed;
	uint32_t i;

	for (i = 0; i < SIM_THREADS; i++) {
		if (!sr.s->node[0].th[i] || !sr.s->stream->turn[i].is_wanted ||
		    has_turn(&sr.s->stream->turn[i].req))
			continue;
		could_add(&sr.s->stream->turn[i].req);
		is_good = false;
	}
	return is_good;
}

/* ---- kmirrord ---- */

static bool wants(const struct sim_th *th, const struct kabi_req *req)
{
	uint32_t i = th ? sim_th_place(th) : 0;

	return th && sr.s->stream->turn[i].is_wanted &&
	       rec_is_same(&sr.s->stream->turn[i].req, req);
}

/* With what kmirrord goes on. */
enum way {
	WAY_ON,				/* what it has */
	WAY_FAIL,			/* a write that has failed */
	WAY_SILENT,			/* writes that ask nothing, and are marked */
	WAY_WRITE, WAY_SILENT_WRITE,	/* one that asks what comes next; behind silent ones */
	WAY_FIRST_WRITE,		/* in front of those that wait */
	WAY_READ,			/* the same as WAY_WRITE */
	WAY_QUIESCED,			/* the writes of the region that it is given have ended */
	WAY_COPIED,			/* the next pass follows at once, and finds its copy done */
	WAY_END
};

/* @req: what kmirrord sends next, if that is what comes next at all; else NULL. */
static bool is_way(const struct sim_mirror *m, enum way way, const struct kabi_req *req)
{
	if (way == WAY_ON)
		return true;
	if (way == WAY_QUIESCED)
		return m->is_in_pass;
	if (way == WAY_COPIED)
		return m->is_in_pass && m->is_queued && req && req->type == KABI_SET_REGION_SYNC &&
		       m->rh[req->region_nr[0]].is_copying;
	if (!req || !io_is_possible(m))
		return false;
	if (way == WAY_FAIL)
		return req->type == KABI_SET_REGION_SYNC && !req->in_sync;
	if (way == WAY_SILENT)
		return m->is_in_pass;
	if (way == WAY_READ)
		return req->type == KABI_IN_SYNC;
	if (req->type != KABI_IN_SYNC && req->type != KABI_IS_REMOTE_RECOVERING)
		return false;
	if (sr.at >= sr.loose_from)
		return true;
	return req->type == KABI_IN_SYNC ? rec_is_written(m, req->region_nr[0])
					 : !io_is_waiting(m, (uint32_t)req->region_nr[0]);
}

/* Returns false if it comes too late, or there is nothing to do it to. */
static bool way_prepare(struct sim_mirror *m, enum way way, const struct kabi_req *req)
{
	switch (way) {
	case WAY_ON:
		return true;
	case WAY_FAIL:
		return io_fail(m, (uint32_t)req->region_nr[0]);
	case WAY_SILENT:
		return io_silent(m, UINT64_MAX);
	case WAY_SILENT_WRITE:
		return io_silent(m, req->region_nr[0]) && io_new(m, req->region_nr[0], true);
	case WAY_FIRST_WRITE:
		return io_first(m, req->region_nr[0]);
	case WAY_QUIESCED:
		return io_end_of_work(m);
	case WAY_COPIED:
		io_ends_make(m);
		return true;
	default:
		return io_new(m, req->region_nr[0], way == WAY_WRITE);
	}
}

static bool pass_begin(struct sim_mirror *m, bool is_its_turn)
{
	io_quiesce(m);
	if (is_its_turn)
		io_ends_make(m);
	if (!m->is_queued && !io_is_possible(m) && !m->is_dying)
		return false;
	m->is_queued = true;		/* if by nothing else, by an empty flush */
	return true;
}

/* Returns false if there is no such way from here. */
static bool kmirrord_go(struct sim_mirror *m, enum way way)
{
	uint32_t at = sr.at;
	const struct kabi_req *req = rec_kmirrords_next(m, &at);

	if (at != sr.at)
		req = NULL;
	if (!is_way(m, way, req))
		return false;
	search_changes();
	if (!m->is_in_pass && !pass_begin(m, req))
		return false;
	if (!way_prepare(m, way, req))
		return false;
	sr.s->stream->remote = 0;
	if (req && req->type == KABI_IS_REMOTE_RECOVERING)
		sr.s->stream->remote = req->region_nr[0] + 1;
	sim_th_late(m->kmirrord);
	thread_run(m->kmirrord);
	if (way == WAY_ON || way == WAY_SILENT || way == WAY_QUIESCED)
		return true;
	if (way == WAY_FIRST_WRITE || way == WAY_COPIED)
		return wants(m->kmirrord, req);
	/* What was made for this request must have led to it. */
	return wants(m->kmirrord, req) &&
	       (way == WAY_FAIL || !(way == WAY_READ ? &m->pass.reads : &m->pass.writes)->n);
}

static void kmirrord_ways(struct sim_mirror *m, const struct sim_snap *snap)
{
	enum way way;

	for (way = WAY_ON; way < WAY_END; way++) {
		search_back(snap);
		if (!m->is_used || !can_run(m->kmirrord))
			return;
		if (kmirrord_go(m, way) && is_alive())
			search_add(sr.now);
	}
}

/* ---- all others ---- */

/*
 * Is a suspend seen next, or soon? While there is something to copy it may have begun before: no
 * work is asked for then. And does the table come back from it?
 */
static bool is_suspend_near(bool comes_back)
{
	const struct sim_node *nd = &sr.s->node[0];
	uint32_t ahead, at;

	if (nd->live < 0)
		return false;
	ahead = nd->mirror[nd->live].in_sync_hint < sr.rec.region_count ? AHEAD : 1;
	for (at = sr.at; at < sr.rec.count && at < sr.at + ahead; at++)
		if (!sr.rec.entry[at].is_answer && sr.rec.entry[at].req.type == KABI_PRESUSPEND)
			break;
	if (at == sr.rec.count || at == sr.at + ahead)
		return false;
	for (; at < sr.rec.count; at++) {
		const struct kabi_req *req = &sr.rec.entry[at].req;

		if (!sr.rec.entry[at].is_answer && req->luid == nd->mirror[nd->live].luid &&
		    (req->type == KABI_DTR || req->type == KABI_RESUME))
			return comes_back == (req->type == KABI_RESUME);
	}
	return true;
}

/*
 * A status asks for the count, and then for the text. A whole resync can come between the two,
 * because kmirrord and cmirrord run before the process that asks.
 */
static bool is_status_ahead(void)
{
	uint32_t at;

	for (at = sr.at; at < sr.rec.count; at++)
		if (!sr.rec.entry[at].is_answer && sr.rec.entry[at].req.type == KABI_STATUS_INFO)
			return true;
	return false;
}

enum op { OP_LOAD, OP_RELOAD, OP_SUSPEND, OP_REMOVE, OP_STATUS, OP_END };

static bool op_begin(enum op op, const struct kabi_req *req)
{
	struct sim_node *nd = &sr.s->node[0];

	switch (op) {
	case OP_LOAD:
		return req->type == KABI_CTR && sim_ctl_activate(nd);
	case OP_RELOAD:
		return req->type == KABI_CTR && sim_ctl_suspend_resume(nd, true);
	case OP_SUSPEND:
		return is_suspend_near(true) && sim_ctl_suspend_resume(nd, false);
	case OP_REMOVE:
		return is_suspend_near(false) && sim_ctl_deactivate(nd);
	default:
		return req->type == KABI_GET_SYNC_COUNT && is_status_ahead() &&
		       sim_ctl_status(nd);
	}
}

static void op_ways(const struct kabi_req *req, const struct sim_snap *snap)
{
	enum op op;
	uint32_t i;

	for (op = OP_LOAD; op < OP_END; op++) {
		search_back(snap);
		for (i = 0; sr.s->node[0].th[i]; i++)
			;		/* there it will be */
		if (!op_begin(op, req))
			continue;
		search_changes();
		thread_run(sr.s->node[0].th[i]);
		if (is_alive())
			search_add(sr.now);
	}
}

static void thread_ways(uint32_t place, const struct kabi_req *req, const struct sim_snap *snap)
{
	struct sim_mirror *m = sr.s->node[0].mirror;
	const struct sim_waiter *w;
	struct sim_th *th;
	uint32_t i;

	search_back(snap);
	th = sr.s->node[0].th[place];
	if (!th)
		return;
	w = waits_for(th);
	if (!w && (th == m[0].kmirrord || th == m[1].kmirrord))
		return;
	if (w && (sr.s->stream->turn[place].is_wanted || !rec_is_same(&w->req, req)))
		return;			/* else: asked again after 15 s */
	for (i = 0; i < 2; i++) {
		if (th != m[i].dmlogd || !m[i].flush_queued || !m[i].flush_at_us)
			continue;
		if (req->type != KABI_FLUSH || req->region_count || req->luid != m[i].luid)
			return;		/* its time has not come */
		m[i].flush_at_us = 0;
	}
	search_changes();
	sim_th_late(th);
	thread_run(th);
	if (is_alive())
		search_add(sr.now);
	if (is_worker(th) || w)
		return;
	search_back(snap);
	io_drain(&m[0]);
	io_drain(&m[1]);
	sim_th_late(th);
	thread_run(th);
	if (is_alive())
		search_add(sr.now);
}

static void dm_ways(const struct sim_snap *snap)
{
	uint32_t i;

	search_back(snap);
	for (i = 0; i < sr.s->heap_count && sr.s->heap[i].chan >> 24 != CHAN_DM; i++)
		;
	if (i == sr.s->heap_count)
		return;
	search_event(i);
	search_add(sr.now);
}

/* ---- together ---- */

/* Whoever wants to send just this, does. */
static bool turns_take(const struct kabi_req *req, const struct sim_snap *snap)
{
	bool is_taken = false;
	uint32_t i;

	for (i = 0; i < SIM_THREADS; i++) {
		search_back(snap);
		if (!sr.s->node[0].th[i] || !sr.s->stream->turn[i].is_wanted)
			continue;
		if (!rec_is_same(&sr.s->stream->turn[i].req, req)) {
			could_add(&sr.s->stream->turn[i].req);
			continue;
		}
		search_changes();
		sr.s->stream->turn[i].is_wanted = false;
		thread_run(sr.s->node[0].th[i]);
		search_add(sr.next);
		is_taken = true;
	}
	return is_taken;
}

void ways_answer(const struct entry *e)
{
	struct kabi_reply reply = { .seq = e->seq, .error = e->error };

	reply.data_bytes = e->word_count * 8;
	memcpy(reply.data, e->word, reply.data_bytes);
	search_changes();
	sim_klog_reply(&sr.s->node[0], &reply);
	settle();
	kicks_drop(sr.s);
	if (!sr.s->failed)
		search_add(sr.next);
}

void ways_go(const struct kabi_req *req, const struct sim_snap *snap)
{
	uint32_t i;

	if (turns_take(req, snap) && rec_is_kmirrords(req))
		return;			/* nobody else sends this */
	for (i = 0; i < 2; i++)
		kmirrord_ways(&sr.s->node[0].mirror[i], snap);
	for (i = 0; i < SIM_THREADS; i++)
		thread_ways(i, req, snap);
	op_ways(req, snap);
	dm_ways(snap);
}
