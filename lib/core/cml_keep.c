/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_keep.c - marks of a core log. There is no slot on a disk: another member has them in memory.
 *
 * The keeper of a member's marks is the next whole member by node id, the lowest after the highest.
 * So each keeps those of one. A mark is answered when the keeper has acknowledged it, for only then
 * does it outlive its node: that our message came back to us does not say that anybody else has
 * got it. All marks that come meanwhile go with the next message.
 *
 *	t0  who keeps whose marks changes: a view has settled, somebody is whole, somebody has left.
 *	    A new term begins, for everybody at the same delivery; no keeper has anything
 *	t1  each sends all of its marks (MARKS), and no new one is answered
 *	t2  the keeper has all, and everybody hears it (MARKS_ACK): mem->is_kept
 *	t3  the owner dies: its slot remembers the keeper, the keeper puts the marks aside
 *	t4  it is proven dead: the coordinator asks (MERGE_KEPT), the keeper sends MERGE, and one
 *	    without bits at the end
 *
 * Before t2, or when the keeper has gone, too, all is out of sync after t4, as with a log device
 * that nobody can read. The same with nodes whose marks the daemon does not know: those of the
 * module, and tables of which nothing is in /run.
 *
 * Somebody alone needs no keeper. But a cluster of two that falls apart has quorum on both sides:
 * t0 A and B are cut apart; t1 A marks a region, and writes it; t2 B has A fenced, and merges what
 * it had at t0. So A, too, waits until B is proven dead, or back. In larger clusters the side that
 * goes on has quorum, and a keeper that has been without does not trust what it has (is_old): the
 * owner may have gone on with another one, and died later.
 */
#include "lib/core/cml_int.h"

#include <string.h>

/* ---- who keeps whose ---- */

static uint32_t next_whole(const struct cml *log, uint32_t nodeid)
{
	uint32_t i, lowest = 0, next = 0;

	for (i = 0; i < CMN_NODES_MAX; i++) {
		const struct cml_mem *mem = &log->mem[i];

		if (!mem->is_used || !mem->is_whole || mem->nodeid == nodeid)
			continue;
		if (!lowest || mem->nodeid < lowest)
			lowest = mem->nodeid;
		if (mem->nodeid > nodeid && (!next || mem->nodeid < next))
			next = mem->nodeid;
	}
	return next ? next : lowest;
}

void cml_keep_term(struct cml *log, uint64_t term)
{
	struct cml_keep *keep = &log->keep;
	uint32_t i;

	if (!log->cfg.is_core || !log->has_tables)
		return;
	keep->term = term;
	for (i = 0; i < CMN_NODES_MAX; i++) {
		log->mem[i].keeper = log->mem[i].is_used ? next_whole(log, log->mem[i].nodeid) : 0;
		log->mem[i].is_kept = false;
	}
	bits_fill(&keep->kept, false);
	bits_fill(&keep->told, false);
	keep->seq = 0;
	for (i = 0; i < log->geom.map_pages; i++)
		cml_pages_want(&log->slot_pages, i);
}

static bool keeps_dead(const struct cml *log)
{
	uint32_t i;

	for (i = 0; i < DISK_SLOTS_MAX; i++)
		if (log->keep.of_slot[i] == log->cmn->cfg.nodeid)
			return true;
	return false;
}

/* Those of several go into one bitmap: what is merged with the first is merged early. */
static void put_aside(struct cml *log)
{
	if (!keeps_dead(log)) {
		bits_fill(&log->keep.left, false);
		log->keep.is_old = false;
	}
	bits_or(&log->keep.left, &log->keep.kept);
}

static void keeper_gone(struct cml *log, uint32_t nodeid)
{
	uint32_t i;

	for (i = 0; i < CMN_NODES_MAX; i++)
		if (log->mem[i].keeper == nodeid)
			log->mem[i].is_kept = false;
	for (i = 0; i < DISK_SLOTS_MAX; i++)
		if (log->keep.of_slot[i] == nodeid)
			log->keep.of_slot[i] = 0;
}

void cml_keep_gone(struct cml *log, uint32_t nodeid)
{
	const struct cml_mem *mem = cml_mem_find(log, nodeid);
	uint32_t slot = cml_slot_of(log, nodeid);

	if (!log->cfg.is_core)
		return;
	if (slot != CML_NO_SLOT) {
		if (mem->is_kept && mem->keeper == log->cmn->cfg.nodeid)
			put_aside(log);
		log->keep.of_slot[slot] = mem->is_kept ? mem->keeper : 0;
	}
	keeper_gone(log, nodeid);
}

