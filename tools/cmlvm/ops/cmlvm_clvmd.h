/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_clvmd.h - ask this node's clvmd for something done to one mirror, here or on every node.
 *
 * On error one line says what failed, on which nodes and what to do; nodes that failed for another
 * reason get a line each. Blocking; one thread.
 */
#ifndef CMLVM_CLVMD_H
#define CMLVM_CLVMD_H

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "lib/daemon/lv_change.h"
#include "tools/cmlvm/cli/cmlvm_args.h"
#include "lib/report/reply.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

enum clvmd_scope {
	CLVMD_LOCAL,
	CLVMD_ALL,
	CLVMD_LOCAL_AUTO, /* activation here, within activation/auto_activation_volume_list */
	CLVMD_EXCLUSIVE, /* activation here, with the exclusive LV lock */
	CLVMD_EXCLUSIVE_AUTO,
	CLVMD_EXCLUSIVE_NOSYNC, /* a new core log starts in sync */
	CLVMD_PRIVATE, /* activation here for this command, also of a linear LV (temporary.h) */
	CLVMD_PRIVATE_EXCLUSIVE,
};

/* Of an activation, on this node. */
enum clvmd_access {
	CLVMD_BY_LISTS, /* clvmd applies the activation lists of lvm.conf */
	CLVMD_READ_WRITE, /* the caller has applied its own, with this result */
	CLVMD_READ_ONLY,
};

/*
 * Does clvmd answer on this node, do all of them speak one protocol, and has the node quorum?
 * Without, stock lvm would wait for a lock for as long. Returns 0; -ECONNREFUSED,
 * CM_E_CLU_NO_QUORUM, CM_E_CLU_VERSION or another negative number after one line on stderr that
 * names the node and the cure.
 */
int clvmd_ping(void) CM_MUST_CHECK;

/*
 * Is the mirror active in shared mode on any node, as clvmd knows? False also when clvmd does not
 * answer: then nothing of what follows from it can be done either.
 */
bool clvmd_is_active(const char *vg, const char *lv);
/* Does clvmd run it exclusively on this node? With NULL names: any mirror. */
bool clvmd_is_exclusive(const char *vg, const char *lv);
bool clvmd_has_several_nodes(const char *vg, const char *lv);
/* Was it activated for all nodes, including those that join later? */
bool clvmd_is_for_all_nodes(const char *vg, const char *lv);
bool clvmd_is_running(void);
/* Asks once, and prints nothing. The first object of @status describes the node. */
int clvmd_status(struct reply *status, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * The verbs of the daemon's control protocol, clvmd(8). Each returns 0, or the daemon's negative
 * number after its text went to stderr. @mode is "degraded" or "complete"; with NULL each node
 * applies its own activation/activation_mode.
 */
int clvmd_activate(const struct vg_lv *lv, enum clvmd_scope scope,
		   enum clvmd_access access, const char *mode) CM_MUST_CHECK;
int clvmd_deactivate(const char *vg, const char *lv, enum clvmd_scope scope) CM_MUST_CHECK;
/* Any verb; @more is " key=value"... */
int clvmd_request(const char *verb, const char *vg, const char *lv, const char *more) CM_MUST_CHECK;
/* While it is off on any node, the mirror is not repaired by policy. */
int clvmd_monitor(const char *vg, const char *lv, bool is_on) CM_MUST_CHECK;
/* Suspend and resume, node by node. */
int clvmd_refresh(const char *vg, const char *lv) CM_MUST_CHECK;
/* A fresh log on the hidden, inactive log LV, with no region in sync. */
int clvmd_initlog(const struct vg_lv *lv) CM_MUST_CHECK;

/* The mirror that a log would need room for. */
struct clvmd_room {
	uint64_t len_sect; /* 0: the log that is there will do */
	uint32_t region_sect;
};

/* For a caller that wants more than the result of a change. */
struct change_listener {
	/* Called with each line that the stock command printed, in order, when all went well.
	 * NULL: they are printed as stock lvm does. Of a failure they are printed always. */
	void (*line)(void *ctx, const char *text);
	void *ctx;
	/* NULL: that the log has no room for the mirror as it would be is a failure like others.
	 * Else it is said here, zeroed before, and nowhere else. */
	struct clvmd_room *room;
};

/*
 * Makes the @count changes with one commit.
 * @listener may be NULL. Unless it is a trial, ^C is only noted from then on (cmlvm_interrupt.h).
 * Returns 0; -EINVAL for a word with a tab or newline; -ENOSPC for a command too long for one
 * request; the daemon's negative number; all after one line, or the stock command's, on stderr.
 */
int clvmd_change(const struct lv_change *change, size_t count,
		 const struct change_listener *listener) CM_MUST_CHECK;

#endif
