/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dlmd/control.h"

#include <errno.h>
#include <string.h>

#include "base/buf.h"
#include "base/hash.h"

#define ENTRY_BYTES	44u
#define TRAILER_BYTES	(CONTROL_LOCKSPACES / 8)

CM_STATIC_ASSERT(CONTROL_LOCKSPACES * ENTRY_BYTES + TRAILER_BYTES <= HB_PAYLOAD_MAX);
CM_STATIC_ASSERT(TRAILER_BYTES < ENTRY_BYTES);

static void emit(struct control *c, enum control_action action, const struct lockspace *ls,
		 uint32_t node)
{
	struct control_effect effect = { .action = action, .lockspace = ls, .node = node };

	c->apply(c->ctx, &effect);
}

static bool is_listed(const struct lockspace *ls)
{
	return ls->state != LOCKSPACE_UNUSED && ls->state != LOCKSPACE_LEAVING;
}

static void stop(struct control *c, struct lockspace *ls)
{
	if (ls->state != LOCKSPACE_RUNNING)
		return;
	emit(c, CONTROL_STOP, ls, 0);
	ls->state = LOCKSPACE_STOPPED;
}

struct lockspace *control_find(struct control *c, const char *name)
{
	for (struct lockspace *ls = c->lockspace; ls < c->lockspace + CONTROL_LOCKSPACES; ls++)
		if (ls->state != LOCKSPACE_UNUSED && !strcmp(ls->name, name))
			return ls;
	return NULL;
}

uint32_t control_count(const struct control *c)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < CONTROL_LOCKSPACES; i++)
		count += c->lockspace[i].state != LOCKSPACE_UNUSED;
	return count;
}

int control_join(struct control *c, const char *name, uint64_t region_id)
{
	size_t len = strlen(name);
	uint64_t key = cm_hash64(0, name, len);
	struct lockspace *unused = NULL;

	/* The name becomes a directory in configfs. */
	if (len > HB_NAME_MAX || strchr(name, '/') || strspn(name, ".") == len)
		return -EINVAL;
	for (struct lockspace *ls = c->lockspace; ls < c->lockspace + CONTROL_LOCKSPACES; ls++) {
		if (ls->state == LOCKSPACE_UNUSED)
			unused = unused ? unused : ls;
		else if ((uint32_t)ls->entry.key == (uint32_t)key)
			return -EEXIST;
	}
	if (!unused)
		return -ENOSPC;
	*unused = (struct lockspace){
		.state = LOCKSPACE_JOINING,
		.entry = { .key = key, .region_id = region_id, .join_version = ++c->version },
	};
	memcpy(unused->name, name, len + 1);
	return 0;
}

int control_leave(struct control *c, const char *name, bool is_withdrawal)
{
	struct lockspace *ls = control_find(c, name);

	if (!ls)
		return -ENOENT;
	stop(c, ls);
	ls->state = LOCKSPACE_LEAVING;
	if (is_withdrawal) {
		/* A node that takes this for a member's entry stops, and cannot start again. */
		ls->entry.is_withdrawn = true;
		ls->entry.round++;
		ls->entry.members_hash = ls->entry.members = 0;
		ls->withdrawn = ls->former_withdrawn = 0;
	}
	c->version++;
	return 0;
}

void control_confirm_start(struct control *c, struct lockspace *ls)
{
	CM_ASSERT(ls->state == LOCKSPACE_RUNNING);
	c->version += ls->former_withdrawn != 0;
	ls->former = ls->former_withdrawn = 0;
}

static const struct control_entry *entry_of(const struct control_input *in, uint32_t node,
					    const struct lockspace *ls)
{
	for (uint32_t i = 0; i < in->node[node].count; i++)
		if (in->node[node].entry[i].key == ls->entry.key)
			return &in->node[node].entry[i];
	return NULL;
}

uint32_t control_users(struct control *c, const struct control_input *in, const char *name)
{
	const struct lockspace wanted = { .entry.key = cm_hash64(0, name, strlen(name)) };
	const struct lockspace *own = control_find(c, name);
	uint32_t nodes = own && is_listed(own) ? hb_bit(c->self) : 0;

	for (uint32_t n = 0; n < HB_NODES; n++)
		nodes |= entry_of(in, n, &wanted) ? hb_bit(n) : 0;
	return nodes;
}

static uint64_t hash_pair(uint64_t seed, uint64_t a, uint64_t b)
{
	uint8_t bytes[16];
	struct buf_wr wr;

	wr_init(&wr, bytes, sizeof(bytes));
	wr_u64(&wr, a);
	wr_u64(&wr, b);
	return cm_hash64(seed, bytes, sizeof(bytes));
}

