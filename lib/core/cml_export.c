/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_export.c - leaving: the POSTSUSPEND of the last instance of this node, and of the cluster.
 *
 *	FLUSH	the legs, and a TICK (legs_tick.c), at most leg_flush_ms each (hazard D6)
 *	OOS	marks that may not be dropped go out of sync, durably (L27)
 *	SLOT	the cleared slot is on disk
 *	DRAIN	the coordinator's writes have ended, its oos lock can go (L7)
 *	EXPORT	the last of all, with everybody accounted for, makes the classic area right again
 *		(L16): bitmap behind
 *		the poison, header, superblock CLEAN, each durable before the next
 *	SENT	LEAVE; the kernel is answered when it has been delivered
 *
 * What cannot be done in time stays undone, safely: marks stay in the slot, the area stays
 * poisoned, others merge.
 */
#include "lib/core/cml_int.h"

#include <string.h>

#define LEAVE_TOGETHER_MS 2000u
#define LEAVE_MAX_MS 10000u /* a POSTSUSPEND is never held longer by a disk */

enum export_step { EXPORT_BITMAP, EXPORT_BLOCK0, EXPORT_HEADER, EXPORT_SB, EXPORT_DONE };

static void step_set(struct cml *log, enum cml_leave_step step)
{
	log->leave.step = step;
}

static void stopped_answer(struct cml *log)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++) {
		if (!log->inst[i].is_used || log->inst[i].state != CML_INST_STOPPING)
			continue;
		log->inst[i].state = CML_INST_SUSPENDED;
		cml_pend_answer_type(log, &log->inst[i], KABI_POSTSUSPEND, 0);
	}
}

/*
 * A slot that could not be read, or in part, may have marks of a table that has ended. t0: it
 * has some, of a write that failed; t1: the daemon is back, the log device hangs; t2: the next
 * table is refused, and we leave; t3: our slot, taken for empty, is never merged (L27).
 */
static bool is_unread(const struct cml *log)
{
	return !log->cfg.is_core && !log->slot_ready;
}

/*
 * A table that was told that its log has failed tells of no failed write any more (do_failures() of
 * drivers/md/dm-raid1.c), and when a path goes, it is often that of a leg, too. t0: a write to R
 * fails on leg 1; t1: the log device answers again, as does the leg, and the table is exchanged;
 * t2: R is taken for flushed; t3: the node dies before the new table has written R again (L27).
 */
void cml_leave_start(struct cml *log)
{
	memset(&log->leave, 0, sizeof(log->leave));
	log->leave.since_ms = log->cmn->now_ms;
	log->leave.has_nosync = cml_has_nosync(log) || cml_has_failed_log(log) ||
				log->unswept_failed || is_unread(log);
	log->batch_flushing = false;
	cml_state_set(log, CML_ST_LEAVING, "");
	step_set(log, CML_LEAVE_FLUSH);
	if (log->mark_count)
		legs_tick_ask(log);
	legs_suspect(log, log->legs.run.missed.suspects);
	log->legs.run.missed.suspects = 0;
	if (!log->mark_count || !log->legs_known)
		return;
	log->leave.flush_id = cml_flush_legs(log);
}

void cml_leave_flushed(struct cml *log, bool is_flushed)
{
	log->leave.is_flushed = is_flushed;
	log->leave.flush_id = 0;
	log->leave.flush_took_ms = log->cmn->now_ms - log->leave.since_ms;
	legs_tick_ask(log);	/* another node may have got the error */
}

static bool is_late(const struct cml *log, uint64_t ms)
{
	return log->cmn->now_ms >= log->leave.since_ms + ms;
}

static bool is_flush_late(const struct cml *log)
{
	return is_late(log, log->leave.flush_took_ms + log->cmn->cfg.leg_flush_ms);
}

/* ---- OOS: what the legs' flush did not make safe to forget ---- */

/* From tell_from on, in pieces: marks on a disk stay there if there is no time for all of them. */
static void left_marked_send(struct cml *log)
{
	struct wire_msg msg = { .type = WIRE_OOS_SET };
	uint64_t first, r;
	uint32_t len_bytes;

	for (r = bits_next_set(&log->marks, log->leave.tell_from); r < log->region_count;
	     r = bits_next_set(&log->marks, first + (uint64_t)len_bytes * 8)) {
		first = r - r % 8;
		log->leave.tell_from = first;
		if (cmn_is_crowded(log->cmn) || !cmn_can_serve(log->cmn))
			return;
		len_bytes = 4096;
		if (first + (uint64_t)len_bytes * 8 > log->region_count)
			len_bytes = (uint32_t)((log->region_count - first + 7) / 8);
		bits_get_bytes(&log->marks, first, log->cmn->blob_buf, len_bytes);
		msg.u.oos_set.cause = WIRE_OOS_LEFT_MARKED;
		msg.u.oos_set.first = first;
		msg.blob = log->cmn->blob_buf;
		msg.blob_bytes = len_bytes;
		log->leave.oos_seq = cmn_send(log->cmn, log, &msg);
		if (first + (uint64_t)len_bytes * 8 >= log->region_count)
			break;
	}
	log->leave.tell_from = log->region_count;
}

