/* SPDX-License-Identifier: GPL-2.0-only */
/* proxy.c - see proxy.h. */
#include "lib/core/cml_int.h"

#include <string.h>

#define NOT_LISTED CMN_NODES_MAX

static uint32_t index_of(const uint32_t list[CMN_NODES_MAX], uint32_t nodeid)
{
	uint32_t i = 0;

	while (i < CMN_NODES_MAX && list[i] != nodeid)
		i++;
	return i;
}

/* Returns its place, or NOT_LISTED if it was there already or finds no room. */
static uint32_t node_add(uint32_t list[CMN_NODES_MAX], uint32_t nodeid)
{
	uint32_t i = index_of(list, nodeid) == NOT_LISTED ? index_of(list, 0) : NOT_LISTED;

	if (i != NOT_LISTED)
		list[i] = nodeid;
	return i;
}

static uint32_t proxy_at(const struct cmn *cmn, uint32_t i)
{
	return cmn->cfg.proxies ? cmn->cfg.proxies->nodeid[i] : 0;
}

static void gap_note(struct cmn *cmn, uint32_t nodeid)
{
	if (!cmn->proxy.has_gap)
		cmn_journal(cmn, NULL, CMN_LG_WARN, "cannot keep all witness files of node %u: "
			    "this node no longer answers for others", nodeid);
	cmn->proxy.has_gap = true;
}

/* ---- for which nodes an entry is kept ---- */

static uint64_t source_bit(struct cmn *cmn, uint32_t nodeid)
{
	uint32_t *source = cmn->proxy.source;

	for (uint32_t i = 0; i < PROXY_SOURCES_MAX; i++) {
		if (source[i] && source[i] != nodeid)
			continue;
		source[i] = nodeid;
		return 1ULL << i;
	}
	gap_note(cmn, nodeid);
	return 0;
}

/* A relay and the notes do not say which of the summaries are those of @nodeid. */
static void entries_keep_for(struct cmn *cmn, uint32_t nodeid)
{
	uint64_t bit = source_bit(cmn, nodeid);

	for_each_witness_entry(entry, &cmn->proxy.table)
		if (entry->summary.gen)
			entry->sources |= bit;
}

/* What a member has sent is not sent back, or two nodes would keep it for each other for ever. */
static void round_begin(struct cmn *cmn)
{
	struct proxy *proxy = &cmn->proxy;
	uint64_t absent = 0;

	for (uint32_t i = 0; i < PROXY_SOURCES_MAX && proxy->source[i]; i++)
		absent |= (uint64_t)!cmn_in_view(cmn, proxy->source[i]) << i;
	for_each_witness_entry(entry, &proxy->table)
		entry->is_unsent = entry->change || (entry->sources & absent);
	proxy->is_due = true;
}

static void rounds_expect(struct proxy *proxy, uint64_t sources)
{
	proxy->complete &= ~sources;
	for_each_witness_entry(entry, &proxy->table)
		entry->listed &= ~sources;
}

static void round_end(struct proxy *proxy, uint64_t source)
{
	if (proxy->complete & source)
		return;
	proxy->complete |= source;
	for_each_witness_entry(entry, &proxy->table)
		entry->sources &= entry->listed | ~source;
	witness_table_sweep(&proxy->table);
}

/* ---- this node's records ---- */

int cmn_proxy_reserve(struct cmn *cmn, uint32_t others)
{
	if (!cmn->proxy.is_started)
		return 0;
	return witness_table_reserve(&cmn->proxy.table, others + cmn->log_count + 1);
}

int cmn_proxy_load(struct cmn *cmn, const struct witness_summary *summary)
{
	int r = witness_table_reserve(&cmn->proxy.table, 1);

	if (!r)
		witness_table_merge(&cmn->proxy.table, summary)->change = ++cmn->proxy.change;
	return r;
}

void cmn_proxy_forget(struct cmn *cmn, uint64_t log)
{
	struct witness_entry *entry = witness_table_find(&cmn->proxy.table, log);

	if (!entry || !entry->change)
		return;
	entry->change = 0;
	entry->is_in_change = false;
	cmn->proxy.is_round_due = cmn->proxy.is_due = true;
}

void cmn_proxy_start(struct cmn *cmn)
{
	cmn->proxy.is_started = cmn->cfg.proxies && cmn->cfg.fencing == WIRE_FENCING_ON;
}

