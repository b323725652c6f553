/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * wire_body.c - bodies of the messages: per type what is written, what is read, and what is in
 * range.
 */
#include "lib/format/wire_body.h"

#include <string.h>

#include "lib/format/legs.h"

#define BOOL_BYTES		1u
#define CLAIM_BLOB_MAX		((WIRE_CLAIM_REGIONS_MAX + 7u) / 8u)
#define BITS_BYTES_MAX		(DISK_REGIONS_MAX / 8u)

CM_STATIC_ASSERT(WIRE_NODES_MAX <= DISK_SLOTS_MAX);

bool wire_get_bool(struct wire_rd *rd)
{
	uint8_t byte = rd_u8(&rd->rd);

	if (byte > 1)
		rd->has_bad_bool = true;
	return byte == 1;
}

/* A blob of bits from region @first on lies on whole bytes of a bitmap of the largest log. */
static bool bits_ok(const struct wire_msg *msg, uint64_t first)
{
	return first % 8 == 0 && first / 8 <= BITS_BYTES_MAX &&
	       msg->blob_bytes <= BITS_BYTES_MAX - first / 8;
}

static void hello_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	const struct wire_hello *hello = &msg->u.hello;

	wr_u16(wr, hello->proto_min);
	wr_u16(wr, hello->proto_max);
	wr_bytes(wr, hello->boot_id, sizeof(hello->boot_id));
	wr_bytes(wr, hello->machine_id, sizeof(hello->machine_id));
	wr_u8(wr, hello->client);
	wr_u8(wr, hello->fencing);
	wr_u32(wr, hello->features);
	wr_u8(wr, hello->has_node_lock);
	wr_u32(wr, hello->log_count);
	wr_u64(wr, hello->prev_view);
	wr_u8(wr, hello->lost_quorum);
	wr_u8(wr, hello->has_orphans);
}

void wire_hello_get_fixed(struct wire_rd *rd, struct wire_msg *msg)
{
	struct wire_hello *hello = &msg->u.hello;

	hello->proto_min = rd_u16(&rd->rd);
	hello->proto_max = rd_u16(&rd->rd);
	rd_bytes(&rd->rd, hello->boot_id, sizeof(hello->boot_id));
	rd_bytes(&rd->rd, hello->machine_id, sizeof(hello->machine_id));
	hello->client = rd_u8(&rd->rd);
	hello->fencing = rd_u8(&rd->rd);
	hello->features = rd_u32(&rd->rd);
	hello->has_node_lock = wire_get_bool(rd);
}

static void hello_get(struct wire_rd *rd, struct wire_msg *msg)
{
	wire_hello_get_fixed(rd, msg);
	msg->u.hello.log_count = rd_u32(&rd->rd);
	msg->u.hello.prev_view = rd_u64(&rd->rd);
	msg->u.hello.lost_quorum = wire_get_bool(rd);
	msg->u.hello.has_orphans = wire_get_bool(rd);
}

bool wire_hello_fixed_ok(const struct wire_hello *hello)
{
	return hello->proto_min > 0 && hello->proto_min <= hello->proto_max;
}

static bool hello_ok(const struct wire_msg *msg)
{
	const struct wire_hello *hello = &msg->u.hello;

	return wire_hello_fixed_ok(hello) &&
	       (hello->client == WIRE_CLIENT_CONNECTOR || hello->client == WIRE_CLIENT_KMOD) &&
	       (hello->fencing == WIRE_FENCING_ON || hello->fencing == WIRE_FENCING_OFF_ALLOWED) &&
	       !hello->features;
}

static void join_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	const struct wire_join *join = &msg->u.join;

	wr_u8(wr, join->again);
	wr_u8(wr, join->is_core);
	wr_u64(wr, join->region_count);
	wr_u32(wr, join->region_size_sect);
	wr_u32(wr, join->gen);
	wr_u64(wr, join->legs_hash);
	wr_u8(wr, join->has_state);
	wr_u8(wr, join->is_replay);
	wr_u8(wr, join->client);
}

static void join_get(struct wire_rd *rd, struct wire_msg *msg)
{
	struct wire_join *join = &msg->u.join;

	join->again = wire_get_bool(rd);
	join->is_core = wire_get_bool(rd);
	join->region_count = rd_u64(&rd->rd);
	join->region_size_sect = rd_u32(&rd->rd);
	join->gen = rd_u32(&rd->rd);
	join->legs_hash = rd_u64(&rd->rd);
	join->has_state = wire_get_bool(rd);
	join->is_replay = wire_get_bool(rd);
	join->client = rd_u8(&rd->rd);
}

