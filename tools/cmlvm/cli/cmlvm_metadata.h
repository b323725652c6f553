/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_metadata.h - a command's way to a VG's metadata: the model, and the transaction.
 *
 * Functions that return int return STOCK_OK, or an exit code after a message.
 */
#ifndef CMLVM_METADATA_H
#define CMLVM_METADATA_H

#include "lib/lvm/commit_plan.h"
#include "lib/metadata/vg_model.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"

/* metadata_cache_get(), unless the command selects devices or settings. */
char *metadata_cached(const char *vg, const char *lv, const struct opts *opts);

/*
 * The VG as it is now, read without locks; or NULL after a message. It is parsed again only if it
 * has changed, which ends the life of the previous model.
 */
const struct vg_model *metadata_model(const char *vg, const struct opts *opts);
/* The same, but LVM's messages are only kept. */
const struct vg_model *metadata_model_quietly(const char *vg, const struct opts *opts);
/* The same, but the caller frees it, and the life of no other model ends. */
struct vg_model *metadata_model_new(const char *vg, const struct opts *opts);
/* Does it have a missing PV or a stale leg? Also true if it is unreadable. */
bool vg_is_degraded(const char *vg, const struct opts *opts);

/* Takes the VG lock and passes the checks that precede a commit. metadata_end() in any case. */
int metadata_begin(const char *vg, const struct opts *opts, enum extent_use use);
/* As stock_run(), through transaction_exec(). With --test, it needs no metadata_begin(). */
int metadata_run(const char *vg, const struct args *words, const struct opts *opts);
/* Commits an edited text, and renews the backup. */
int metadata_commit(const char *vg, const char *text, const struct opts *opts);
void metadata_end(void);

/*
 * A whole transaction for one edit, which affects no active LV and allocates nothing. That returns
 * 0, or sets @err.
 */
typedef int metadata_edit_fn(const void *ctx, const char *text, char **edited,
			     struct cm_errmsg *err);
int metadata_edit(const char *vg, const struct opts *opts, metadata_edit_fn *edit, const void *ctx);

/* After a commit of an edited text, which LVM does not back up. A failure is a warning. */
void metadata_back_up(const char *vg, const struct opts *opts);

#endif
