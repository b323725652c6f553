/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * transaction.h - how cmlvm and clvmd change a VG's metadata (doc/internals/changing.md).
 *
 * The caller takes the VG lock, reads the text, and passes the commit check. It then has LVM run a
 * command, or validate and commit an edited text. One at a time in a process; blocks.
 */
#ifndef CM_TRANSACTION_H
#define CM_TRANSACTION_H

#include "lib/lvm/lvm_here.h"
#include "lib/metadata/vgtext.h"

#define TRANSACTION_WORDS_MAX 60U	/* of a command; liblvm2cmd drops the rest */

/* Errors as lvmlockd_vg_hold(). */
int transaction_begin(const char *vg, const char *lock_args, unsigned int wait_s,
		      struct cm_errmsg *err) CM_MUST_CHECK;
bool transaction_is_open(void);
/* Harmless if none is. */
void transaction_end(void);

/* Before each command. Both are borrowed. With NULL for @pvs, LVM runs on the real VG. */
void transaction_select(const char *vg, const struct vgtext_pvs *pvs);

/*
 * Runs a command that takes no locks and waits for no other service, on the shadow VG if a missing
 * PV requires that. With --test it needs no transaction. Options are as for shadow_vg_exec().
 */
lvm_exec_fn transaction_exec;

/* The command that commits @text, with tabs between its words, until the next call. Or NULL. */
const char *transaction_stage(const char *vg, const char *text, struct cm_errmsg *err);

/* Tells lvmdbusd of any commits, in LVM's place. Call it when nothing is suspended or locked. */
void transaction_notify(void);

#endif