static bool join_ok(const struct wire_msg *msg)
{
	const struct wire_join *join = &msg->u.join;

	return join->region_count > 0 && join->region_count <= DISK_REGIONS_MAX &&
	       join->region_size_sect >= 2 &&
	       !(join->region_size_sect & (join->region_size_sect - 1)) &&
	       (join->again || !join->has_state) &&
	       (join->client == WIRE_CLIENT_CONNECTOR || join->client == WIRE_CLIENT_KMOD);
}

static void slot_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.slot.nodeid);
	wr_u16(wr, msg->u.slot.slot);
}

static void slot_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.slot.nodeid = rd_u32(&rd->rd);
	msg->u.slot.slot = rd_u16(&rd->rd);
}

static bool slot_ok(const struct wire_msg *msg)
{
	return msg->u.slot.nodeid && msg->u.slot.slot < DISK_SLOTS_MAX;
}

static void state_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.state.nodeid);
	wr_u64(wr, msg->u.state.join_seq);
	wr_u64(wr, msg->u.state.index);
	wr_u64(wr, msg->u.state.last_change);
}

static void state_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.state.nodeid = rd_u32(&rd->rd);
	msg->u.state.join_seq = rd_u64(&rd->rd);
	msg->u.state.index = rd_u64(&rd->rd);
	msg->u.state.last_change = rd_u64(&rd->rd);
}

static bool state_ok(const struct wire_msg *msg)
{
	return msg->u.state.nodeid;
}

static void state_done_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.state_done.nodeid);
	wr_u64(wr, msg->u.state_done.join_seq);
	wr_u64(wr, msg->u.state_done.count);
}

static void state_done_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.state_done.nodeid = rd_u32(&rd->rd);
	msg->u.state_done.join_seq = rd_u64(&rd->rd);
	msg->u.state_done.count = rd_u64(&rd->rd);
}

static bool state_done_ok(const struct wire_msg *msg)
{
	return msg->u.state_done.nodeid && msg->u.state_done.count;
}

static void leave_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.leave.mark_count);
}

static void leave_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.leave.mark_count = rd_u64(&rd->rd);
}

static bool leave_ok(const struct wire_msg *msg)
{
	return msg->u.leave.mark_count <= DISK_REGIONS_MAX;
}

static void propose_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.propose.claim_id);
	wr_u64(wr, msg->u.propose.lo);
	wr_u64(wr, msg->u.propose.hi);
	wr_u32(wr, msg->u.propose.patience_ms);
}

static void propose_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.propose.claim_id = rd_u64(&rd->rd);
	msg->u.propose.lo = rd_u64(&rd->rd);
	msg->u.propose.hi = rd_u64(&rd->rd);
	msg->u.propose.patience_ms = rd_u32(&rd->rd);
}

static bool propose_ok(const struct wire_msg *msg)
{
	const struct wire_propose *propose = &msg->u.propose;

	return propose->claim_id && propose->lo < propose->hi && propose->hi <= DISK_REGIONS_MAX &&
	       propose->hi - propose->lo <= WIRE_CLAIM_REGIONS_MAX &&
	       propose->patience_ms <= WIRE_PATIENCE_MAX_MS;
}

static void ack_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.ack.claim_id);
	wr_u8(wr, msg->u.ack.is_busy);
}

static void ack_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.ack.claim_id = rd_u64(&rd->rd);
	msg->u.ack.is_busy = wire_get_bool(rd);
}

static bool ack_ok(const struct wire_msg *msg)
{
	return msg->u.ack.claim_id;
}

static void release_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.release.claim_id);
}

static void release_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.release.claim_id = rd_u64(&rd->rd);
}

static bool release_ok(const struct wire_msg *msg)
{
	return msg->u.release.claim_id;
}

static void giveback_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.giveback.claim_id);
	wr_u64(wr, msg->u.giveback.hi);
}

static void giveback_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.giveback.claim_id = rd_u64(&rd->rd);
	msg->u.giveback.hi = rd_u64(&rd->rd);
}

