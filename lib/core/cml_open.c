/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_open.c - the founder: the first member takes the oos lock, reads the log device, decides who
 * is right (cml_decide.c), and, where the classic area is, imports it.
 *
 * Import, each step durable before the next: out-of-sync and slot pages of a new epoch, superblock
 * IMPORT, poison, superblock ACTIVE. A crash before the poison leaves the classic area right;
 * after it, ours.
 */
#include "lib/core/cml_int.h"
#include "lib/core/legs_split.h"

#include <string.h>

static void step_set(struct cml *log, enum cml_open_step step)
{
	log->open.step = step;
	log->open.page_nr = 0;
}

void cml_open_start(struct cml *log)
{
	struct cml_open *open = &log->open;

	memset(open, 0, sizeof(*open));
	cml_state_set(log, CML_ST_OPENING, "waits for the lock on the out-of-sync bitmap");
	step_set(log, CML_OPEN_OWN);
	cml_own_ask(log);
	cml_open_pump(log);
}

void cml_open_abort(struct cml *log)
{
	log->open.step = CML_OPEN_NONE;
}

bool cml_open_has_failed(const struct cml *log)
{
	return log->open.step != CML_OPEN_NONE && log->log_failed;
}

void cml_open_again(struct cml *log)
{
	if (log->open.step == CML_OPEN_NONE || log->open.step == CML_OPEN_ANNOUNCE ||
	    log->leave.step != CML_LEAVE_NONE) /* it would keep the oos lock, and be no member */
		return;
	cml_oos_fill(log, false);
	cml_open_start(log);
}

void cml_own_ask(struct cml *log)
{
	if (log->own_asked)
		return;
	log->own_asked = true;
	log->own_drop = false;
	cmn_fx(log->cmn, log, CMN_FX_OWN);
}

/*
 * Hazard L7: no write to a shared area may land after the lock has gone. No other request may keep
 * the lock, because it could hang on the very leg that the next coordinator has to drop. A member
 * writes its own slot without the lock, and does not leave before those writes have ended.
 */
static bool is_covered(const struct cml *log, const struct cml_io *io)
{
	return cml_io_changes_log(io) && (io->kind != CML_IO_SLOT || !cml_is_whole(log));
}

bool cml_own_covers_io(const struct cml *log)
{
	for (uint32_t i = 0; i < CML_IO_MAX; i++)
		if (is_covered(log, &log->io[i]))
			return true;
	return false;
}

void cml_own_drop_pump(struct cml *log)
{
	if (!log->own_drop || cml_own_covers_io(log))
		return;
	log->own_drop = false;
	cmn_fx(log->cmn, log, CMN_FX_DISOWN);
}

void cml_own_lost_need(struct cml *log)
{
	log->own_drop |= log->own_asked;
	log->own_asked = log->owns_oos = log->oos_ready = false;
	cml_own_drop_pump(log);
}

/* ---- reading ---- */

static bool read_at(struct cml *log, uint32_t page_nr, uint64_t off)
{
	struct cml_io *io = cml_io_get(log, CML_IO_OPEN, page_nr);

	if (!io)
		return false;
	log->open.busy++;
	cml_io_read(log, io, off);
	return true;
}

/* arg 0 and 1: superblock copies; 2: first block of the classic area. */
static void read_sb_done(struct cml *log, struct cml_io *io, int result)
{
	struct cml_open *open = &log->open;

	if (io->arg == 2) {
		open->classic_result = result;
		open->classic.kind = DISK_CLASSIC_FOREIGN;
		if (!result)
			disk_classic_decode(io->page, log->cfg.uuid, &open->classic);
	} else {
		open->sb_unread[io->arg] = result;
		open->sb_result[io->arg] =
			result ? result : disk_sb_decode(io->page, &open->sb[io->arg]);
	}
	if (!open->busy && open->page_nr == 3)
		step_set(log, cml_decide(log));
}

static void read_classic_done(struct cml *log, struct cml_io *io, int result)
{
	struct cml_open *open = &log->open;

	if (!result)
		disk_classic_import(io->page, io->arg, open->classic.region_count, &log->oos);
	if (open->busy || open->page_nr < log->geom.classic_pages)
		return;
	cml_oos_recount(log);
	step_set(log, CML_OPEN_WRITE_OOS);
}

