/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lvmlockd.h - a client of LVM's lock daemon: the lock of one LV, held by this host.
 *
 * Source of the protocol: LVM2 libdaemon/client, daemons/lvmlockd (protocol version 1; tried
 * with 2.03.16): config text, closed by "\n##\n", one request at a time. Persistent locks belong to
 * the host, not to the process. Blocks up to LVMLOCKD_TIMEOUT_S: for worker processes.
 */
#ifndef CM_LOCKING_LVMLOCKD_H
#define CM_LOCKING_LVMLOCKD_H

#include <stdbool.h>
#include <stddef.h>

#include "base/assert.h"
#include "base/err.h"

#define LVMLOCKD_SOCKET                                                                            \
	"/run/lvm/lvmlockd.socket" /* or what LVM_LVMLOCKD_SOCKET says, as for lvm */
#define LVMLOCKD_TIMEOUT_S	30
#define LVMLOCKD_RECOVERY_S	80	/* for an LV lock, while a failed node awaits fencing */
#define LVMLOCKD_MSG_MAX	4096u
#define LVMLOCKD_END		"\n##\n"

enum lvmlockd_mode { LVMLOCKD_UN, LVMLOCKD_SH, LVMLOCKD_EX };

struct lvmlockd_lv {			/* all strings borrowed */
	const char *vg_name, *vg_lock_args, *lv_name;
	const char *lv_uuid;		/* dashed */
	const char *lv_lock_args;
	const char *vg_uuid;		/* dashed; only for lvmlockd_vg_start() */
};

/*
 * Take, convert or drop (LVMLOCKD_UN) the persistent lock of an LV in a VG of type dlm.
 *
 * Returns 0 (also when it was held in that mode, or not held, before), or with one line and its
 * cure in @err:
 *   -ECONNREFUSED        lvmlockd does not run here
 *   -ENOLCK              the VG's lockspace is not started here
 *   -EAGAIN              another host holds it in a mode that excludes ours
 *   -EPROTO, -ETIMEDOUT  no answer of this protocol, or none
 *   -EIO                 any other refusal, with lvmlockd's number
 */
int lvmlockd_lock_lv(const struct lvmlockd_lv *lv, enum lvmlockd_mode mode,
		     struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Keep every other host from having the LV, in any mode, for as long as *fd is open: close() it.
 * lvmlockd frees the lock when this process ends, however that comes. Errors as above.
 */
int lvmlockd_lv_hold(const struct lvmlockd_lv *lv, int *fd, struct cm_errmsg *err) CM_MUST_CHECK;
/* Like that close(), but the lock is free when this returns. */
void lvmlockd_lv_release(const struct lvmlockd_lv *lv, int fd);

/* The mode in which this host holds it. Errors as above. */
int lvmlockd_query_lv(const struct lvmlockd_lv *lv, enum lvmlockd_mode *mode,
		      struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for many LVs on one connection, which is opened if *@fd is negative. */
int lvmlockd_query_lv_on(int *fd, const struct lvmlockd_lv *lv, enum lvmlockd_mode *mode,
			 struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Take the lock of a VG as stock lvm's commands do, for as long as *fd is open: whoever changes
 * metadata waits meanwhile. lvmlockd frees it when this process ends, however that comes.
 *
 * @wait_s  asks again for so long while somebody else has it; a dead node's lock is free once it is
 *          fenced. The time starts again with each transaction of this node (vg_turns.h).
 *
 * Returns 0 and *fd (lvmlockd_vg_release()); errors as above, -EAGAIN: others had it all the time.
 */
int lvmlockd_vg_hold(const char *vg_name, const char *vg_lock_args, enum lvmlockd_mode mode,
		     unsigned int wait_s, int *fd, struct cm_errmsg *err) CM_MUST_CHECK;
/* Give it back and close @fd. */
void lvmlockd_vg_release(const char *vg_name, const char *vg_lock_args, int fd);

/*
 * lvmlockd 2.03.16 keeps a record and a DLM lock for each LV that it was ever asked about. Its own
 * list of them is unsafe to request while locks change, so each request here leaves an empty file
 * VG:UUID in this directory.
 */
#define LVMLOCKD_NAMES_DIR CM_RUN_DIR "/lock-names"
/* The same for a lock that plain LVM may request. */
void lvmlockd_lv_note(const char *vg_name, const char *lv_uuid);
/* Ends that record, for an LV that is gone. Errors as above; -EBUSY if this host holds the lock. */
int lvmlockd_lv_forget(const struct lvmlockd_lv *lv, struct cm_errmsg *err) CM_MUST_CHECK;

/* Is the VG's lockspace started on this host? Errors as above without -ENOLCK. */
int lvmlockd_vg_started(const char *vg_name, bool *is_started, struct cm_errmsg *err) CM_MUST_CHECK;
/* Starts it, unless it is started, and waits for that. Errors as above. */
int lvmlockd_vg_start(const struct lvmlockd_lv *vg, struct cm_errmsg *err) CM_MUST_CHECK;
/* Has the kernel a lockspace for this VG? This needs no answer from lvmlockd, so it never waits. */
bool lvmlockd_vg_has_lockspace(const char *vg_name);

/* ---- the codec, for tests ---- */

struct lvmlockd_reply {
	bool is_ok;		/* response = "OK" */
	long op_result;
	char mode[8];		/* query: "un", "sh", "ex", "iv"; else "" */
	char flags[128];	/* result_flags */
};

/* Build a request; @lv may have NULL strings ("none" is sent). @mode NULL and @opts NULL are left
 * out. Returns its length with the terminator, or -ENAMETOOLONG, or -EINVAL for a quote or newline
 * in a string. */
int lvmlockd_request_build(const char *request, const char *mode, const char *opts,
			   const struct lvmlockd_lv *lv, int pid,
			   char out[LVMLOCKD_MSG_MAX]) CM_MUST_CHECK;
/* Parse a reply (NUL-terminated, terminator cut off). 0 or -EPROTO. */
int lvmlockd_reply_parse(const char *text, struct lvmlockd_reply *reply) CM_MUST_CHECK;

#endif