static bool giveback_ok(const struct wire_msg *msg)
{
	return msg->u.giveback.claim_id && msg->u.giveback.hi <= DISK_REGIONS_MAX;
}

static void void_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.void_.region_nr);
}

static void void_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.void_.region_nr = rd_u64(&rd->rd);
}

static bool void_ok(const struct wire_msg *msg)
{
	return msg->u.void_.region_nr < DISK_REGIONS_MAX;
}

static void oos_set_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u8(wr, msg->u.oos_set.cause);
	wr_u64(wr, msg->u.oos_set.first);
}

static void oos_set_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.oos_set.cause = rd_u8(&rd->rd);
	msg->u.oos_set.first = rd_u64(&rd->rd);
}

static bool oos_set_ok(const struct wire_msg *msg)
{
	return (msg->u.oos_set.cause == WIRE_OOS_FAILED ||
		msg->u.oos_set.cause == WIRE_OOS_LEFT_MARKED) &&
	       bits_ok(msg, msg->u.oos_set.first);
}

static void oos_durable_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.oos_durable.upto);
}

static void oos_durable_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.oos_durable.upto = rd_u64(&rd->rd);
}

static void disk_oos_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.disk_oos.first);
	wr_u8(wr, msg->u.disk_oos.last);
}

static void disk_oos_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.disk_oos.first = rd_u64(&rd->rd);
	msg->u.disk_oos.last = wire_get_bool(rd);
}

static bool disk_oos_ok(const struct wire_msg *msg)
{
	return bits_ok(msg, msg->u.disk_oos.first);
}

static void merge_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.merge.nodeid);
	wr_u16(wr, msg->u.merge.slot);
	wr_u64(wr, msg->u.merge.first);
}

static void merge_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.merge.nodeid = rd_u32(&rd->rd);
	msg->u.merge.slot = rd_u16(&rd->rd);
	msg->u.merge.first = rd_u64(&rd->rd);
}

static bool merge_ok(const struct wire_msg *msg)
{
	return msg->u.merge.nodeid && msg->u.merge.slot < DISK_SLOTS_MAX &&
	       bits_ok(msg, msg->u.merge.first);
}

static void merged_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.merged.nodeid);
	wr_u16(wr, msg->u.merged.slot);
}

static void merged_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.merged.nodeid = rd_u32(&rd->rd);
	msg->u.merged.slot = rd_u16(&rd->rd);
}

static bool merged_ok(const struct wire_msg *msg)
{
	return msg->u.merged.nodeid && msg->u.merged.slot < DISK_SLOTS_MAX;
}

static void merged_ack_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.merged_ack.nodeid);
	wr_u16(wr, msg->u.merged_ack.slot);
}

static void merged_ack_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.merged_ack.nodeid = rd_u32(&rd->rd);
	msg->u.merged_ack.slot = rd_u16(&rd->rd);
}

static bool merged_ack_ok(const struct wire_msg *msg)
{
	return msg->u.merged_ack.nodeid && msg->u.merged_ack.slot < DISK_SLOTS_MAX;
}

static void handover_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.handover.nodeid);
}

static void handover_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.handover.nodeid = rd_u32(&rd->rd);
}

static bool handover_ok(const struct wire_msg *msg)
{
	return msg->u.handover.nodeid;
}

static void resumed_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.resumed.merge_epoch);
}

static void resumed_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.resumed.merge_epoch = rd_u64(&rd->rd);
}

static void health_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u16(wr, msg->u.health.leg);
	wr_u8(wr, msg->u.health.ok);
}

static void health_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.health.leg = rd_u16(&rd->rd);
	msg->u.health.ok = wire_get_bool(rd);
}

static void log_health_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u8(wr, msg->u.log_health.ok);
}

static void log_health_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.log_health.ok = wire_get_bool(rd);
}

static void throttle_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u8(wr, msg->u.throttle.kind);
	wr_u32(wr, msg->u.throttle.value);
	wr_u32(wr, msg->u.throttle.serial);
	wr_u32(wr, msg->u.throttle.origin);
}

static void throttle_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.throttle.kind = rd_u8(&rd->rd);
	msg->u.throttle.value = rd_u32(&rd->rd);
	msg->u.throttle.serial = rd_u32(&rd->rd);
	msg->u.throttle.origin = rd_u32(&rd->rd);
}