/* An ordinary activation drops no leg, and need not wait. */
static bool is_repetition(const struct witness_entry *entry, const struct leg_record *record)
{
	return entry && entry->change && record->states.current == leg_bit(record->count) - 1 &&
	       !memcmp(entry->summary.id, record->id, sizeof(record->id));
}

void proxy_share(struct cml *log, const struct leg_record *record)
{
	struct witness_summary summary = witness_summary_of(disk_uuid_hash(log->cfg.uuid), record);
	struct proxy *proxy = &log->cmn->proxy;
	bool is_news = !is_repetition(witness_table_find(&proxy->table, summary.log), record);
	struct witness_entry *entry;

	if (!proxy->is_started) {	/* the proxies of a former cmirrord must end first */
		log->legs.shared_change = UINT64_MAX;
		return;
	}
	entry = witness_table_merge(&proxy->table, &summary);
	if (is_news)
		entry->change = ++proxy->change;
	entry->is_unsent = proxy->is_due = true;
	log->legs.shared_change = entry->change;
}

static uint32_t proxy_lacking(const struct cmn *cmn, uint64_t change)
{
	for (uint32_t i = 0; change && i < CMN_NODES_MAX; i++)
		if (proxy_at(cmn, i) && cmn->proxy.acked[i] < change)
			return proxy_at(cmn, i);
	return 0;
}

uint32_t proxy_blocker(const struct cml *log)
{
	return proxy_lacking(log->cmn, log->legs.shared_change);
}

static void waiters_pump(struct cmn *cmn)
{
	for (uint32_t i = 0; i < cmn->log_end; i++) {
		struct cml *log = cmn->log[i];

		if (!log || !log->legs.shared_change || proxy_blocker(log))
			continue;
		log->legs.shared_change = 0;
		cmn_pump_log(cmn, log);
	}
}

/* Returns whether that was all. */
static bool unsent_take(struct witness_table *table, struct buf_wr *wr)
{
	for (uint32_t i = 0, count = 0; i < table->size; i++) {
		if (!table->entry[i].is_unsent)
			continue;
		if (count++ == WIRE_SUMMARIES_MAX)
			return false;
		witness_summary_put(&table->entry[i].summary, wr);
		table->entry[i].is_unsent = false;
	}
	return true;
}

/* A new proxy owes no acknowledgement: it has all earlier messages, or never becomes one. */
static void proxies_name(struct cmn *cmn, struct wire_witness *witness)
{
	struct proxy *proxy = &cmn->proxy;

	for (uint32_t i = 0; i < CMN_NODES_MAX && proxy->candidate[i]; i++) {
		uint32_t at = node_add(cmn->cfg.proxies->nodeid, proxy->candidate[i]);

		if (at != NOT_LISTED)
			proxy->acked[at] = proxy->change;
	}
	memcpy(witness->proxy, cmn->cfg.proxies->nodeid, sizeof(witness->proxy));
	witness->change = proxy_lacking(cmn, proxy->change) ? proxy->change : 0;
}

static void round_announce(struct cmn *cmn)
{
	struct wire_msg msg = { .type = WIRE_WITNESS, .u.witness.change = WIRE_WITNESS_ROUND };

	cmn->proxy.is_round_due = false;
	cmn->proxy.is_sending = true;
	witness_table_sweep(&cmn->proxy.table);
	round_begin(cmn);
	cmn_send(cmn, NULL, &msg);
}

static void summaries_send(struct cmn *cmn)
{
	struct wire_msg msg = { .type = WIRE_WITNESS };
	struct proxy *proxy = &cmn->proxy;
	struct buf_wr wr;

	msg.u.witness = (struct wire_witness){ 0 };
	wr_init(&wr, cmn->blob_buf, WIRE_BLOB_MAX);
	proxy->is_due = !unsent_take(&proxy->table, &wr);
	if (!proxy->is_due)
		proxies_name(cmn, &msg.u.witness);
	msg.blob_bytes = (uint32_t)wr_len(&wr);
	msg.blob = msg.blob_bytes ? cmn->blob_buf : NULL;
	proxy->is_sending = true;
	cmn_send(cmn, NULL, &msg);
}

/* ---- passing the role on: to other members, and to this node's next cmirrord ---- */

static void principal_stopped(struct cmn *cmn, uint32_t nodeid)
{
	struct proxy *proxy = &cmn->proxy;

	if (cmn_is_proxy_of(cmn, nodeid) && node_add(proxy->stopped, nodeid) != NOT_LISTED)
		proxy->is_due = proxy->are_notes_due = true;
}

