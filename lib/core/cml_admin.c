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
 */
#include "lib/core/cml_int.h"

#include <errno.h>

#define PROTOCOL	3u
#define CLAIM_MS	500u	/* under a limit a claim is worth so long at most */
#define CREDIT_MS	250u	/* of what was not used: timers are coarse */

uint32_t cml_throttle(const struct cml *log, enum wire_throttle_kind kind)
{
	return log->cmn && cmn_version(log->cmn) >= PROTOCOL ? log->admin.said[kind].value : 0;
}

static int may_ask(const struct cml *log, uint32_t protocol, struct cm_errmsg *err)
{
	if (!cmn_can_serve(log->cmn)) {
		cm_err_set(err, "this node has no quorum, or nodes come or go just now");
		return -EAGAIN;
	}
	if (!cml_is_whole(log) || log->leave.step != CML_LEAVE_NONE) {
		cm_err_set(err, "it is suspended, or being activated or deactivated: try again");
		return -EAGAIN;
	}
	if (cmn_version(log->cmn) < protocol) {
		cm_err_set(err, "a node has an older release that cannot do this: update it");
		return CM_E_CLU_VERSION;
	}
	return 0;
}

/* ---- pause and limit ---- */

int cml_may_throttle(const struct cml *log, struct cm_errmsg *err)
{
	return may_ask(log, PROTOCOL, err);
}

static void throttle_send(struct cml *log, const struct wire_throttle *throttle)
{
	struct wire_msg msg = { .type = WIRE_THROTTLE, .u.throttle = *throttle };

	cmn_send(log->cmn, log, &msg);
}

void cml_throttle_ask(struct cml *log, enum wire_throttle_kind kind, uint32_t value)
{
	struct wire_throttle throttle = { .kind = (uint8_t)kind, .value = value,
					  .origin = log->cmn->cfg.nodeid };
	uint32_t *serial = &log->admin.serial[kind];
	struct cm_errmsg err;

	CM_ASSERT(!cml_may_throttle(log, &err));
	*serial += *serial < UINT32_MAX;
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
	if (!is_newer(heard, &admin->said[heard->kind]))
		return;
	admin->said[heard->kind] = *heard;
	admin->next_us = 0;
	cml_notice(log, CMN_NOTICE_THROTTLED, heard->origin, 0);
	if (heard->kind == WIRE_THROTTLE_PAUSE)
		cmn_journal(log->cmn, log, CMN_LG_INFO, "resync %s, as was asked on node %u",
			    heard->value ? "is paused" : "goes on", heard->origin);
	else
		cmn_journal(log->cmn, log, CMN_LG_INFO,
			    "resync is limited to %u KiB/s (0: is not), as was asked on node %u",
			    heard->value, heard->origin);
}

/* Before the pump of a transfer: a joiner has heard it when it becomes whole. */
void cml_throttle_pump(struct cml *log)
{
	uint32_t kind;

	if (!log->admin.is_due || !log->cmn->is_settled || !cml_mem_find(log, log->cmn->cfg.nodeid))
		return;
	log->admin.is_due = false;
	for (kind = 0; kind < WIRE_THROTTLE_END && cmn_version(log->cmn) >= PROTOCOL; kind++)
		if (log->admin.said[kind].serial)
			throttle_send(log, &log->admin.said[kind]);
}

void cml_throttle_again(struct cml *log)
{
	log->admin.is_due = log->admin.said[WIRE_THROTTLE_PAUSE].serial ||
			    log->admin.said[WIRE_THROTTLE_RATE].serial;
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
	uint64_t *next_us = &log->admin.next_us;

	if (!kib_s)
		return;
	if (*next_us + CREDIT_MS * 1000 < now_us)
		*next_us = now_us - CREDIT_MS * 1000;
	*next_us += bits_weight_range(&log->oos, claim->lo, claim->hi) *
		    log->cfg.ctr.region_size_sect * 500000 / kib_s;
}

/* ---- regions whose legs differ ---- */

/* A leg that has failed may be the first, from which a copy reads. */
int cml_may_suspect(const struct cml *log, struct cm_errmsg *err)
{
	bool is_failed = log->log_failed || cml_any_leg_failed(log);
	int r = may_ask(log, 2, err);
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