static bool throttle_ok(const struct wire_msg *msg)
{
	const struct wire_throttle *throttle = &msg->u.throttle;

	return throttle->kind < WIRE_THROTTLE_END && throttle->serial && throttle->origin &&
	       (throttle->kind != WIRE_THROTTLE_PAUSE || throttle->value <= 1);
}

static void leg_change_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u8(wr, msg->u.leg_change.op);
	wr_u16(wr, msg->u.leg_change.legs);
	wr_u64(wr, msg->u.leg_change.gen);
	wr_u64(wr, msg->u.leg_change.oos_gen);
	wr_u64(wr, msg->u.leg_change.time_s);
}

static void leg_change_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.leg_change.op = rd_u8(&rd->rd);
	msg->u.leg_change.legs = rd_u16(&rd->rd);
	msg->u.leg_change.gen = rd_u64(&rd->rd);
	msg->u.leg_change.oos_gen = rd_u64(&rd->rd);
	msg->u.leg_change.time_s = rd_u64(&rd->rd);
}

static bool leg_change_ok(const struct wire_msg *msg)
{
	const struct wire_leg_change *change = &msg->u.leg_change;

	return change->op && change->op < WIRE_LEG_OP_END && change->gen &&
	       change->legs < leg_bit(LEGS_MAX) && !change->legs == (change->op == WIRE_LEG_TICK);
}

static void leg_ack_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.leg_ack.gen);
	wr_u16(wr, msg->u.leg_ack.reachable);
	wr_u8(wr, msg->u.leg_ack.is_joined);
}

static void leg_ack_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.leg_ack.gen = rd_u64(&rd->rd);
	msg->u.leg_ack.reachable = rd_u16(&rd->rd);
	msg->u.leg_ack.is_joined = wire_get_bool(rd);
}

static bool leg_ack_ok(const struct wire_msg *msg)
{
	return msg->u.leg_ack.gen && msg->u.leg_ack.reachable < leg_bit(LEGS_MAX);
}

static void leg_commit_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.leg_commit.gen);
}

static void leg_commit_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.leg_commit.gen = rd_u64(&rd->rd);
}

static bool leg_commit_ok(const struct wire_msg *msg)
{
	return msg->u.leg_commit.gen;
}

static void leg_report_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	const struct wire_leg_report *report = &msg->u.leg_report;

	wr_u8(wr, report->yields);
	wr_u16(wr, report->legs);
	wr_u64(wr, report->seen);
	wr_u64(wr, report->time_s);
	wr_bytes(wr, report->cause, LEGS_MAX);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		wr_u32(wr, report->domain[nr]);
	wr_u16(wr, report->lost);
	wr_u16(wr, report->kept);
}

static void leg_report_get(struct wire_rd *rd, struct wire_msg *msg)
{
	struct wire_leg_report *report = &msg->u.leg_report;

	report->yields = wire_get_bool(rd);
	report->legs = rd_u16(&rd->rd);
	report->seen = rd_u64(&rd->rd);
	report->time_s = rd_u64(&rd->rd);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		report->cause[nr] = rd_u8(&rd->rd);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		report->domain[nr] = rd_u32(&rd->rd);
	report->lost = rd_u16(&rd->rd);
	report->kept = rd_u16(&rd->rd);
}

static bool leg_report_ok(const struct wire_msg *msg)
{
	const struct wire_leg_report *report = &msg->u.leg_report;
	uint32_t named = report->lost | report->kept;

	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		if (report->cause[nr] >= LEG_CAUSE_END ||
		    (named & leg_bit(nr) && !report->domain[nr]))
			return false;
	return report->legs && (report->legs | named) < leg_bit(LEGS_MAX) &&
	       !(report->lost & report->kept);
}

static void leg_tested_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.leg_tested.poll);
	wr_u16(wr, msg->u.leg_tested.works);
	wr_u16(wr, msg->u.leg_tested.failed);
	wr_u16(wr, msg->u.leg_tested.reserved);
}

static void leg_tested_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.leg_tested.poll = rd_u64(&rd->rd);
	msg->u.leg_tested.works = rd_u16(&rd->rd);
	msg->u.leg_tested.failed = rd_u16(&rd->rd);
	msg->u.leg_tested.reserved = rd_u16(&rd->rd);
}