/*
 * t0: A's marks have a new keeper, B, because C has let it in; D, the old one, has not heard of it.
 * t1: A marks a region, and B has it. t2: A, B and C die at once, and with C what D has not heard:
 * it takes what it has for all. So of several that are gone at once nobody's marks are known.
 */
void cml_keep_doubt(struct cml *log)
{
	memset(log->keep.of_slot, 0, sizeof(log->keep.of_slot));
}

void cml_keep_left(struct cml *log, const struct wire_msg *msg)
{
	keeper_gone(log, msg->sender);
	cml_keep_term(log, cmn_msg_id(msg->sender, msg->seq));
}

void cml_keep_back(struct cml *log, uint32_t nodeid)
{
	uint32_t slot = cml_slot_of(log, nodeid);

	if (slot != CML_NO_SLOT)
		log->keep.of_slot[slot] = 0;
}

/* ---- the owner ---- */

/*
 * We have joined for a table of the stock client, which was gone before it ran, and now one of the
 * module is to start: our keeper takes what we have told it for all there is. So we leave first,
 * and join as what we are.
 */
bool cml_keep_misleads(const struct cml *log)
{
	const struct cml_mem *self = cml_mem_find_c(log, log->cmn->cfg.nodeid);

	return log->cfg.is_core && self && self->client == WIRE_CLIENT_CONNECTOR &&
	       cml_client(log) == WIRE_CLIENT_KMOD;
}

static bool knows_marks(const struct cml *log, const struct cml_mem *self)
{
	return self->client == WIRE_CLIENT_CONNECTOR && (log->knows_past || !log->may_run);
}

/* The words of a page that our keeper has otherwise, as regions. Returns whether there are any. */
static bool differs(const struct cml *log, uint32_t page_nr, uint64_t *lo, uint64_t *hi)
{
	uint64_t first = disk_page_first_region(page_nr);
	uint64_t end = first + disk_page_region_count(&log->geom, page_nr);
	uint64_t from = first / BITS_PER_WORD, to = bits_words_for(end);

	CM_STATIC_ASSERT(DISK_PAGE_REGIONS % BITS_PER_WORD == 0);
	while (from < to && log->marks.words[from] == log->keep.told.words[from])
		from++;
	while (from < to && log->marks.words[to - 1] == log->keep.told.words[to - 1])
		to--;
	*lo = from * BITS_PER_WORD;
	*hi = to * BITS_PER_WORD < end ? to * BITS_PER_WORD : end;
	return from < to;
}

static uint32_t next_changed(struct cml *log, uint32_t from)
{
	struct cml_pages *pages = &log->slot_pages;
	uint64_t lo, hi;
	uint32_t nr;

	if (from >= pages->count)
		return from;
	for (nr = cml_pages_next(&pages->wanted, from);
	     nr < pages->count && !differs(log, nr, &lo, &hi);
	     nr = cml_pages_next(&pages->wanted, nr + 1))
		cml_pages_unwant(pages, nr);
	return nr;
}

/* @page_nr behind the last one: nothing has changed, but the keeper has not said so yet. */
static void marks_send(struct cml *log, uint32_t page_nr, bool is_all)
{
	struct wire_msg msg = { .type = WIRE_MARKS };
	uint64_t lo, hi;

	msg.u.marks.term = log->keep.term;
	msg.u.marks.is_all = is_all;
	if (page_nr < log->geom.map_pages && differs(log, page_nr, &lo, &hi)) {
		msg.u.marks.first = lo;
		msg.blob_bytes = (uint32_t)((hi - lo + 7) / 8);
		msg.blob = log->cmn->blob_buf;
		bits_get_bytes(&log->marks, lo, log->cmn->blob_buf, msg.blob_bytes);
		bits_put_bytes(&log->keep.told, lo, msg.blob, msg.blob_bytes);
		cml_pages_unwant(&log->slot_pages, page_nr);
	}
	log->keep.seq = cmn_send(log->cmn, log, &msg);
}

static void tell(struct cml *log, const struct cml_mem *self)
{
	uint32_t page_nr, next = next_changed(log, 0);

	if (next == log->geom.map_pages && self->is_kept && log->keep.done_gen == log->mark_gen)
		return;
	do {
		if (cmn_is_crowded(log->cmn)) {
			log->keep.seq = 0; /* the rest later, and what has changed again by then */
			return;
		}
		page_nr = next;
		next = next_changed(log, page_nr + 1);
		marks_send(log, page_nr, next >= log->geom.map_pages);
	} while (next < log->geom.map_pages);
	log->keep.sent_gen = log->mark_gen;
}