/* A principal that still runs would not wait for a proxy that it has not named. */
static void relay_send(struct cmn *cmn)
{
	struct wire_msg msg = { .type = WIRE_WITNESS_RELAY };
	struct proxy *proxy = &cmn->proxy;

	memcpy(msg.u.witness_relay.nodeid, proxy->stopped, sizeof(proxy->stopped));
	if (!proxy->has_gap && !buf_is_zero(msg.u.witness_relay.nodeid, sizeof(proxy->stopped)))
		cmn_send(cmn, NULL, &msg);
}

/* Only with its node lock is this node sure to be fenced before others go on without it. */
static void principals_adopt(struct cmn *cmn, const uint32_t *principal, const uint32_t *stopped)
{
	for (uint32_t i = 0; cmn_can_serve(cmn) && i < CMN_NODES_MAX; i++) {
		if (!principal[i] || cmn_in_view(cmn, principal[i]))
			continue;
		if (node_add(cmn->proxy.principal, principal[i]) != NOT_LISTED) {
			entries_keep_for(cmn, principal[i]);
			round_begin(cmn);
		}
		if (index_of(stopped, principal[i]) != NOT_LISTED)
			principal_stopped(cmn, principal[i]);
	}
}

/* A node in the ring would see this cmirrord end, and then no longer wait for it. */
static void notes_store(struct cmn *cmn)
{
	struct proxy *proxy = &cmn->proxy;
	struct cmn_proxy_notes notes = { .ring = proxy->ring };
	struct cmn_effect fx = { .type = CMN_FX_PROXY_NOTES, .notes = &notes };

	proxy->are_notes_due = false;
	for (const uint32_t *id = proxy->principal; id < proxy->principal + CMN_NODES_MAX; id++)
		if (!cmn_in_view(cmn, *id) && index_of(proxy->idle, *id) == NOT_LISTED)
			(void)node_add(notes.principal, *id);
	memcpy(notes.stopped, proxy->stopped, sizeof(notes.stopped));
	if (notes.ring && notes.principal[0] && !proxy->has_gap)
		cmn->emit(cmn->host, &fx);
}

int cmn_proxy_load_noted(struct cmn *cmn, const struct witness_summary *summary)
{
	int r = witness_table_reserve(&cmn->proxy.table, 1);

	if (!r)
		(void)witness_table_merge(&cmn->proxy.table, summary);
	return r;
}

void cmn_proxy_resume(struct cmn *cmn, const struct cmn_proxy_notes *notes)
{
	if (!cmn->proxy.is_started)
		return;
	cmn->proxy.inherited = *notes;
	for (uint32_t i = 0; i < CMN_NODES_MAX; i++)
		if (notes->principal[i])
			entries_keep_for(cmn, notes->principal[i]);
}

/* In another ring, a principal may have been back while no cmirrord ran here. */
static void notes_adopt(struct cmn *cmn)
{
	struct cmn_proxy_notes *notes = &cmn->proxy.inherited;

	if (notes->ring == cmn->proxy.ring)
		principals_adopt(cmn, notes->principal, notes->stopped);
	notes->ring = 0;
}

const struct witness_summary *cmn_proxy_next(const struct cmn *cmn, uint32_t *at)
{
	const struct witness_table *table = &cmn->proxy.table;

	while (*at < table->size && !table->entry[*at].summary.gen)
		(*at)++;
	return *at < table->size ? &table->entry[(*at)++].summary : NULL;
}

/* ---- the end of a proxy ---- */

static void proof_end(struct cmn *cmn, uint32_t nodeid)
{
	struct cmn_proof *proof = cmn_proof_find(cmn, nodeid);

	if (!proof || !proof->is_for_proxy)
		return;
	proof->is_for_proxy = false;
	cmn_proof_drop(cmn, nodeid);
}

static void proxy_remove(struct cmn *cmn, uint32_t i)
{
	proof_end(cmn, proxy_at(cmn, i));
	cmn->cfg.proxies->nodeid[i] = 0;
}

static bool is_fenced(struct cmn *cmn, uint32_t nodeid)
{
	struct cmn_proof *proof = cmn_proof_ask(cmn, nodeid);

	if (!proof || !proof->is_asked)
		cmn_pump_at(cmn, cmn->now_ms + cmn->cfg.claim_retry_ms);
	if (proof)
		proof->is_for_proxy = true;
	return proof && proof->is_proven;
}

