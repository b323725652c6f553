/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_probe.c - the log device has failed on this node: is it back?
 *
 * A path that is lost for longer than the tries of cml_io.c is often back after a minute, with
 * nobody there to say so. So a block is read now and then, and when that works, what had come to
 * nothing is taken up again. A table that was told of the failure holds its writes until it is
 * replaced; clvmd does that then (cml_status(): needs_resume, needs_reload).
 */
#include "lib/core/cml_int.h"

#define PROBE_MIN_MS 5000u
#define PROBE_MAX_MS 60000u	/* a device that answers, and fails again at once */
#define AT_ONCE_MS   15000u	/* for a new table, a mark, and the tries of its write */

void cml_log_failed(struct cml *log)
{
	uint64_t now_ms = log->cmn->now_ms;

	log->log_failed = true;
	log->probe_count = 0;
	if (!log->probe_wait_ms || now_ms >= log->back_ms + AT_ONCE_MS)
		log->probe_wait_ms = PROBE_MIN_MS;
	else if (log->probe_wait_ms < PROBE_MAX_MS)
		log->probe_wait_ms *= 2;
	log->probe_due_ms = now_ms + log->probe_wait_ms;
	if (log->state == CML_ST_ACTIVE)
		cml_state_set(log, CML_ST_FAILED, "log device failed");
}

void cml_probe_timer(struct cml *log)
{
	struct cml_io *io;

	if (!log->log_failed || log->cfg.is_core || log->cmn->now_ms < log->probe_due_ms ||
	    !cml_mem_find(log, log->cmn->cfg.nodeid))
		return;
	io = cml_io_get(log, CML_IO_PROBE, 0);
	if (!io)
		return;
	log->probe_due_ms = UINT64_MAX; /* one at a time */
	/* Only the founder needs block 0, so a bad sector there must not keep a member waiting. */
	cml_io_read(log, io, log->open.step == CML_OPEN_NONE && log->probe_count++ % 2 ?
			     log->geom.sb_off[0] : 0);
}

static bool is_under_way(const struct cml *log, enum cml_io_kind kind, uint32_t arg)
{
	uint32_t i;

	for (i = 0; i < CML_IO_MAX; i++)
		if (log->io[i].is_used && !log->io[i].is_late && log->io[i].kind == kind &&
		    log->io[i].arg == arg)
			return true;
	return false;
}

static void pages_take_up(const struct cml *log, struct cml_pages *pages, enum cml_io_kind kind)
{
	uint32_t nr;

	for (nr = cml_pages_next(&pages->inflight, 0); nr < pages->count;
	     nr = cml_pages_next(&pages->inflight, nr + 1))
		if (!is_under_way(log, kind, nr))
			cml_pages_lost(pages, nr);
}

/* The copy that was written may be torn: it is written again before the other one is touched. */
static void sb_take_up(struct cml *log)
{
	if (!log->sb_inflight || is_under_way(log, CML_IO_SB, 0))
		return;
	log->sb_inflight = false;
	log->sb_copy_change[log->sb_seq % 2] = 0;
	log->sb_seq++;
}

void cml_probe_done(struct cml *log, int result)
{
	if (!log->log_failed)
		return; /* a new membership has begun meanwhile */
	if (result) {
		log->probe_due_ms = log->cmn->now_ms + log->probe_wait_ms;
		return;
	}
	cmn_journal(log->cmn, log, CMN_LG_INFO, "log device: responding again");
	log->log_failed = false;
	log->back_ms = log->cmn->now_ms;
	pages_take_up(log, &log->slot_pages, CML_IO_SLOT);
	pages_take_up(log, &log->oos_pages, CML_IO_OOS);
	sb_take_up(log);
	cml_merge_again(log);
	cml_open_again(log);
	if (log->state == CML_ST_FAILED)
		cml_state_set(log, CML_ST_ACTIVE, "");
}