void cml_keep_pump(struct cml *log)
{
	const struct cml_mem *self = cml_mem_find(log, log->cmn->cfg.nodeid);

	if (!log->cfg.is_core)
		return;
	log->keep.is_old |= !log->cmn->quorate;
	if (!log->cmn->quorate) /* others may go on */
		cml_sync_said_over(log);
	if (!self || !self->is_whole || !cmn_can_serve(log->cmn))
		return;
	if (!knows_marks(log, self)) {
		log->keep.done_gen = log->mark_gen; /* its death costs a full copy */
		return;
	}
	if (self->keeper && !log->keep.seq)
		tell(log, self);
	else if (!self->keeper && !cml_unproven_count(log))
		log->keep.done_gen = log->mark_gen;
}

/* ---- messages ---- */

void cml_marks_deliver(struct cml *log, const struct wire_msg *msg)
{
	const struct cml_mem *mem = cml_mem_find(log, msg->sender);
	struct wire_msg ack = { .type = WIRE_MARKS_ACK };

	if (!log->cfg.is_core || !mem || msg->u.marks.term != log->keep.term ||
	    mem->keeper != log->cmn->cfg.nodeid)
		return;
	bits_put_bytes(&log->keep.kept, msg->u.marks.first, msg->blob, msg->blob_bytes);
	if (!msg->u.marks.is_all)
		return;
	ack.u.marks_ack.nodeid = msg->sender;
	ack.u.marks_ack.term = msg->u.marks.term;
	ack.u.marks_ack.seq = msg->seq;
	cmn_send(log->cmn, log, &ack);
}

void cml_marks_ack_deliver(struct cml *log, const struct wire_msg *msg)
{
	const struct wire_marks_ack *ack = &msg->u.marks_ack;
	struct cml_mem *mem = cml_mem_find(log, ack->nodeid);

	if (!mem || ack->term != log->keep.term || mem->keeper != msg->sender)
		return;
	mem->is_kept = true;
	if (ack->nodeid != log->cmn->cfg.nodeid || ack->seq != log->keep.seq)
		return;
	log->keep.seq = 0;
	log->keep.done_gen = log->keep.sent_gen;
}

static void merge_send(struct cml *log, const struct wire_merge_kept *ask, uint64_t first,
		       uint32_t len_bytes)
{
	struct wire_msg msg = { .type = WIRE_MERGE };

	msg.u.merge.nodeid = ask->nodeid;
	msg.u.merge.slot = ask->slot;
	msg.u.merge.first = first;
	msg.blob = len_bytes ? log->cmn->blob_buf : NULL;
	msg.blob_bytes = len_bytes;
	cmn_send(log->cmn, log, &msg);
}

void cml_merge_kept_deliver(struct cml *log, const struct wire_msg *msg)
{
	const struct wire_merge_kept *ask = &msg->u.merge_kept;
	uint64_t first, end;
	uint32_t i, len_bytes;

	if (log->keep.of_slot[ask->slot] != log->cmn->cfg.nodeid ||
	    log->slots[ask->slot].nodeid != ask->nodeid)
		return;
	if (log->keep.is_old)
		bits_fill(&log->keep.left, true);
	for (i = 0; i < log->geom.map_pages; i++) {
		first = disk_page_first_region(i);
		end = first + disk_page_region_count(&log->geom, i);
		len_bytes = (uint32_t)((end - first + 7) / 8);
		if (!bits_any_range(&log->keep.left, first, end))
			continue;
		bits_get_bytes(&log->keep.left, first, log->cmn->blob_buf, len_bytes);
		merge_send(log, ask, first, len_bytes);
	}
	merge_send(log, ask, 0, 0);
}

/* ---- for checks ---- */

bool cml_region_is_covered(const struct cml *log, const uint8_t boot_id[16], uint64_t region_nr)
{
	const struct bits *has = NULL;
	uint32_t self = log->cmn->cfg.nodeid, i;

	for (i = 0; i < DISK_SLOTS_MAX; i++) {
		const struct disk_slot *entry = &log->slots[i];
		const struct cml_mem *mem = cml_mem_find_c(log, entry->nodeid);

		if (entry->state != DISK_SLOT_RUNNING || memcmp(entry->boot_id, boot_id, 16))
			continue;
		if (log->keep.of_slot[i] == self && !log->keep.is_old)
			has = &log->keep.left;
		else if (mem && mem->is_kept && mem->keeper == self && log->cmn->quorate)
			has = &log->keep.kept;
	}
	return !has || bits_test(has, region_nr) || bits_test(&log->oos, region_nr);
}
