/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work.h - one piece of work on one mirror on this node, in a process of its own.
 *
 * clvmd forks and executes itself as `clvmd --worker VERB key=value ...`: a worker has none of the
 *daemon's threads, fds and locks, may block in an ioctl as long as the kernel likes, and outlives
 *the daemon when that dies. It reads orders from stdin and writes lines to stdout:
 *
 *	worker                          clvmd
 *	"ready CODE TEXT"        ->     everything that can be refused was refused, or is prepared
 *	                         <-     "go" or "undo" (end of file: undo)
 *	"done CODE TEXT"         ->     after "go"
 *	                         <-     "end" or "undo" (end of file: end)
 *	"undone CODE TEXT"       ->     after "undo"
 *
 * A failed step has taken its own traces away before it says so; the worker ends there.
 * resolve, scan, monitor, repair and sweep have one stage: lines, then "done".
 */
#ifndef CM_CLVMD_WORK_H
#define CM_CLVMD_WORK_H

#include <stdbool.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"
#include "daemons/clvmd/common/cvw.h"
#include "daemons/clvmd/common/record.h"
#include "daemons/clvmd/common/worker_lines.h"
#include "daemons/clvmd/worker/cmq.h"
#include "lib/daemon/lv_change.h"
#include "lib/locking/lvmlockd.h"
#include "lib/lvm/lvm_said.h"
#include "lib/metadata/vgtext.h"

#define WORK_TEXT_WAIT_S 40 /* vgcfgbackup: another command may hold the VG lock for a while */

struct work {
	const char *verb;
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES], dm_uuid[CVW_DM_UUID_BYTES];
	bool is_auto, is_all, is_sync, is_local_provider;
	bool is_alone;		/* no quorum, or not known: do not wait for the lock manager */
	bool is_empty;		/* initlog: the mirror holds no data */
	const char *access;	/* activate: "rw" or "ro" in place of the activation lists */
	const char *own;	/* the request's own= if it was made on this node; else NULL */
	const char *mode;	/* activate: "degraded" or "complete" in place of lvm.conf's */
	const char *force;	/* activate: the PV whose leg is declared current, or NULL */
	const char *kind, *action;	/* of a change (lv_kind.h); "" if it names none */
	const char *words;	/* the verb's own argument; in a commit, the command to run */
	bool is_test;
	/* of a commit (work_commit.c) */
	struct lv_change change;
	const char *missing;	/* disks that nodes do not see (work_disks.c); NULL: none */
	const char *limits;	/* a list of device_limits.h, or NULL */
	bool has_doubt;		/* a node has said WORK_NOTE_DOUBT or WORK_NOTE_HANGING */
	const char *older;	/* a member of release 0.4.0; NULL or "" if there is none */
	uint32_t view_count;			/* nodes with a clvmd; 0 = not told */
	uint32_t view[CMQ_NODES_MAX];
	struct work *next;	/* a further LV of a set, from the arguments after WORK_ARG_NEXT */
	/* filled by the stages */
	bool was_synced;			/* its core log, at the check of a set */
	char note[CVW_TEXT_BYTES];		/* shown with a success */
	struct mir *mir;			/* read; freed by work_main() */
	struct vgtext_pvs *pvs;			/* likewise, by work_read_any() */
};

#define for_each_work(at, w) for (struct work *(at) = (w); (at); (at) = (at)->next)

struct work_ops {
	const char *verb;
	int (*prepare)(struct work *w, struct cm_errmsg *err);
	int (*go)(struct work *w, struct cm_errmsg *err);	/* NULL: one stage */
	void (*after_go)(struct work *w);	/* once go has reported success; or NULL */
	int (*undo)(struct work *w,
		    struct cm_errmsg *err); /* after prepare or go; NULL: nothing to take back */
	void (*settle)(void);	/* at the end, when all was said: what nobody waits for; or NULL */
	/* In place of go and undo, after "ready 0": hears the orders itself. NULL: as above. */
	int (*run)(struct work *w);
	bool is_recovery;	/* it ends although a child of it hangs */
};

extern const struct work_ops work_confirm_ops, work_leg_change_ops, work_copy_query_ops;

/* The process. @argv: VERB key=value ...; @ops: of that verb, or NULL. Returns the exit status. */
int work_main(const struct work_ops *ops, int argc, char **argv);

/* A line to clvmd. */
void work_say(const char *fmt, ...) CM_PRINTF(1, 2);
/* "STAGE CODE TEXT": the error, or the note. */
void work_say_result(const char *stage, int r, const struct work *w, const struct cm_errmsg *err);
/* The next order: a word, and up to two numbers behind it. At the end of file the word is "". */
struct work_order {
	char word[16];
	uint64_t number[2];
};
struct work_order work_order_read(void);
/* The same as text. False at the end of file. */
bool work_line_read(char *line, size_t size);
/* Is there one, or the end of file? Does not wait, and reads nothing. */
bool work_order_waits(void);

