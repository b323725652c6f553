/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/o2cb_member.h"

#include <string.h>

#include "lib/cluster/o2cb_partition.h"

#define WATCHDOG_MAX_S	10u
#define DRIFT_MS	1000u
#define KERNEL_QUIET_MS	(2 * HB_BEAT_MS)

struct o2cb_times o2cb_times(uint32_t dead_ms)
{
	uint32_t watchdog_s = (dead_ms / 1000 + 2) / 5;
	struct o2cb_times times = { .network_ms = dead_ms / 3, .settle_ms = dead_ms / 7 };

	times.watchdog_ms = 1000 * (watchdog_s < WATCHDOG_MAX_S ? watchdog_s : WATCHDOG_MAX_S);
	/* The kernel feeds the watchdog once more when a dying process closes it. */
	times.reset_ms = 2 * times.watchdog_ms + DRIFT_MS;
	times.lease_ms = dead_ms - times.reset_ms;
	return times;
}

void o2cb_pulse_update(struct o2cb_pulse *pulse, const struct hb_sample *sample, uint32_t node)
{
	const struct hb_slot *slot = &sample->slot[node];

	if (pulse->changed_ms && (sample->damaged_slots & hb_bit(node) ||
				  !memcmp(slot, &pulse->slot, sizeof(*slot))))
		return;
	pulse->has_changed = pulse->changed_ms != 0;
	pulse->changed_ms = sample->end_ms;
	pulse->slot = *slot;
}

bool o2cb_pulse_is_alive(const struct o2cb_pulse *pulse, uint64_t at_ms, uint32_t within_ms)
{
	return pulse->has_changed && pulse->slot.generation &&
	       at_ms < pulse->changed_ms + within_ms;
}

void o2cb_member_init(struct o2cb_member *m, uint32_t self, const struct hb_record *own)
{
	CM_ASSERT(self < HB_NODES && own->dead_ms >= HB_THRESHOLD_MIN * HB_BEAT_MS);
	*m = (struct o2cb_member){ .self = self, .own = *own, .times = o2cb_times(own->dead_ms) };
}

static bool is_majority(const struct o2cb_member *m, uint32_t count)
{
	return 2 * count > m->region_count;
}

static bool is_current(const struct o2cb_member *m, uint32_t node)
{
	return m->peer[node].record.epoch > m->own.ended_epoch[node];
}

uint32_t o2cb_member_epoch(const struct o2cb_member *m, uint32_t node)
{
	if (node == m->self)
		return m->phase == O2CB_MEMBER ? m->own.epoch : 0;
	return is_current(m, node) ? m->peer[node].record.epoch : 0;
}

uint32_t o2cb_member_unanswered(const struct o2cb_member *m, uint64_t now_ms)
{
	uint32_t nodes = 0;

	for (uint32_t n = 0; n < HB_NODES; n++) {
		uint64_t contact_ms = m->peer[n].contact_ms;

		/* Its successor keeps the record from falling silent, and may be waiting for us. */
		if (m->phase < O2CB_MEMBER && m->peer[n].highest_epoch > m->peer[n].record.epoch)
			continue;
		if (n != m->self && is_current(m, n) &&
		    (!contact_ms || now_ms > contact_ms + m->times.network_ms))
			nodes |= hb_bit(n);
	}
	return nodes;
}

bool o2cb_member_is_recorded(const struct o2cb_member *m)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < m->region_count; i++)
		count += m->region[i].is_surveyed && m->region[i].own_state == m->own.state;
	return is_majority(m, count);
}

static void enter(struct o2cb_member *m, enum o2cb_phase phase, enum hb_state state)
{
	m->phase = phase;
	m->own.state = state;
}

void o2cb_member_leave(struct o2cb_member *m)
{
	if (m->phase <= O2CB_MEMBER)
		enter(m, O2CB_LEFT, m->own.state == HB_MEMBER ? HB_LEFT : HB_UNUSED);
}