/* A leg is not to blame if the flush has spent its time behind another one, or on all legs. */
static bool has_hung_leg(const struct cml *log)
{
	return log->legs.lagging &&
	       log->cmn->now_ms >= log->legs.lagging_since_ms + log->cmn->cfg.leg_flush_ms / 2;
}

static void flush_pump(struct cml *log)
{
	/* Nobody may hear how it ends, and its error may be the only one for a lost cache. */
	if (log->leave.flush_id && is_flush_late(log) && has_hung_leg(log)) {
		legs_error(log, log->legs.lagging, -ETIMEDOUT);
		cml_leave_flushed(log, false);
	}
	if ((log->leave.flush_id || legs_tick_holds_leave(log)) && !is_flush_late(log))
		return;
	log->leave.flush_id = 0;
	if (!cml_is_whole(log)) { /* a RESUME that was refused: nothing can be cleaned up */
		step_set(log, CML_LEAVE_DRAIN);
		return;
	}
	/* Hazard L27: OOS_SET for a failed write may be under way, or have died with a daemon. */
	log->leave.is_flushed &= !log->leave.has_nosync;
	log->leave.tell_from = log->region_count;
	if (cml_slot_drop(log, log->leave.is_flushed) && cmn_can_serve(log->cmn))
		log->leave.tell_from = 0;
	step_set(log, CML_LEAVE_OOS);
}

static void oos_pump(struct cml *log)
{
	bool is_all, heard;

	left_marked_send(log);
	is_all = log->leave.tell_from == log->region_count;
	heard = is_all && (!log->leave.oos_seq || log->oos_set_delivered >= log->leave.oos_seq);
	if ((!heard || !cml_oos_is_durable(log)) && (!is_all || log->leave.oos_seq) &&
	    !is_late(log, LEAVE_MAX_MS))
		return;
	if (heard)
		cml_slot_drop(log, log->leave.is_flushed);
	step_set(log, CML_LEAVE_SLOT);
}

static bool slot_is_written(const struct cml *log)
{
	return log->cfg.is_core || cml_pages_are_written(&log->slot_pages);
}

static bool is_alone(const struct cml *log)
{
	return !cml_has_other_member(log);
}

static bool is_last(const struct cml *log)
{
	const struct cmn_dir *dir = cmn_dir_find(log->cmn, log->cfg.uuid);

	if (!legs_allow_export(log))
		return false;
	return is_alone(log) && cmn_can_serve(log->cmn) && !cml_unproven_count(log) &&
	       cml_is_coordinator(log) && log->owns_oos && log->oos_ready && dir &&
	       dir->node_count == 1 && !log->log_failed && !log->mark_count && !is_unread(log);
}

static void leave_send(struct cml *log)
{
	struct wire_msg msg = { .type = WIRE_LEAVE };

	msg.u.leave.mark_count = log->mark_count ? log->mark_count : is_unread(log);
	step_set(log, CML_LEAVE_SENT);
	log->leave.since_ms = log->cmn->now_ms;
	cml_own_lost_need(log);
	cmn_send(log->cmn, log, &msg);
}

/* Nobody is left to write down that this slot is clean: do it before the lock goes. */
static bool slot_is_signed_off(struct cml *log)
{
	if (log->cfg.is_core || !log->owns_oos || !log->oos_ready || !cml_is_coordinator(log) ||
	    !cml_is_whole(log) || !is_alone(log) || log->slot == CML_NO_SLOT ||
	    log->mark_count || is_unread(log))
		return true;
	if (log->slots[log->slot].state == DISK_SLOT_RUNNING) {
		log->slots[log->slot].state = DISK_SLOT_CLEAN;
		cml_sb_changed(log);
		cml_sb_pump(log);
	}
	return cml_sb_is_durable(log);
}

/*
 * All nodes deactivate at once, as a rule, and one has to be last and export. The order of the
 * PRESUSPENDED names it: the one that finds all others suspended when its own is delivered. It lets
 * them leave, for a moment (they may be suspended only for a change), and takes over.
 */
static bool is_worth_waiting(const struct cml *log)
{
	if (log->presuspend_seq)
		return true;
	if (log->cfg.is_core || !cml_is_whole(log) || !cmn_can_serve(log->cmn) || log->log_failed)
		return false;
	if (legs_tick_holds_leave(log) && !is_flush_late(log))
		return true;
	if (is_alone(log) && !log->legs.run.is_committed && !cml_unproven_count(log))
		return true;
	if (is_alone(log))
		return !log->owns_oos || !log->oos_ready;
	return log->is_last_suspended && !is_late(log, LEAVE_TOGETHER_MS);
}

/*
 * A write that hangs could land on the next owner of our slot or lock, and only a member can have
 * its copy dropped. So we stay one until it has ended. The kernel is answered, and the classic
 * area, which may be somebody else's then (L16), is left alone.
 */
static bool awaits_write(struct cml *log)
{
	if (!cml_io_has_write(log))
		return false;
	log->leave.is_answered = true;
	stopped_answer(log);
	return true;
}

