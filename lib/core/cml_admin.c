/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_admin.c - what an administrator asks of a log: a pause of its resync, a limit of its rate,
 * another copy of some regions.
 *
 * Pause and limit decide when a node proposes, and nothing else; so they are no part of the tables,
 * and members that disagree for a moment lose nothing. Each is a register in which the higher
 * (serial, origin) wins, in whichever order and however often it is said (Shapiro et al., "A
 * comprehensive study of convergent and commutative replicated data types", 2011: LWW-register).
 * Who has a value says it again when somebody may not have it: a joiner, a new view. A node keeps
 * it for as long as it has a table of the log, so over the suspends of a change, too.
 *
 * Both end when a member has the stock client, which depends on a resync that goes on. t0: a new
 * leg is half copied; t1: the first leg fails, and is only read; t2: the kernel asks, is told "in
 * sync" (cml_req.c), and reads what was never copied, until a copy fails and says so (G5). And all
 * of its host's writes above the first region out of sync are four a second (hazard D3).
 */
#include "lib/core/cml_int.h"

#include <errno.h>

#define CLAIM_MS	500u	/* under a limit a claim is worth so long at most */
#define CREDIT_MS	250u	/* of what was not used: timers are coarse */

uint32_t cml_throttle(const struct cml *log, enum wire_throttle_kind kind)
{
	return log->admin.said.of[kind].value;
}

void cml_throttles_get(const struct cml *log, struct cml_throttles *out)
{
	*out = log->admin.said;
}

void cml_throttles_put(struct cml *log, const struct cml_throttles *throttles)
{
	uint32_t kind;

	log->admin.said = *throttles;
	for (kind = 0; kind < WIRE_THROTTLE_END; kind++)
		log->admin.serial[kind] = throttles->of[kind].serial;
}

/* A member that has it, or 0. */
static uint32_t stock_member(const struct cml *log)
{
	uint32_t i;

	for (i = 0; i < CMN_NODES_MAX; i++)
		if (log->mem[i].is_used && log->mem[i].client == WIRE_CLIENT_CONNECTOR)
			return log->mem[i].nodeid;
	return 0;
}

int cml_may_ask(const struct cml *log, struct cm_errmsg *err)
{
	if (!cmn_can_serve(log->cmn)) {
		cm_err_set(err, "this node has no quorum, or the membership is changing");
		return -EAGAIN;
	}
	if (!cml_is_whole(log) || log->leave.step != CML_LEAVE_NONE) {
		cm_err_set(err, "it is suspended, or being activated or deactivated: try again");
		return -EAGAIN;
	}
	return 0;
}

/* ---- pause and limit ---- */

int cml_may_throttle(const struct cml *log, struct cm_errmsg *err)
{
	int r = cml_may_ask(log, err);

	if (r || !stock_member(log))
		return r;
	cm_err_set(err, "node %u runs it without the kernel module, so the resync cannot be "
		   "slowed: load dm-log-cmirror there, and reactivate the "
		   "mirror", stock_member(log));
	return -EOPNOTSUPP;
}

static void throttle_send(struct cml *log, const struct wire_throttle *throttle)
{
	struct wire_msg msg = { .type = WIRE_THROTTLE, .u.throttle = *throttle };

	cmn_send(log->cmn, log, &msg);
}

/* By the clock, too: a node that is suspended may have what all members have forgotten. */
void cml_throttle_ask(struct cml *log, enum wire_throttle_kind kind, uint32_t value,
		      uint32_t time_s)
{
	struct wire_throttle throttle = { .kind = (uint8_t)kind, .value = value,
					  .origin = log->cmn->cfg.nodeid };
	uint32_t *serial = &log->admin.serial[kind];
	struct cm_errmsg err;

	CM_ASSERT(!cml_may_throttle(log, &err));
	*serial += *serial < UINT32_MAX;
	if (*serial < time_s)
		*serial = time_s;
	throttle.serial = *serial;
	throttle_send(log, &throttle);
}

/* By value last: a daemon that was started again may give a serial for the second time. */
static bool is_newer(const struct wire_throttle *a, const struct wire_throttle *b)
{
	if (a->serial != b->serial)
		return a->serial > b->serial;
	return a->origin != b->origin ? a->origin > b->origin : a->value > b->value;
}

void cml_throttle_deliver(struct cml *log, const struct wire_msg *msg)
{
	const struct wire_throttle *heard = &msg->u.throttle;
	struct cml_admin *admin = &log->admin;

	if (heard->serial > admin->serial[heard->kind])
		admin->serial[heard->kind] = heard->serial;
	admin->is_due |= is_newer(&admin->said.of[heard->kind], heard);
	if (!is_newer(heard, &admin->said.of[heard->kind]))
		return;
	admin->said.of[heard->kind] = *heard;
	admin->next_us = 0;
	cml_notice(log, CMN_NOTICE_THROTTLED, heard->origin, 0);
	if (heard->kind == WIRE_THROTTLE_PAUSE)
		cmn_journal(log->cmn, log, CMN_LG_INFO, "resync %s, as requested on node %u",
			    heard->value ? "is paused" : "goes on", heard->origin);
	else
		cmn_journal(log->cmn, log, CMN_LG_INFO,
			    "resync is limited to %u KiB/s (0 = unlimited), as requested on node "
			    "%u",
			    heard->value, heard->origin);
}

/* For good: what would come back some day is a trap. Said as a newer value, for who is away. */
static void throttles_end(struct cml *log)
{
	struct wire_throttle *said;
	uint32_t *serial;

	for (said = log->admin.said.of; said < log->admin.said.of + WIRE_THROTTLE_END; said++) {
		if (!said->value || !stock_member(log))
			continue;
		cmn_journal(log->cmn, log, CMN_LG_WARN,
			    "the %s of the resync ends: a node has no kernel module",
			    said->kind == WIRE_THROTTLE_PAUSE ? "pause" : "limit");
		serial = &log->admin.serial[said->kind];
		*serial += *serial < UINT32_MAX;
		said->serial = *serial;
		said->value = 0;
		log->admin.is_due = true;
	}
}

/* Before the pump of a transfer: a joiner has heard it when it becomes whole. */
void cml_throttle_pump(struct cml *log)
{
	uint32_t kind;

	throttles_end(log);
	if (!log->admin.is_due || !log->cmn->is_settled || !cml_mem_find(log, log->cmn->cfg.nodeid))
		return;
	log->admin.is_due = false;
	for (kind = 0; kind < WIRE_THROTTLE_END; kind++)
		if (log->admin.said.of[kind].serial)
			throttle_send(log, &log->admin.said.of[kind]);
}

void cml_throttle_again(struct cml *log)
{
	log->admin.is_due = log->admin.said.of[WIRE_THROTTLE_PAUSE].serial ||
			    log->admin.said.of[WIRE_THROTTLE_RATE].serial;
}

bool cml_throttle_allows(const struct cml *log)
{
	return !cml_throttle(log, WIRE_THROTTLE_PAUSE) &&
	       (!cml_throttle(log, WIRE_THROTTLE_RATE) ||
		log->cmn->now_ms * 1000 >= log->admin.next_us);
}

uint64_t cml_throttle_regions(const struct cml *log)
{
	uint64_t sect = (uint64_t)cml_throttle(log, WIRE_THROTTLE_RATE) * 2 * CLAIM_MS / 1000;

	if (cml_throttle(log, WIRE_THROTTLE_PAUSE))
		return 0;
	if (!sect)
		return UINT64_MAX;
	return sect > log->cfg.ctr.region_size_sect ? sect / log->cfg.ctr.region_size_sect : 1;
}

/* Every member counts the claims of all: the limit holds however many of them copy. */
void cml_throttle_claimed(struct cml *log, const struct cml_claim *claim)
{
	uint64_t kib_s = cml_throttle(log, WIRE_THROTTLE_RATE), now_us = log->cmn->now_ms * 1000;
	uint64_t *next_us = &log->admin.next_us, regions;

	if (!kib_s)
		return;
	regions = bits_weight_range(&log->oos, claim->lo, claim->hi);
	if (*next_us + CREDIT_MS * 1000 < now_us)
		*next_us = now_us - CREDIT_MS * 1000;
	/* One that was proposed before the limit was heard yields. */
	if (regions > cml_throttle_regions(log) && cml_claim_is_long(log, claim))
		regions = 1;
	*next_us += regions * log->cfg.ctr.region_size_sect * 500000 / kib_s;
}

/* ---- regions whose legs differ ---- */

/* A leg that has failed may be the first, from which a copy reads. */
int cml_may_suspect(const struct cml *log, struct cm_errmsg *err)
{
	bool is_failed = log->log_failed || cml_any_leg_failed(log) || legs_stale(log);
	int r = cml_may_ask(log, err);
	uint32_t i;

	if (r)
		return r;
	for (i = 0; i < CMN_NODES_MAX; i++)
		is_failed |= log->mem[i].is_used && log->mem[i].is_log_failed;
	if (!is_failed)
		return 0;
	cm_err_set(err, "a leg or the log has failed: repair that first");
	return -EIO;
}

/* To the others it is what a node says that leaves with marks: these legs may differ. */
void cml_suspect_ask(struct cml *log, uint64_t first, const uint8_t *bits, size_t len_bytes)
{
	struct wire_msg msg = { .type = WIRE_OOS_SET, .blob = bits };
	struct cm_errmsg err;

	CM_ASSERT(!cml_may_suspect(log, &err) && first < log->region_count);
	msg.u.oos_set.cause = WIRE_OOS_LEFT_MARKED;
	msg.u.oos_set.first = first;
	msg.blob_bytes = (uint32_t)len_bytes;
	log->admin.suspect_seq = cmn_send(log->cmn, log, &msg);
}