static bool leg_tested_ok(const struct wire_msg *msg)
{
	const struct wire_leg_tested *tested = &msg->u.leg_tested;

	return tested->poll && !((tested->works | tested->failed) >> LEGS_MAX) &&
	       !(tested->works & tested->failed) && !(tested->reserved & ~tested->failed);
}

static void domain_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.domain.domain);
	wr_u32(wr, msg->u.domain.lost_ms);
}

static void domain_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.domain.domain = rd_u32(&rd->rd);
	msg->u.domain.lost_ms = rd_u32(&rd->rd);
}

static bool domain_ok(const struct wire_msg *msg)
{
	return msg->u.domain.domain;
}

static void witness_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u64(wr, msg->u.witness.change);
	for (uint32_t i = 0; i < WIRE_NODES_MAX; i++)
		wr_u32(wr, msg->u.witness.proxy[i]);
}

static void witness_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.witness.change = rd_u64(&rd->rd);
	for (uint32_t i = 0; i < WIRE_NODES_MAX; i++)
		msg->u.witness.proxy[i] = rd_u32(&rd->rd);
}

static void witness_ack_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.witness_ack.nodeid);
	wr_u64(wr, msg->u.witness_ack.change);
}

static void witness_ack_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.witness_ack.nodeid = rd_u32(&rd->rd);
	msg->u.witness_ack.change = rd_u64(&rd->rd);
}

static bool witness_ack_ok(const struct wire_msg *msg)
{
	return msg->u.witness_ack.nodeid && msg->u.witness_ack.change;
}

static void witness_relay_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	for (uint32_t i = 0; i < WIRE_NODES_MAX; i++)
		wr_u32(wr, msg->u.witness_relay.nodeid[i]);
}

static void witness_relay_get(struct wire_rd *rd, struct wire_msg *msg)
{
	for (uint32_t i = 0; i < WIRE_NODES_MAX; i++)
		msg->u.witness_relay.nodeid[i] = rd_u32(&rd->rd);
}

static void pv_poll_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.pv_poll.pv);
}

static void pv_poll_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.pv_poll.pv = rd_u32(&rd->rd);
}

static bool pv_poll_ok(const struct wire_msg *msg)
{
	return msg->u.pv_poll.pv;
}

static void pv_tested_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	wr_u32(wr, msg->u.pv_tested.pv);
	wr_u64(wr, msg->u.pv_tested.poll);
	wr_u8(wr, msg->u.pv_tested.works);
}

static void pv_tested_get(struct wire_rd *rd, struct wire_msg *msg)
{
	msg->u.pv_tested.pv = rd_u32(&rd->rd);
	msg->u.pv_tested.poll = rd_u64(&rd->rd);
	msg->u.pv_tested.works = wire_get_bool(rd);
}

static bool pv_tested_ok(const struct wire_msg *msg)
{
	return msg->u.pv_tested.pv;
}

static void summary_put(const struct wire_msg *msg, struct buf_wr *wr)
{
	witness_summary_put(&msg->u.summary, wr);
}

static void summary_get(struct wire_rd *rd, struct wire_msg *msg)
{
	(void)witness_summary_get(&rd->rd, &msg->u.summary);
}

static bool summary_ok(const struct wire_msg *msg)
{
	return witness_summary_ok(&msg->u.summary);
}

