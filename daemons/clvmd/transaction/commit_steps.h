/* SPDX-License-Identifier: GPL-2.0-only */
/* commit_steps.h - the steps of a commit that all kinds of LV share. The VG lock is held. */
#ifndef CM_CLVMD_COMMIT_STEPS_H
#define CM_CLVMD_COMMIT_STEPS_H

#include "daemons/clvmd/worker/work.h"

/* Removes leftover temporary LVs, creates those of w->change.make, and rereads w->mir. */
int commit_allocate(struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;
void commit_deallocate(struct work *w);

/* Archives @text, and makes w->words the command that restores @edited. */
int commit_edit_set(struct work *w, const char *text, const char *edited,
		    struct cm_errmsg *err) CM_MUST_CHECK;

/* Runs w->words with --test, and checks what it allocates against every node's devices. */
int commit_test(struct work *w, struct lvm_size *size, struct cm_errmsg *err) CM_MUST_CHECK;
/* Runs w->words. The metadata may have changed even if it fails. */
int commit_run(const struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;
/* Reads w->mir, of @seqno or later. It retries until it succeeds. */
void commit_reread(struct work *w, uint64_t seqno);
/* Logs @err if it is new, and waits a second. */
void commit_retry_wait(const struct work *w, const struct cm_errmsg *err);

#endif