static void set_withdrawn(struct control *c, struct lockspace *ls, uint32_t nodes)
{
	c->version += ls->withdrawn != nodes;
	ls->withdrawn = nodes;
}

/* Stops the lockspace for a new round if its members have changed here or on another node. */
static void follow_members(struct control *c, struct lockspace *ls, const struct control_input *in)
{
	uint64_t hash = 0, round = 0;
	uint32_t members = 0, withdrawn = 0;

	for (uint32_t n = 0; n < HB_NODES; n++) {
		const struct control_entry *entry = n == c->self ? &ls->entry : entry_of(in, n, ls);

		ls->identity[n] = 0;
		if (!entry || entry->region_id != ls->entry.region_id)
			continue;
		round = entry->round > round ? entry->round : round;
		if (entry->is_withdrawn && c->can_recover) {
			withdrawn |= ls->started[n] ? hb_bit(n) : 0;
			continue;
		}
		ls->identity[n] = hash_pair(0, in->node[n].epoch, entry->join_version) | 1;
		hash = hash_pair(hash, n, ls->identity[n]);
		members |= hb_bit(n);
	}
	set_withdrawn(c, ls, withdrawn);
	hash = hash_pair(hash, members & in->suspects, 0);
	if (hash == ls->entry.members_hash && round == ls->entry.round)
		return;
	stop(c, ls);
	ls->entry.round = round > ls->entry.round ? round : round + 1;
	ls->entry.members_hash = hash;
	ls->entry.members = members;
	c->version++;
}

static void follow_nodes(struct control *c, const struct control_input *in)
{
	for (uint32_t n = 0; n < HB_NODES; n++) {
		if (c->connected_epoch[n] == in->node[n].epoch)
			continue;
		if (c->connected_epoch[n])
			emit(c, CONTROL_DISCONNECT, NULL, n);
		c->connected_epoch[n] = in->node[n].epoch;
		if (in->node[n].epoch)
			emit(c, CONTROL_CONNECT, NULL, n);
	}
}

static bool try_start(struct control *c, struct lockspace *ls, const struct control_input *in)
{
	struct control_effect start = { .action = CONTROL_START, .lockspace = ls };

	ls->waiting_for = ls->entry.members & in->suspects;
	for (uint32_t n = 0; n < HB_NODES; n++) {
		const struct control_entry *entry = ls->identity[n] ? entry_of(in, n, ls) : NULL;

		if (entry && (entry->round != ls->entry.round ||
			      entry->members_hash != ls->entry.members_hash))
			ls->waiting_for |= hb_bit(n);
		if (ls->started[n] == ls->identity[n])
			continue;
		start.removed |= ls->started[n] ? hb_bit(n) : 0;
		start.added |= ls->identity[n] ? hb_bit(n) : 0;
	}
	if (ls->waiting_for)
		return false;
	ls->former &= ~start.added;
	ls->former_withdrawn &= ~start.added;
	c->apply(c->ctx, &start);
	ls->former |= start.removed & ~start.added;
	ls->former_withdrawn |= ls->withdrawn;
	memcpy(ls->started, ls->identity, sizeof(ls->started));
	set_withdrawn(c, ls, 0);
	ls->state = LOCKSPACE_RUNNING;
	ls->recoveries++;
	return true;
}

static void try_join(struct control *c, struct lockspace *ls, const struct control_input *in)
{
	ls->waiting_for = in->suspects;
	if (ls->waiting_for || in->acked_version < ls->entry.join_version)
		return;
	for (uint32_t n = 0; n < HB_NODES; n++) {
		const struct control_entry *entry = entry_of(in, n, ls);

		if (entry && entry->region_id != ls->entry.region_id) {
			emit(c, CONTROL_REFUSED, ls, n);
			ls->state = LOCKSPACE_UNUSED;
			c->version++;
			return;
		}
	}
	if (try_start(c, ls, in))
		emit(c, CONTROL_JOINED, ls, 0);
}

/* Each member must see the withdrawal. Fencing makes those recover that cannot act on it. */
static void await_withdrawal(struct control *c, struct lockspace *ls,
			     const struct control_input *in)
{
	for (uint32_t n = 0; n < HB_NODES; n++) {
		const struct control_entry *entry = entry_of(in, n, ls);
		bool can_recover = c->can_recover && in->node[n].can_recover;

		if (!entry || entry->is_withdrawn || entry->region_id != ls->entry.region_id)
			continue;
		if (!can_recover)
			emit(c, CONTROL_FENCE, ls, n);
		if (!can_recover || entry->round < ls->entry.round)
			ls->waiting_for |= hb_bit(n);
	}
}