static void absent_proxies_pump(struct cmn *cmn)
{
	cmn->proxy.wants_proofs = false;
	for (uint32_t i = 0; i < CMN_NODES_MAX; i++) {
		uint32_t nodeid = proxy_at(cmn, i);

		if (!nodeid || cmn_in_view(cmn, nodeid))
			continue;
		if (!is_fenced(cmn, nodeid)) {
			cmn->proxy.wants_proofs = true;
			continue;
		}
		principal_stopped(cmn, nodeid);
		proxy_remove(cmn, i);
		waiters_pump(cmn);
	}
}

static void member_pump(struct cmn *cmn)
{
	struct proxy *proxy = &cmn->proxy;

	if (proxy->inherited.ring)
		notes_adopt(cmn);
	if (proxy->wants_proofs)
		absent_proxies_pump(cmn);
	if (!proxy->is_started || !proxy->is_due || proxy->is_sending || !cmn->prev_view)
		return;
	if (proxy->is_round_due)
		round_announce(cmn);
	else
		summaries_send(cmn);
	if (!proxy->is_due)
		relay_send(cmn);
}

void proxy_pump(struct cmn *cmn)
{
	if (cmn_can_serve(cmn))
		member_pump(cmn);
	if (cmn->proxy.are_notes_due)
		notes_store(cmn);
}

static void ring_note(struct cmn *cmn, const struct cmn_event *ev)
{
	struct proxy *proxy = &cmn->proxy;

	proxy->ring = ev->view.idle_count < CMN_NODES_MAX ? ev->view.ring : 0;
	proxy->are_notes_due = true;
	memset(proxy->idle, 0, sizeof(proxy->idle));
	for (uint32_t i = 0; i < ev->view.idle_count; i++) {
		(void)node_add(proxy->idle, ev->view.idle[i]);
		principal_stopped(cmn, ev->view.idle[i]);
	}
}

void proxy_view_changed(struct cmn *cmn, const struct cmn_event *ev)
{
	struct proxy *proxy = &cmn->proxy;

	for (uint32_t i = 0; i < CMN_NODES_MAX; i++) {
		if (cmn_in_view(cmn, proxy->principal[i]))
			proxy->principal[i] = 0;
		if (cmn_in_view(cmn, proxy->stopped[i]))
			proxy->stopped[i] = 0;
		if (cmn_in_view(cmn, proxy_at(cmn, i)))	/* it needs its lock */
			proof_end(cmn, proxy_at(cmn, i));
		for (uint32_t k = 0; k < ev->view.idle_count; k++)
			if (ev->view.idle[k] == proxy_at(cmn, i))
				proxy_remove(cmn, i);
	}
	rounds_expect(proxy, UINT64_MAX);
	round_begin(cmn);
	ring_note(cmn, ev);
	memset(proxy->candidate, 0, sizeof(proxy->candidate));
	proxy->wants_proofs = true;
	proxy->is_sending = false;
}

void proxy_view_settled(struct cmn *cmn)
{
	for (uint32_t i = 0; i < CMN_NODES_MAX; i++)
		if (cmn_in_view(cmn, proxy_at(cmn, i)))
			proxy_remove(cmn, i);
}

/* ---- messages ---- */

/* Each log of this node keeps a place for its own record. */
static bool has_room(const struct cmn *cmn, uint64_t log)
{
	const struct witness_table *table = &cmn->proxy.table;

	return table->count + cmn->log_count + 1 < table->size || witness_table_find(table, log);
}

bool cmn_proxy_is_short(const struct cmn *cmn)
{
	const struct witness_table *table = &cmn->proxy.table;

	return cmn->proxy.is_started &&
	       (table->count + cmn->log_count + WIRE_SUMMARIES_MAX) * 9 / 8 >= table->size;
}

uint32_t cmn_proxy_count(const struct cmn *cmn)
{
	return cmn->proxy.table.count;
}

bool cmn_proxy_has_gap(const struct cmn *cmn)
{
	return cmn->proxy.has_gap;
}