static void read_oos_done(struct cml *log, struct cml_io *io, int result)
{
	uint64_t first = disk_page_first_region(io->arg);
	int r = result ? result : cml_page_check(log, DISK_AREA_OOS, io->arg, io->page);

	if (!r) {
		disk_page_or(&log->geom, io->arg, io->page, &log->oos);
	} else {
		cmn_journal(log->cmn, log, CMN_LG_WARN,
			    "page %u of the out-of-sync bitmap: %s; its regions are out of sync",
			    io->arg,
			    cm_strerror(r));
		log->open.is_oos_bad = true;
		bits_set_range(&log->oos, first,
			       first + disk_page_region_count(&log->geom, io->arg));
	}
	if (log->open.busy || log->open.page_nr < log->geom.map_pages)
		return;
	cml_oos_recount(log);
	step_set(log, CML_OPEN_SLOT);
}

/* ---- writing ---- */

static bool page_write(struct cml *log, const struct bits *map, uint32_t area, uint32_t page_nr,
		       uint64_t off)
{
	struct cml_io *io = cml_io_get(log, CML_IO_OPEN, page_nr);

	if (!io)
		return false;
	cml_page_encode(log, area, page_nr, map, io->page);
	log->open.busy++;
	cml_io_write(log, io, off);
	return true;
}

/* All slots of the table get pages of the new epoch, all clean: `marks` is empty while we found. */
static bool slot_page_write(struct cml *log, uint32_t nr)
{
	uint32_t slot = nr / log->geom.map_pages, page_nr = nr % log->geom.map_pages;

	return page_write(log, &log->marks, slot, page_nr,
			  disk_slot_off(&log->geom, slot, page_nr));
}

static bool poison_write(struct cml *log)
{
	struct cml_io *io = cml_io_get(log, CML_IO_OPEN, 0);

	if (!io)
		return false;
	disk_classic_encode(&log->geom, 0, &log->oos, true, log->epoch, log->cfg.uuid, io->page);
	log->open.busy++;
	cml_io_write(log, io, 0);
	return true;
}

static bool sb_write(struct cml *log, uint32_t state)
{
	struct cml_io *io = cml_io_get(log, CML_IO_OPEN, 0);

	if (!io)
		return false;
	log->open.busy++;
	cml_sb_write(log, io, state);
	return true;
}

/* How many requests a step has, and the next step when all have ended. */
static uint32_t step_size(const struct cml *log)
{
	switch (log->open.step) {
	case CML_OPEN_READ_SB:
		return 3;
	case CML_OPEN_READ_CLASSIC:
		return log->geom.classic_pages;
	case CML_OPEN_READ_OOS:
	case CML_OPEN_WRITE_OOS:
		return log->geom.map_pages;
	case CML_OPEN_WRITE_SLOTS:
		return log->geom.map_pages * log->geom.slot_count;
	default:
		return 1;
	}
}

static bool step_submit(struct cml *log, uint32_t nr)
{
	switch (log->open.step) {
	case CML_OPEN_READ_SB:
		return read_at(log, nr, nr == 2 ? 0 : log->geom.sb_off[nr]);
	case CML_OPEN_READ_CLASSIC:
		return read_at(log, nr, (uint64_t)nr * DISK_PAGE_BYTES);
	case CML_OPEN_READ_OOS:
		return read_at(log, nr, disk_oos_off(&log->geom, nr));
	case CML_OPEN_WRITE_OOS:
		return page_write(log, &log->oos, DISK_AREA_OOS, nr, disk_oos_off(&log->geom, nr));
	case CML_OPEN_WRITE_SLOTS:
		return slot_page_write(log, nr);
	case CML_OPEN_WRITE_IMPORT:
		return sb_write(log, DISK_SB_IMPORT);
	case CML_OPEN_WRITE_POISON:
		return poison_write(log);
	case CML_OPEN_WRITE_ACTIVE:
	case CML_OPEN_SLOT:
	case CML_OPEN_SLOT_BOTH:
		return sb_write(log, DISK_SB_ACTIVE);
	default:
		CM_UNREACHABLE();
	}
}

/*
 * t0: two nodes are cut apart, and both have quorum (two_node: 1); t1: A leaves the log, opens it
 * again, and has read it; t2: they meet, and A says SLOT before it has heard that B has the state;
 * t3: A is whole by that, B has heard that A is not, and waits for it to join: two coordinators in
 * one view, of which neither hears what the other one sets out of sync. So A says it when the view
 * has settled, and again if another view has come before it (cml_slot_deliver()).
 */
