/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_pvmove.h - pvmove in a shared VG (doc/internals/pvmove.md).
 * Functions that return int return STOCK_OK, or an exit code after a message.
 */
#ifndef CMLVM_PVMOVE_H
#define CMLVM_PVMOVE_H

#include "lib/metadata/move.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/plan/route.h"
#include "tools/cmlvm/types/mirror/cmlvm_stall.h"

/* Other commands can allocate on the source during each pass over it. */
#define PVMOVE_PASSES_MAX 16U

/* The move of one LV. */
struct move_job {
	struct vg_lv lv;
	struct mir *mir;		/* as last read, which may be before the start */
	char source_pv[MIR_UUID_BYTES];
	uint64_t source_sect;		/* of the first extent that moves */
	uint32_t legs;			/* mask of those that a planned move concerns */
	struct args create;		/* the lvcreate of the new extents; empty if resumed */
	uint64_t extent_count;
	bool was_activated;		/* by this command */
	int lease;			/* of that activation */
	enum { MOVE_PLANNED, MOVE_RUNNING, MOVE_FINISHED, MOVE_FAILED } state;
	double fraction;		/* of the copy that is done */
	unsigned int refusals;		/* of its finish */
	struct stall stall;
	bool was_absent;		/* its device, at the last look */
	uint64_t check_at_ms;
};

struct pvmove {
	struct opts *opts;
	char vg[VG_NAME_MAX];		/* "" if no PV or LV is named */
	char name[VG_NAME_MAX];		/* of --name, which may be a sub-LV; or "" */
	char pv_uuid[MIR_UUID_BYTES];	/* of the source, or "" */
	char pv_name[256];
	const char *ranges;
	bool may_be_done;		/* so it is no error if there is nothing to move */
	bool is_repeated;		/* an earlier pass has left extents */
	bool only_follows;		/* a move in progress, and names no destination */
	struct move_job *job;
	size_t job_count;
	struct args plain_lvs;		/* that plain LVM moves */
	struct vg_lvs remote;		/* that other nodes move */
};

/* ---- cmlvm_pvmove_plan.c ---- */

/* Is @lv the LV of --name, or the mirror that has this sub-LV? True without --name. */
bool pvmove_selects(const struct pvmove *move, const struct vg_lv *lv);
/* Adds @lv to move->remote if another node has to move it. */
bool pvmove_is_remote(struct pvmove *move, const struct vg_lv *lv);
bool pvmove_names_destination(const struct opts *opts, const char *pv_name, const char *pv_tags);
/* Decides who moves one LV. Its steps only add that to the plan of the whole command. */
plan_fn pvmove_lv_plan;
/* Adds jobs for the extents of @lvs on the source that are not moving yet. Changes nothing. */
int pvmove_plan(struct pvmove *move, const struct vg_lvs *lvs);
/*
 * Does the source still hold extents that the command names? With --background, those that are
 * moving do not count. Nor do any if the source is also a destination.
 */
int pvmove_rest_find(struct pvmove *move, const struct vg_lvs *lvs, bool *has_rest);

/* ---- cmlvm_pvmove_job.c ---- */

/* Reads the LV from the current metadata; mir_free() it. */
int move_job_read(const struct vg_lv *lv, const struct opts *opts, struct mir **mir);
/* Activates the LV here if necessary, and checks its legs. */
int move_job_prepare(struct move_job *job, const struct opts *opts);
/* After that: starts the move if it is planned. */
int move_job_start(struct move_job *job, const struct opts *opts);
/* Updates the state, and finishes a completed copy. @rereads: also notice an abort. */
void move_job_poll(struct move_job *job, const struct opts *opts, bool rereads);
int move_job_abort(struct move_job *job, const struct opts *opts);
/* Deactivates what was activated for a move that has ended, and frees the job. */
int move_job_close(struct move_job *job, const struct opts *opts);

/* cmlvm_pvmove.c: as a command_fn. */
int cmd_pvmove(struct opts *opts);
/* Is the move of the LV that --name selects ours to plan? If not, plain LVM gets the command. */
bool pvmove_needs_cluster(struct planning *p);
/* Prints that @source is not empty after the last pass. Returns STOCK_FAILED. */
int pvmove_give_up(const char *source);

/* cmlvm_pvmove_abort.c: @code is the command's result so far. Returns the new one. */
int pvmove_abort_plain(const struct pvmove *move, int code);

/* cmlvm_pvmove_tag.c: calls @run for each source. Both return an exit code or BY_PLAIN_LVM. */
#define BY_PLAIN_LVM (-1)
#define PVMOVE_LEFT_REST (-4)	/* from @run: a success that no further pass may follow */
typedef int pvmove_fn(struct opts *opts);
int pvmove_by_tag(const struct opts *opts, pvmove_fn *run);

#endif