void o2cb_member_refuse(struct o2cb_member *m, enum o2cb_cause cause, uint32_t node)
{
	if (m->phase >= O2CB_MEMBER)
		return;
	enter(m, O2CB_REFUSED, HB_UNUSED);
	m->cause = cause;
	m->cause_node = node;
}

void o2cb_member_fence(struct o2cb_member *m, enum o2cb_cause cause)
{
	/* A node that is still joining holds no lock, and need not be reset. */
	o2cb_member_refuse(m, cause, m->self);
	if (m->phase != O2CB_MEMBER)
		return;
	/* Once the epoch has ended, the record may belong to a successor. */
	enter(m, O2CB_FENCING, cause == O2CB_DECLARED_FENCED ? HB_UNUSED : HB_FENCING);
	m->cause = cause;
}

static bool has_lease(const struct o2cb_member *m, uint64_t now_ms)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < m->region_count; i++) {
		uint64_t stamp_ms = m->region[i].lease_stamp_ms;

		count += stamp_ms && now_ms < stamp_ms + m->times.lease_ms;
	}
	return is_majority(m, count);
}

static void check_lease(struct o2cb_member *m, uint64_t now_ms)
{
	if (m->own.state != HB_MEMBER)
		return;
	if (m->own.ended_epoch[m->self] >= m->own.epoch)
		o2cb_member_fence(m, O2CB_DECLARED_FENCED);
	else if (!has_lease(m, now_ms))
		o2cb_member_fence(m, O2CB_LEASE_EXPIRED);
}

static void end_epoch(struct o2cb_member *m, uint32_t node, uint32_t epoch, bool is_clean)
{
	if (epoch <= m->own.ended_epoch[node])
		return;
	m->own.ended_epoch[node] = epoch;
	m->corosync.users &= ~hb_bit(node);
	m->own.left_cleanly &= ~hb_bit(node);
	m->own.left_cleanly |= is_clean ? hb_bit(node) : 0;
}

/* Is there a majority on which the record last changed by @from_ms, as read after @to_ms? */
static bool is_silent(const struct o2cb_member *m, uint32_t node, uint64_t from_ms, uint64_t to_ms)
{
	const struct hb_record *record = &m->peer[node].record;
	uint32_t quiet_ms = record->has_watchdog ? KERNEL_QUIET_MS : record->dead_ms;
	uint32_t count = 0;

	/* A kernel that still writes any region has evidently not been reset. */
	for (uint32_t i = 0; i < m->region_count; i++)
		if (to_ms < m->region[i].pulse[node].changed_ms + quiet_ms)
			to_ms = m->region[i].pulse[node].changed_ms + quiet_ms;
	for (uint32_t i = 0; i < m->region_count; i++)
		count += m->region[i].changed_ms[node] <= from_ms && m->region[i].read_ms >= to_ms;
	return is_majority(m, count);
}

static bool is_fenced(const struct o2cb_member *m, uint32_t node)
{
	const struct o2cb_peer *peer = &m->peer[node];
	uint32_t dead_ms = peer->record.dead_ms;

	if (peer->fencing_ms &&
	    is_silent(m, node, UINT64_MAX, peer->fencing_ms + o2cb_times(dead_ms).reset_ms))
		return true;
	for (uint32_t i = 0; i < m->region_count; i++) {
		uint64_t from_ms = m->region[i].changed_ms[node];

		/* Silence before the epoch began says nothing about it. */
		from_ms = from_ms > peer->since_ms ? from_ms : peer->since_ms;
		if (is_silent(m, node, from_ms, from_ms + dead_ms))
			return true;
	}
	return false;
}

static bool is_newer(const struct hb_record *a, const struct hb_record *b)
{
	if (a->epoch != b->epoch)
		return a->epoch > b->epoch;
	return a->state != b->state ? a->state > b->state : a->stamp_ms > b->stamp_ms;
}

