/* SPDX-License-Identifier: GPL-2.0-only */
/* work_vg.h - LVM commands under the VG lock. */
#ifndef CM_CLVMD_WORK_VG_H
#define CM_CLVMD_WORK_VG_H

#include "daemons/clvmd/worker/work.h"

/* Take the lock of w->mir's VG in `ex`, and read w->mir again. Errors of lvmlockd_vg_hold() and
 * work_read_any(); work_vg_unlock() in any case. */
int work_vg_lock(struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same lock, without a mirror. The first command under it has to pass commit_check.h, with
 * w->pvs and @commit_flags. */
int work_vg_hold(const struct work *w, const char *lock_args, unsigned int commit_flags,
		 struct cm_errmsg *err) CM_MUST_CHECK;
/* Makes that check now. */
int work_vg_check(struct cm_errmsg *err) CM_MUST_CHECK;
/* The next command is checked again, because it may use other PVs. */
void work_vg_recheck(void);
void work_vg_unlock(void);

struct work_command {
	const char *words;		/* a tab between two */
	const char *config;		/* or NULL */
	void (*line)(void *ctx, const char *text);	/* for what it prints, or NULL */
	struct lvm_size *trial;		/* not NULL: with --test, and this is filled */
	bool checks_fs;			/* a trial in which lvm reads the LV's file system */
};
/* Is @words an lvreduce or lvresize command? */
bool work_vg_may_reduce(const char *words);
/* A stock command that touches neither devices nor locks. In this process: what a trial has read
 * and linked is there when writers wait for the command itself. -E2BIG, or as lvm_here_run(). */
int work_vg_run(const struct work_command *command, struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Reads the VG with the device options of a command of cmlvm, which it takes out of w->words. It
 * uses metadata_cache.h where those options allow it.
 */
int work_vg_read_as_command(const struct work *w, char **text, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