bool proxy_share_foreign(struct cmn *cmn, const struct witness_summary *summary)
{
	struct proxy *proxy = &cmn->proxy;
	struct witness_entry *entry;

	if (!proxy->is_started)
		return !proxy_lacking(cmn, UINT64_MAX);
	if (!has_room(cmn, summary->log))
		return false;
	entry = witness_table_merge(&proxy->table, summary);
	if (!entry->is_in_change) {
		entry->change = ++proxy->change;
		entry->is_in_change = entry->is_unsent = proxy->is_due = true;
	}
	return !proxy_lacking(cmn, entry->change);
}

static void summaries_take(struct cmn *cmn, const struct wire_msg *msg, uint64_t source)
{
	struct witness_summary summary;
	struct witness_entry *entry;
	struct buf_rd rd;

	for (uint32_t off = 0; off < msg->blob_bytes; off += WITNESS_SUMMARY_BYTES) {
		rd_init(&rd, msg->blob + off, msg->blob_bytes - off);
		if (!witness_summary_get(&rd, &summary) || !has_room(cmn, summary.log)) {
			gap_note(cmn, msg->sender);
			continue;
		}
		entry = witness_table_merge(&cmn->proxy.table, &summary);
		entry->sources |= source;
		entry->listed |= source;
	}
}

static void summaries_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	const struct wire_witness *witness = &msg->u.witness;
	struct wire_msg ack = { .type = WIRE_WITNESS_ACK,
				.u.witness_ack = { msg->sender, witness->change } };
	uint64_t source = source_bit(cmn, msg->sender);
	struct proxy *proxy = &cmn->proxy;

	if (witness->change == WIRE_WITNESS_ROUND)
		rounds_expect(proxy, source);
	summaries_take(cmn, msg, source);
	proxy->is_due |= node_add(proxy->candidate, msg->sender) != NOT_LISTED;
	if (index_of(witness->proxy, cmn->cfg.nodeid) == NOT_LISTED)
		return;
	round_end(proxy, source);
	(void)node_add(proxy->principal, msg->sender);
	if (witness->change)
		cmn_send(cmn, NULL, &ack);
}

static void ack_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	uint32_t i = index_of(cmn->cfg.proxies->nodeid, msg->sender);

	if (msg->u.witness_ack.nodeid != cmn->cfg.nodeid || i == NOT_LISTED)
		return;
	cmn->proxy.acked[i] = msg->u.witness_ack.change;
	waiters_pump(cmn);
}

void proxy_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	if (!cmn->proxy.is_started)
		return;
	if (msg->type == WIRE_WITNESS_ACK)
		ack_deliver(cmn, msg);
	else if (msg->type == WIRE_WITNESS && msg->sender == cmn->cfg.nodeid)
		cmn->proxy.is_sending = false;
	else if (msg->type == WIRE_WITNESS && cmn_in_view(cmn, msg->sender))
		summaries_deliver(cmn, msg);
	else if (msg->type == WIRE_WITNESS_RELAY && cmn_in_view(cmn, msg->sender))
		principals_adopt(cmn, msg->u.witness_relay.nodeid, msg->u.witness_relay.nodeid);
}

/* ---- testimony ---- */

uint32_t cmn_proxy_principal(const struct cmn *cmn, uint32_t index)
{
	return cmn->proxy.has_gap ? 0 : cmn->proxy.principal[index];
}

bool cmn_is_proxy_of(const struct cmn *cmn, uint32_t nodeid)
{
	return !cmn->proxy.has_gap && index_of(cmn->proxy.principal, nodeid) != NOT_LISTED;
}

const struct witness_summary *cmn_proxy_summary(const struct cmn *cmn, const char *uuid)
{
	const struct witness_entry *entry = witness_table_find(&cmn->proxy.table,
							       disk_uuid_hash(uuid));

	return entry ? &entry->summary : NULL;
}

void proxy_testify(const struct cml *log, struct leg_witnesses *witnesses)
{
	const struct witness_summary *summary = cmn_proxy_summary(log->cmn, log->cfg.uuid);
	const struct cml_pin *pin = &log->legs.pin;
	bool is_covered = pin->absent[0] && cmn_can_serve(log->cmn);

	if (!pin->absent[0] && !pin->waives_witnesses)
		return;
	if (summary)
		witness_summary_testify(summary, &log->legs.set, witnesses);
	for (uint32_t i = 0; i < CMN_NODES_MAX && pin->absent[i]; i++)
		is_covered &= cmn_is_proxy_of(log->cmn, pin->absent[i]) &&
			      !cmn_in_view(log->cmn, pin->absent[i]);
	witnesses->is_complete |= is_covered;
}