static void announce(struct cml *log)
{
	struct wire_msg msg = { .type = WIRE_SLOT };

	if (log->leave.step == CML_LEAVE_SENT)
		return;
	if (!log->cmn->is_settled) {
		cml_state_set(log, log->state, "waits for the cluster");
		return;
	}
	step_set(log, CML_OPEN_ANNOUNCE);
	msg.u.slot.nodeid = log->cmn->cfg.nodeid;
	msg.u.slot.slot = (uint16_t)cml_slot_of(log, log->cmn->cfg.nodeid);
	cmn_send(log->cmn, log, &msg);
}

static void write_step_done(struct cml *log)
{
	struct cml_open *open = &log->open;

	if (open->busy || open->page_nr < step_size(log))
		return;
	step_set(log, open->step + 1); /* the writing steps follow each other in the enum */
}

/* Our slot must be durable in both copies of the superblock before we use it (hazard L9). */
static bool slot_prepare(struct cml *log)
{
	uint32_t slot = cml_slot_pick(log, log->cmn->cfg.nodeid);

	if (slot == CML_NO_SLOT) {
		cml_state_set(log, CML_ST_OPENING, "waits for a slot: all belong to failed nodes");
		return false;
	}
	cml_slot_take(log, slot, log->cmn->cfg.nodeid);
	return true;
}

/* A table that runs was told more than anybody knows now (hazard L25). */
static bool is_core_unknown(const struct cml *log)
{
	return !cml_is_sync_said(log) || cml_is_replayed(log) || log->unswept_failed ||
	       log->left_core_oos;
}

void cml_open_read(struct cml *log)
{
	if (!log->cfg.is_core) {
		step_set(log, CML_OPEN_READ_SB);
		return;
	}
	cml_oos_fill(log, is_core_unknown(log));
	log->epoch = 1;
	cml_state_set(log, CML_ST_OPENING, "waits for the cluster");
	step_set(log, CML_OPEN_SLOT);
}

/*
 * The lock can overtake the messages of its last holder. If that node has opened the log and handed
 * it over, a second opening would write a leg record that the members never learn of.
 */
static bool has_heard_rivals(struct cml *log)
{
	const struct cmn_dir *dir = cmn_dir_find(log->cmn, log->cfg.uuid);

	if (log->may_have_rival && !log->cmn->is_settled) /* the directory is incomplete */
		return false;
	if (!log->may_have_rival || !dir || dir->node_count < 2)
		return true;
	log->open.barrier_seq = log->open.barrier_seq ?: log->cmn->seq + 1;
	return cmn_barrier(log->cmn, log->open.barrier_seq);
}

static void own_pump(struct cml *log)
{
	/* What a former attempt has under way belongs to it. */
	if (!log->owns_oos || cml_io_busy(log))
		return;
	if (!has_heard_rivals(log))
		return;
	if (!log->cfg.is_core)
		cml_state_set(log, CML_ST_OPENING, "reads the log device");
	legs_open_start(log);
}

void cml_open_pump(struct cml *log)
{
	struct cml_open *open = &log->open;

	if (open->step == CML_OPEN_OWN)
		own_pump(log);
	/* No superblock names the kernels that may run a core log. */
	if (log->cfg.is_core && log->owns_oos && open->step != CML_OPEN_ANNOUNCE &&
	    is_core_unknown(log))
		cml_slots_guess(log);
	if (!legs_split_holds_open(log))
		legs_open_pump(log);
	if (open->step == CML_OPEN_SLOT && log->cfg.is_core) {	/* it has no superblock */
		if (!slot_prepare(log))
			return;
		step_set(log, CML_OPEN_SETTLE);
	}
	if (open->step == CML_OPEN_SETTLE)
		announce(log);
	while (open->step >= CML_OPEN_READ_SB && open->step <= CML_OPEN_SLOT_BOTH &&
	       open->page_nr < step_size(log)) {
		if (open->step == CML_OPEN_SLOT && !open->page_nr && !slot_prepare(log))
			return;
		if (!step_submit(log, open->page_nr))
			return;
		open->page_nr++;
	}
}

void cml_open_done(struct cml *log, struct cml_io *io, int result)
{
	if (log->open.busy)
		log->open.busy--;
	switch (log->open.step) {
	case CML_OPEN_NONE:
	case CML_OPEN_STUCK:
		break; /* given up meanwhile */
	case CML_OPEN_READ_SB:
		read_sb_done(log, io, result);
		break;
	case CML_OPEN_READ_CLASSIC:
		read_classic_done(log, io, result);
		break;
	case CML_OPEN_READ_OOS:
		read_oos_done(log, io, result);
		break;
	default:
		write_step_done(log);
	}
}