/* Read the metadata text and find the mirror: w->mir. Checks w->dm_uuid when that is set.
 * Errors of mir.h and lvm_cmd.h, -ESTALE. */
int work_read_mir(struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same through metadata_cache.h. */
int work_read_mir_cached(struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;
int work_read_any_cached(struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same of a mirror or an LV that is plain. @has_lock: this process holds the VG lock. */
int work_read_any(struct work *w, bool has_lock, struct cm_errmsg *err) CM_MUST_CHECK;
/* Once more, straight from the disks, while writers wait: metadata of @seqno or later. Errors as
 * above, those of vgtext.h, -EAGAIN (only older ones are there). */
int work_read_disks(struct work *w, uint64_t seqno, struct cm_errmsg *err) CM_MUST_CHECK;

/* ---- work_read_policy.c ---- */
/* By @mir and cmirror.conf, if it runs the target here. A failure ends in the journal. */
void work_read_policy_apply(const struct mir *mir);

/* ---- work_table.c ---- */
/* Is the live table one of w->mir? 0: it is, or with *@is_behind: but for parts that have been
 * taken out. WORK_E_FOREIGN with @err: no. Or errors of dmdev.h. @live gets a mirror's table. */
int work_table_check(const struct work *w, struct mir_live *live, bool *is_behind,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* The same without comparing the extents of the legs and the log. */
int work_table_check_shape(const struct mir *mir, struct mir_live *live, bool *is_behind,
			   struct cm_errmsg *err) CM_MUST_CHECK;
/* Is @sub among the legs and log copies of @live? Then *@dev is its device. */
bool work_table_find(const struct mir_live *live, const struct mir_sub *sub, struct mir_dev *dev);

/* ---- work_disks.c ---- */
/* lvm commands of this process read no more than the VG's physical volumes from now on, and nothing
 * that lies on the mirror, which is to be suspended, or is. @anywhere: as pvlist.h has it. */
void work_disks_only(const struct work *w, bool anywhere);
/* A part's note: the uuids of the physical volumes that this node misses, of those that
 * work_read_any() has found in the VG. */
void work_disks_note(struct work *w);
/* May a commit make @next of the mirror? @has_new: with extents that nobody knows yet. 0, or
 * -ENODEV with @err: a node does not see a disk of it. */
int work_disks_check(const struct work *w, const struct mir *next, bool has_new,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* Of a repair: do all nodes agree whether they see the disks of @subs? 0, or -ENODEV with @err. */
int work_disks_check_lost(const struct work *w, uint32_t subs, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * One operation at a time on one mirror of this node: take its lock file, which this process has
 * until it ends. Waits for another worker. Returns 0, or negative errno with @err.
 */
int work_lock(const struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Make this process fit to hold a suspended mirror in its hands (hazard L20): all signals blocked,
 * memory locked, out of the OOM killer's reach. There is no way back. 0 or errors of memlock.h.
 */
int work_protect(struct cm_errmsg *err) CM_MUST_CHECK;

/* Every node with a cmirrord must have a clvmd that takes part. 0 or WORK_E_ABSENT. */
int work_check_view(const struct work *w, const struct cmq_status *s, struct cm_errmsg *err)
	CM_MUST_CHECK;
/* Likewise every node where the log runs that @s is of. */
int work_check_log_members(const struct work *w, const struct cmq_status *s,
			   struct cm_errmsg *err) CM_MUST_CHECK;

enum record_move move_state_of(const struct mir *mir);
/* The record of an active mirror, as its metadata say; phase is the caller's. */
void work_record_fill(const struct mir *mir, bool is_all, struct record *record);

/* Sets the LV lock of the record, which for a thin pool's mirror is that of the pool. */
int work_lock_lv(const struct record *record, enum lvmlockd_mode mode,
		 struct cm_errmsg *err) CM_MUST_CHECK;
/* Drop the LV lock that the record says we hold. @is_ours: it is known to be for our mirror; else
 * one that is exclusive stays, for it is stock lvm's. 0 or errors of lvmlockd.h. */
int work_unlock(const struct record *record, bool is_ours, struct cm_errmsg *err) CM_MUST_CHECK;

/* Note that the LV lock of a mirror that is gone is still held: a scan gives it back later.
 * @is_all: taken down on all nodes, nothing is kept then. A failure to write ends in the log. */
void work_unlock_later(const struct record *record, bool is_all);

/* Forget a mirror that is not active here: its record, or all but the word that it is to stay down.
 */
void work_forget(const struct record *record, bool stays_down);

#endif
