/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_delegate.c - a member whose local disk fails has another node store its witness record.
 *
 * After a reboot, such a member answers with an old record, and cannot know that. A start hears
 * every node, so it is enough that one of them has the new record before a leg misses a write.
 */
#include "lib/core/cml_int.h"

#define RETRY_MS 400u	/* below the interval at which a degraded log is polled */

static struct witness_summary own_summary(const struct cml *log)
{
	return witness_summary_of(disk_uuid_hash(log->cfg.uuid), &log->legs.witness);
}

static void summary_send(struct cmn *cmn, enum wire_type type,
			 const struct witness_summary *summary)
{
	struct wire_msg msg = { .type = (uint8_t)type, .u.summary = *summary };

	if (cmn_can_serve(cmn) && !cmn_is_crowded(cmn))
		cmn_send(cmn, NULL, &msg);
}

/* ---- the member ---- */

/* A member that has acknowledged the generation has stored the record. */
static bool is_acknowledged(const struct cml *log)
{
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++)
		if (mem->is_used && mem->is_whole && mem->leg_ack.gen == legs_states(log)->gen)
			return true;
	return false;
}

/* No start can do without the only log, which has the record, or without the only real leg. */
static bool needs_witnesses(const struct leg_set *set)
{
	return legs_are_several(set->logs ?: leg_set_real(set));
}

bool legs_delegate(struct cml *log)
{
	struct legs_delegation *delegation = &log->legs.delegation;
	struct witness_summary summary;

	if (!delegation->is_needed || delegation->is_done || !legs_is_removing(log) ||
	    !needs_witnesses(&log->legs.set) || is_acknowledged(log))
		return true;
	if (log->cmn->now_ms >= delegation->retry_ms) {
		delegation->retry_ms = log->cmn->now_ms + RETRY_MS;
		summary = own_summary(log);
		summary_send(log->cmn, WIRE_WITNESS_STORE, &summary);
	}
	return false;
}

static void stored_deliver(struct cmn *cmn, const struct witness_summary *stored)
{
	for (uint32_t i = 0; i < cmn->log_end; i++) {
		struct cml *log = cmn->log[i];
		struct witness_summary own;

		if (!log || !log->legs.delegation.is_needed || log->legs.delegation.is_done ||
		    log->legs.witness.states.gen != stored->gen)
			continue;
		own = own_summary(log);
		if (!witness_summary_equal(&own, stored))
			continue;
		log->legs.delegation.is_done = true;
		cmn_pump_log(cmn, log);
	}
}

/* ---- every node ---- */

void legs_delegation_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	if (msg->type == WIRE_WITNESS_STORED)
		stored_deliver(cmn, &msg->u.summary);
	else if (msg->type == WIRE_WITNESS_STORE && msg->sender != cmn->cfg.nodeid &&
		 proxy_share_foreign(cmn, &msg->u.summary))
		cmn->emit(cmn->host, &(struct cmn_effect){ .type = CMN_FX_FOREIGN_WITNESS,
							   .summary = &msg->u.summary });
}

void legs_delegation_stored(struct cmn *cmn, const struct witness_summary *summary)
{
	summary_send(cmn, WIRE_WITNESS_STORED, summary);
}
