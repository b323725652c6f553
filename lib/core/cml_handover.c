/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_handover.c - whose log device fails, and the coordinator that hands over its role.
 *
 * A node whose own path to the log device has failed says so (LOG_HEALTH): it can make nothing
 * durable, and a coordinator like that would let nobody join and merge nothing. It hands the role
 * to the lowest whole member whose log is well, at once. A coordinator that is well does the same
 * for a member with a lower id, when nothing is under way: so the role is where people look for it.
 *
 *	t0  the coordinator sends HANDOVER, and from then on does nothing of its role, for what it
 *	    would say is delivered behind it
 *	t1  HANDOVER is delivered: the other one is coordinator for everybody
 *	t2  the last page that the old one had under way has ended; it gives up the oos lock (L7)
 *	t3  the new one has the lock, and reads what is on disk, as after a death (cml_take.c)
 *
 * Both messages are void in another view than their own. They are sent again, for what they say is
 * looked at, not remembered.
 */
#include "lib/core/cml_int.h"

/* ---- whose log is well ---- */

static void health_tell(struct cml *log)
{
	struct wire_msg msg = { .type = WIRE_LOG_HEALTH, .u.log_health.ok = !log->log_failed };
	bool is_said = log->log_health_view == log->cmn->view_nr &&
		       log->log_health_said == msg.u.log_health.ok;

	if (is_said || cml_mem_find(log, log->cmn->cfg.nodeid)->is_log_failed == log->log_failed)
		return;
	log->log_health_view = log->cmn->view_nr;
	log->log_health_said = msg.u.log_health.ok;
	cmn_send(log->cmn, log, &msg);
}

void cml_log_health_deliver(struct cml *log, const struct wire_msg *msg)
{
	struct cml_mem *mem = cml_mem_find(log, msg->sender);

	if (!mem || mem->is_log_failed == !msg->u.log_health.ok)
		return;
	mem->is_log_failed = !msg->u.log_health.ok;
	if (mem->is_log_failed)
		cml_notice(log, CMN_NOTICE_LOG_FAILED, msg->sender, 0);
	if (msg->sender != log->cmn->cfg.nodeid)
		cmn_journal(log->cmn, log, mem->is_log_failed ? CMN_LG_WARN : CMN_LG_INFO,
			    "node %u reports that its log device %s", msg->sender,
			    mem->is_log_failed ? "failed" : "answers again");
}

/* ---- who coordinates ---- */

uint32_t cml_heir(const struct cml *log)
{
	const struct cml_mem *best = NULL;
	uint32_t i;

	for (i = 0; i < CMN_NODES_MAX; i++) {
		const struct cml_mem *mem = &log->mem[i];

		if (!mem->is_used || !mem->is_whole)
			continue;
		if (!best || mem->is_log_failed < best->is_log_failed ||
		    (mem->is_log_failed == best->is_log_failed && mem->nodeid < best->nodeid))
			best = mem;
	}
	return best ? best->nodeid : 0;
}

void cml_coordinator_set(struct cml *log, uint32_t nodeid)
{
	log->coordinator = nodeid;
	log->oos_is_orphan = true;
	cml_oos_all_fresh(log);
	log->handover_seq = 0;
	log->take.step = CML_TAKE_NONE;
	if (nodeid && nodeid == log->cmn->cfg.nodeid)
		cmn_journal(log->cmn, log, CMN_LG_INFO, "takes over as coordinator");
}

/*
 * Nobody waits for this coordinator, and the disk says what memory says: a bit that is out of sync
 * on disk only would be out of sync again for everybody. The lock must be free at once, because a
 * late write may end only with a commit, for which the heir would need that lock.
 */
static bool is_at_rest(const struct cml *log)
{
	uint32_t i;

	for (i = 0; i < DISK_SLOTS_MAX; i++)
		if (log->merge[i].state != CML_MERGE_NONE)
			return false;
	if (!log->cfg.is_core && !cml_pages_are_written(&log->oos_pages))
		return false;
	return !log->oos_count && log->take.step == CML_TAKE_DONE && !cml_transfer_open(log) &&
	       !cml_unproven_count(log) && cml_sb_is_durable(log) &&
	       !legs_copied_await_tick(log) && !cml_own_covers_io(log);
}

void cml_handover_pump(struct cml *log)
{
	struct wire_msg msg = { .type = WIRE_HANDOVER };

	if (!cmn_can_serve(log->cmn) || !cml_is_whole(log) ||
	    log->open.step != CML_OPEN_NONE || log->leave.step != CML_LEAVE_NONE)
		return;
	health_tell(log);
	if (!cml_is_coordinator(log))
		return;
	msg.u.handover.nodeid = cml_heir(log);
	if (msg.u.handover.nodeid == log->cmn->cfg.nodeid ||
	    (!cml_mem_find(log, log->cmn->cfg.nodeid)->is_log_failed && !is_at_rest(log)))
		return;
	log->handover_seq = cmn_send(log->cmn, log, &msg);
}

void cml_handover_deliver(struct cml *log, const struct wire_msg *msg)
{
	const struct cml_mem *heir = cml_mem_find(log, msg->u.handover.nodeid);
	bool is_own = msg->sender == log->cmn->cfg.nodeid;

	if (is_own)
		log->handover_seq = 0;
	if (msg->sender != log->coordinator || !heir || !heir->is_whole)
		return; /* it has left meanwhile */
	cml_coordinator_set(log, heir->nodeid);
	if (!is_own)
		return;
	cml_xfer_reset(log);
	cml_own_lost_need(log);
}
