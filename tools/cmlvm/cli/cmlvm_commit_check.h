/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_commit_check.h - which LVM commands need cmlvm_lock_proxy.h. */
#ifndef CMLVM_COMMIT_CHECK_H
#define CMLVM_COMMIT_CHECK_H

#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/common/cmlvm_lock_proxy.h"
#include "tools/common/cmlvm_worker.h"

/*
 * Calls lock_proxy_start() if the command @argv could commit, use a fork, reuse the extents of a
 * removed snapshot, or ask a question under the VG lock.
 */
bool commit_check_arm(char *const *argv);
/* Only for the last two of these. */
bool commit_check_arm_plain(char *const *argv);
/* Could @argv commit to a shared VG without its lock, and thus unseen by the proxy? */
bool commit_is_unlocked(char *const *argv);
/* After such a command: makes its commit durable, or prints a warning. */
void commit_flush_unlocked(char *const *argv);
/* Is a fork or a clone known, so that every command needs the check? */
bool commit_check_is_alarmed(void);
/*
 * A lookup has read the LVs of @vg, or with NULL has failed. After a failure, LVM gets no lock for
 * a change or an activation in any other shared VG.
 */
void commit_check_note_lookup(const char *vg);
/* For a lookup on which the command does not depend. */
void commit_check_forget_failure(void);
/* The command may ask a question although it commits nothing. */
void commit_check_expect_question(void);
/* commit_worker_start(), for commits of this process. */
int commit_start(struct worker_client *worker, const char *vg, struct commit_plan plan,
		 const struct opts *opts, struct cm_errmsg *err) CM_MUST_CHECK;
/* Before the VG lock and any choice of a leg: see lock_relay_mark_rollback(). */
void commit_check_rollback(const char *vg, const struct opts *opts);

/* The same before a command that takes no VG lock, and so also commits to a stopped VG. */
void commit_check_unlocked_rollback(const char *vg, const struct opts *opts);
/* Calls that if this vgchange forces a lock type. */
void commit_check_forced_lock_type(const struct opts *opts);

#endif