static void learn(struct o2cb_member *m, uint32_t node, const struct hb_record *record,
		  uint64_t now_ms)
{
	struct o2cb_peer *peer = &m->peer[node];

	for (uint32_t n = 0; n < HB_NODES; n++)
		end_epoch(m, n, record->ended_epoch[n], record->left_cleanly & hb_bit(n));
	if (record->epoch > peer->highest_epoch)
		peer->highest_epoch = record->epoch;
	if (record->state == HB_JOINING || !is_newer(record, &peer->record))
		return;
	if (record->epoch != peer->record.epoch) {
		peer->since_ms = now_ms;
		peer->fencing_ms = 0;
	}
	peer->record = *record;
	peer->updated_ms = now_ms;
	if (record->state == HB_FENCING && !peer->fencing_ms)
		peer->fencing_ms = now_ms;
	if (record->state == HB_LEFT)
		end_epoch(m, node, record->epoch, true);
}

/* Another daemon has just written @record. */
static void check_writer(struct o2cb_member *m, uint32_t node, const struct hb_record *record,
			 uint64_t now_ms)
{
	if (node == m->self) {
		m->duplicate_ms = now_ms;
		o2cb_member_refuse(m, O2CB_DUPLICATE_NUMBER, node);
	} else if (record->state == HB_MEMBER && record->dead_ms != m->own.dead_ms) {
		o2cb_member_refuse(m, O2CB_UNEQUAL_THRESHOLD, node);
	}
}

/* Returns false if a record was torn by a concurrent write, and so may hide a member. */
static bool read_records(struct o2cb_member *m, struct o2cb_cluster_region *region,
			 const struct hb_sample *sample)
{
	uint32_t changed = 0;

	for (uint32_t n = 0; n < HB_NODES; n++) {
		const struct hb_record *record = &sample->record[n];

		o2cb_pulse_update(&region->pulse[n], sample, n);
		if (region->read_ms && region->digest[n] == sample->digest[n])
			continue;
		changed |= hb_bit(n);
		region->digest[n] = sample->digest[n];
		region->changed_ms[n] = sample->end_ms;
		if (record->state == HB_UNUSED || record->instance == m->own.instance)
			continue;
		learn(m, n, record, sample->end_ms);
		if (region->read_ms)
			check_writer(m, n, record, sample->end_ms);
	}
	region->read_ms = sample->start_ms;
	return !(changed & sample->damaged_records);
}

void o2cb_member_read(struct o2cb_member *m, const struct hb_header *header,
		      const struct hb_sample *sample)
{
	struct o2cb_cluster_region *region = &m->region[header->index];
	const struct hb_record *own = &sample->record[m->self];
	bool is_own = own->instance == m->own.instance;

	m->cluster_id = header->id;
	m->region_count = header->count;
	check_lease(m, sample->end_ms);	/* before this read can renew it */
	if (read_records(m, region, sample)) {
		region->is_surveyed = true;
		region->own_state = is_own ? own->state : HB_UNUSED;
	}
	if (is_own && o2cb_pulse_is_alive(&region->pulse[m->self], sample->end_ms, m->own.dead_ms))
		region->lease_stamp_ms = own->stamp_ms;
	for (uint32_t n = 0; n < HB_NODES; n++)
		if (is_current(m, n) && is_fenced(m, n))
			end_epoch(m, n, m->peer[n].record.epoch, false);
	o2cb_member_tick(m, sample->end_ms);
}

static bool is_in_corosync(const struct quorum_state *state, uint32_t id)
{
	for (uint32_t i = 0; i < state->count; i++)
		if (state->member[i] == id)
			return true;
	return false;
}