/* The kernel may close its connections only when the other members have stopped using them. */
static void try_release(struct control *c, struct lockspace *ls, const struct control_input *in)
{
	ls->waiting_for = 0;
	if (ls->entry.is_withdrawn)
		await_withdrawal(c, ls, in);
	for (uint32_t n = 0; n < HB_NODES; n++) {
		const struct control_entry *entry = entry_of(in, n, ls);

		if (entry && entry->members & hb_bit(c->self))
			ls->waiting_for |= hb_bit(n);
	}
	if (ls->waiting_for)
		return;
	emit(c, CONTROL_RELEASED, ls, 0);
	c->version += ls->entry.is_withdrawn;
	ls->entry.is_withdrawn = false;
	ls->state = LOCKSPACE_UNUSED;
}

void control_step(struct control *c, const struct control_input *in)
{
	struct lockspace *ls, *end = c->lockspace + CONTROL_LOCKSPACES;

	/* Stop first: a running lockspace loses requests to a node that is disconnected. */
	for (ls = c->lockspace; ls < end; ls++)
		if (is_listed(ls))
			follow_members(c, ls, in);
	follow_nodes(c, in);
	for (ls = c->lockspace; ls < end; ls++) {
		if (ls->state == LOCKSPACE_JOINING)
			try_join(c, ls, in);
		else if (ls->state == LOCKSPACE_STOPPED)
			try_start(c, ls, in);
		else if (ls->state == LOCKSPACE_LEAVING)
			try_release(c, ls, in);
	}
}

bool control_publish(const struct control *c, struct o2cb_value *table)
{
	uint8_t trailer[TRAILER_BYTES] = { 0 };
	struct buf_wr wr;
	uint32_t count = 0;

	if (table->version == c->version)
		return false;
	wr_init(&wr, table->data, sizeof(table->data));
	for (uint32_t i = 0; i < CONTROL_LOCKSPACES; i++) {
		const struct lockspace *ls = &c->lockspace[i];
		const struct control_entry *entry = &ls->entry;

		if (!is_listed(ls) && !entry->is_withdrawn)
			continue;
		wr_u64(&wr, entry->key);
		wr_u64(&wr, entry->region_id);
		wr_u64(&wr, entry->join_version);
		wr_u64(&wr, entry->round);
		wr_u64(&wr, entry->members_hash);
		wr_u32(&wr, entry->members | ls->withdrawn | ls->former_withdrawn);
		trailer[count / 8] |= (uint8_t)(entry->is_withdrawn << count % 8);
		count++;
	}
	if (c->can_recover)
		wr_bytes(&wr, trailer, sizeof(trailer));
	table->version = c->version;
	table->len_bytes = (uint32_t)wr_len(&wr);
	return true;
}

static void decode_table(struct control_peer *peer, const struct o2cb_value *table)
{
	uint8_t trailer[TRAILER_BYTES] = { 0 };
	struct buf_rd rd;

	rd_init(&rd, table->data, table->len_bytes);
	while (rd_left(&rd) >= ENTRY_BYTES && peer->count < CONTROL_LOCKSPACES) {
		struct control_entry *entry = &peer->entry[peer->count++];

		entry->key = rd_u64(&rd);
		entry->region_id = rd_u64(&rd);
		entry->join_version = rd_u64(&rd);
		entry->round = rd_u64(&rd);
		entry->members_hash = rd_u64(&rd);
		entry->members = rd_u32(&rd);
	}
	peer->can_recover = rd_left(&rd) >= sizeof(trailer);
	if (peer->can_recover)
		rd_bytes(&rd, trailer, sizeof(trailer));
	for (uint32_t i = 0; i < peer->count; i++)
		peer->entry[i].is_withdrawn = trailer[i / 8] >> i % 8 & 1;
}

void control_input_read(struct control_input *in, const struct o2cb_exchange *x,
			const struct o2cb_member *m)
{
	CM_ASSERT(m->phase == O2CB_MEMBER);
	in->suspects = m->suspects;
	in->acked_version = o2cb_exchange_acked(x, m);
	for (uint32_t n = 0; n < HB_NODES; n++) {
		const struct o2cb_value *table = o2cb_exchange_value(x, m, n);

		in->node[n].epoch = o2cb_member_epoch(m, n);
		in->node[n].count = 0;
		if (table)
			decode_table(&in->node[n], table);
	}
}