/* Without a seal, the next start would keep only the first leg current. */
static bool needs_seal(const struct cml *log)
{
	return log->oos_count && legs_copy_to_current(log);
}

static void drain_pump(struct cml *log)
{
	if ((cml_io_busy(log) || is_worth_waiting(log)) && !is_late(log, LEAVE_MAX_MS))
		return;
	if (awaits_write(log))
		return;
	if (!log->leave.is_answered && !log->cfg.is_core && cml_is_whole(log) && is_last(log) &&
	    !cml_io_busy(log)) {
		log->leave.is_last = true;
		legs_copied_undo(log);
		log->leave.needs_seal = needs_seal(log); /* no later failure is committed */
		step_set(log, CML_LEAVE_EXPORT);
		return;
	}
	if ((slot_is_signed_off(log) || is_late(log, LEAVE_MAX_MS)) && !awaits_write(log))
		leave_send(log);
}

/* ---- EXPORT ---- */

static uint32_t export_size(const struct cml *log)
{
	return log->leave.export_step == EXPORT_BITMAP ? log->geom.classic_pages - 1 : 1;
}

static void export_submit(struct cml *log, struct cml_io *io, uint32_t nr)
{
	uint32_t block = log->leave.export_step == EXPORT_BITMAP ? nr + 1 : 0;
	bool is_poison = log->leave.export_step == EXPORT_BLOCK0;

	if (log->leave.export_step == EXPORT_SB) {
		memset(log->slots, 0, sizeof(log->slots));
		cml_sb_write(log, io, DISK_SB_CLEAN);
		return;
	}
	disk_classic_encode(&log->geom, block, &log->oos, is_poison, log->epoch, log->cfg.uuid,
			    io->page);
	if (log->leave.export_step == EXPORT_HEADER && log->leave.needs_seal)
		disk_classic_seal(io->page, DISK_SEAL_RECORDED);
	cml_io_write(log, io, (uint64_t)block * DISK_PAGE_BYTES);
}

static void export_pump(struct cml *log)
{
	struct cml_leave *leave = &log->leave;
	struct cml_io *io;

	while (leave->export_step != EXPORT_DONE && !leave->is_answered) {
		if (leave->export_block == export_size(log)) {
			if (leave->export_busy)
				break;
			leave->export_step++;
			leave->export_block = 0;
			continue;
		}
		io = cml_io_get(log, CML_IO_EXPORT, leave->export_block);
		if (!io)
			break;
		leave->export_busy++;
		export_submit(log, io, leave->export_block++);
	}
	if ((leave->export_step == EXPORT_DONE || log->log_failed || is_late(log, LEAVE_MAX_MS)) &&
	    !awaits_write(log))
		leave_send(log);
}

void cml_export_done(struct cml *log, struct cml_io *io)
{
	(void)io;
	if (log->leave.export_busy)
		log->leave.export_busy--;
}

/* ---- SENT ---- */

/*
 * What is out of sync in a core log is forgotten with its last member, and failed writes that
 * nobody has heard of are with ours: whoever founds it next does not believe "nosync" if it left it
 * like that, as its last member or before.
 */
static void core_remember(struct cml *log)
{
	log->left_core_oos = log->cfg.is_core &&
			     (log->oos_count || log->mark_count || log->leave.has_nosync);
	log->is_unswept = log->unswept_failed = is_alone(log) && log->left_core_oos;
	log->knows_past |= log->cfg.is_core; /* nothing of it runs any more */
}

/* The own LEAVE has come back, or the view has changed under it and we are no member any more. */
static void sent_pump(struct cml *log)
{
	bool is_out = !cml_mem_find(log, log->cmn->cfg.nodeid);
	bool is_refused = false;
	uint32_t i;

	if (!is_out && !is_late(log, LEAVE_MAX_MS))
		return;
	stopped_answer(log);
	if (!is_out)
		return;
	for (i = 0; i < CML_LUIDS_MAX; i++)
		is_refused |= log->inst[i].is_used && log->inst[i].state == CML_INST_REFUSED;
	step_set(log, CML_LEAVE_NONE);
	core_remember(log);
	log->join_sent = false;
	log->slot = CML_NO_SLOT;
	cml_slot_unread(log);
	cml_marks_forget(log);
	cml_reset_shared(log);
	cml_state_set(log, is_refused ? CML_ST_REFUSED : CML_ST_IDLE, "");
}

void cml_leave_pump(struct cml *log)
{
	if (log->leave.step == CML_LEAVE_FLUSH)
		flush_pump(log);
	if (log->leave.step == CML_LEAVE_OOS)
		oos_pump(log);
	if (log->leave.step == CML_LEAVE_SLOT) {
		cml_slot_pump(log);
		if (slot_is_written(log) || is_late(log, LEAVE_MAX_MS) || log->log_failed ||
		    log->slot == CML_NO_SLOT)
			step_set(log, CML_LEAVE_DRAIN);
	}
	if (log->leave.step == CML_LEAVE_DRAIN)
		drain_pump(log);
	if (log->leave.step == CML_LEAVE_EXPORT)
		export_pump(log);
	if (log->leave.step == CML_LEAVE_SENT)
		sent_pump(log);
}