/* A departure is final: the services assume that a node which has missed messages gets fenced. */
static void check_corosync(struct o2cb_member *m)
{
	struct o2cb_corosync *c = &m->corosync;
	bool is_user = c->users & hb_bit(m->self);
	uint32_t others = is_user ? c->users & ~hb_bit(m->self) : 0, present = 0, known = 0;

	if (c->state.own_id)
		m->own.corosync_id = c->state.own_id;
	for (uint32_t n = 0; n < HB_NODES; n++) {
		uint32_t id = m->peer[n].record.corosync_id;

		known |= id && m->own.corosync_id ? hb_bit(n) : 0;
		present |= is_in_corosync(&c->state, id) ? hb_bit(n) : 0;
	}
	c->seen = (c->seen | present) & others;
	c->departed = (c->departed | ~present) & c->seen;
	c->has_lost_quorum = c->departed && (c->has_lost_quorum || !c->state.is_quorate);
	m->own.has_quorum = is_user && c->state.is_quorate && !c->has_lost_quorum;
	m->own.unreachable |= c->departed | (others & known & ~present);
	m->suspects = m->own.unreachable | (others & ~present);
}

static void check_network(struct o2cb_member *m, uint64_t now_ms)
{
	m->own.unreachable = o2cb_member_unanswered(m, now_ms);
	for (uint32_t n = 0; n < HB_NODES; n++)
		if (now_ms < m->peer[n].since_ms + m->times.network_ms)
			m->own.unreachable &= ~hb_bit(n);
}

/* Among the members whose records have changed within @recent_ms. */
static bool is_outvoted(const struct o2cb_member *m, uint64_t now_ms, uint32_t recent_ms)
{
	const struct hb_record *running[HB_NODES] = { 0 };

	for (uint32_t n = 0; n < HB_NODES; n++)
		if (is_current(m, n) && m->peer[n].record.state == HB_MEMBER &&
		    now_ms < m->peer[n].updated_ms + recent_ms)
			running[n] = &m->peer[n].record;
	running[m->self] = &m->own;
	return !(o2cb_partition_survivors(running) & hb_bit(m->self));
}

static void check_partition(struct o2cb_member *m, uint64_t now_ms)
{
	check_network(m, now_ms);
	check_corosync(m);
	if (!is_outvoted(m, now_ms, m->times.network_ms))
		m->outvoted_ms = 0;
	else if (!m->outvoted_ms)
		m->outvoted_ms = now_ms;
	/* corosync can report a death while the dead node's record still looks recent. */
	else if (now_ms >= m->outvoted_ms + m->times.settle_ms &&
		 is_outvoted(m, now_ms, m->times.settle_ms / 2))
		o2cb_member_fence(m, O2CB_PARTITIONED);
}

static void advance_join(struct o2cb_member *m, uint64_t now_ms)
{
	uint32_t ended = m->own.ended_epoch[m->self], highest = m->peer[m->self].highest_epoch;

	if (m->phase == O2CB_OBSERVING && !is_current(m, m->self)) {
		m->own.epoch = 1 + (ended > highest ? ended : highest);
		enter(m, O2CB_CLAIMING, HB_JOINING);
	} else if (m->phase == O2CB_CLAIMING && !o2cb_member_unanswered(m, now_ms)) {
		enter(m, O2CB_STARTING, HB_JOINING);
	} else if (m->phase == O2CB_STARTING && !o2cb_member_unanswered(m, now_ms) &&
		   has_lease(m, now_ms + m->times.lease_ms / 2)) {
		enter(m, O2CB_ANNOUNCING, HB_MEMBER);
	} else if (m->phase == O2CB_ANNOUNCING) {
		enter(m, O2CB_MEMBER, HB_MEMBER);
	}
}

void o2cb_member_tick(struct o2cb_member *m, uint64_t now_ms)
{
	check_lease(m, now_ms);
	if (m->phase == O2CB_MEMBER)
		check_partition(m, now_ms);
	else if (o2cb_member_is_recorded(m))
		advance_join(m, now_ms);
}

bool o2cb_member_record(const struct o2cb_member *m, uint64_t now_ms, struct hb_record *record)
{
	if (m->own.state == HB_UNUSED)
		return false;
	*record = m->own;
	record->stamp_ms = now_ms;
	return true;
}