#define ROW(number, version, word, fixed, blob_min, blob_max, ok_fn) \
	[WIRE_##number] = { #number, version, fixed, blob_min, blob_max, false, \
			    word##_put, word##_get, ok_fn }
#define ROW_EMPTY(number, version) \
	[WIRE_##number] = { #number, version, 0, 0, 0, false, NULL, NULL, NULL }
/* Nodes of 0.4.0 send these about their core logs, which this release never joins. */
#define ROW_UNREAD(number) \
	[WIRE_##number] = { #number, 2, 0, 0, WIRE_BLOB_MAX, false, NULL, NULL, NULL }

static const struct wire_body bodies[WIRE_TYPE_END] = {
	[WIRE_HELLO] = { "HELLO", 1, WIRE_HELLO_FIXED_BYTES + 4 + 8 + 2 * BOOL_BYTES, 0, 0, true,
			 hello_put, hello_get, hello_ok },
	ROW(JOIN, 1, join, 29, 0, 0, join_ok),
	ROW(SLOT, 1, slot, 6, 0, 0, slot_ok),
	ROW(STATE, 1, state, 28, 0, WIRE_BLOB_MAX, state_ok),
	ROW(STATE_DONE, 1, state_done, 20, 0, 0, state_done_ok),
	ROW(LEAVE, 1, leave, 8, 0, 0, leave_ok),
	ROW(PROPOSE, 1, propose, 28, 0, 0, propose_ok),
	ROW(ACK, 1, ack, 9, 1, CLAIM_BLOB_MAX, ack_ok),
	ROW(RELEASE, 1, release, 8, 1, CLAIM_BLOB_MAX, release_ok),
	ROW(GIVEBACK, 1, giveback, 16, 0, 0, giveback_ok),
	ROW(VOID, 1, void, 8, 0, 0, void_ok),
	ROW(OOS_SET, 1, oos_set, 9, 0, WIRE_BLOB_MAX, oos_set_ok),
	ROW(OOS_DURABLE, 1, oos_durable, 8, 0, 0, NULL),
	ROW(DISK_OOS, 1, disk_oos, 9, 0, WIRE_BLOB_MAX, disk_oos_ok),
	ROW(MERGE, 1, merge, 14, 0, WIRE_BLOB_MAX, merge_ok),
	ROW(MERGED, 1, merged, 6, 0, 0, merged_ok),
	ROW(MERGED_ACK, 1, merged_ack, 6, 0, 0, merged_ack_ok),
	ROW(HANDOVER, 2, handover, 4, 0, 0, handover_ok),
	ROW(RESUMED, 1, resumed, 8, 0, 0, NULL),
	ROW_EMPTY(PRESUSPENDED, 1),
	ROW_EMPTY(POSTSUSPENDED, 1),
	ROW(HEALTH, 1, health, 3, 0, 0, NULL),
	ROW(LOG_HEALTH, 2, log_health, 1, 0, 0, NULL),
	ROW_UNREAD(MARKS),
	ROW_UNREAD(MARKS_ACK),
	ROW_UNREAD(MERGE_KEPT),
	ROW(THROTTLE, 3, throttle, 13, 0, 0, throttle_ok),
	ROW(LEG_CHANGE, 4, leg_change, 27, 0, 0, leg_change_ok),
	ROW(LEG_ACK, 4, leg_ack, 11, 0, 0, leg_ack_ok),
	ROW(LEG_COMMIT, 4, leg_commit, 8, 0, 0, leg_commit_ok),
	ROW(LEG_REPORT, 5, leg_report, 68, 0, 0, leg_report_ok),
	ROW_EMPTY(LEG_POLL, 5),
	ROW(LEG_TESTED, 5, leg_tested, 14, 0, 0, leg_tested_ok),
	[WIRE_DOMAIN] = { "DOMAIN", 5, 8, 0, 0, true, domain_put, domain_get, domain_ok },
	[WIRE_WITNESS] = { "WITNESS", 5, 8 + 4 * WIRE_NODES_MAX, 0,
			   WIRE_SUMMARIES_MAX * WITNESS_SUMMARY_BYTES, true, witness_put,
			   witness_get, NULL },
	[WIRE_WITNESS_ACK] = { "WITNESS_ACK", 5, 12, 0, 0, true, witness_ack_put, witness_ack_get,
			       witness_ack_ok },
	[WIRE_WITNESS_RELAY] = { "WITNESS_RELAY", 6, 4 * WIRE_NODES_MAX, 0, 0, true,
				 witness_relay_put, witness_relay_get, NULL },
	[WIRE_PV_POLL] = { "PV_POLL", 6, 4, 0, 0, true, pv_poll_put, pv_poll_get, pv_poll_ok },
	[WIRE_PV_TESTED] = { "PV_TESTED", 6, 13, 0, 0, true, pv_tested_put, pv_tested_get,
			     pv_tested_ok },
	[WIRE_WITNESS_STORE] = { "WITNESS_STORE", 6, WITNESS_SUMMARY_BYTES, 0, 0, true, summary_put,
				 summary_get, summary_ok },
	[WIRE_WITNESS_STORED] = { "WITNESS_STORED", 6, WITNESS_SUMMARY_BYTES, 0, 0, true,
				  summary_put, summary_get, summary_ok },
};

const struct wire_body *wire_body(uint32_t type)
{
	return type > 0 && type < WIRE_TYPE_END ? &bodies[type] : NULL;
}
