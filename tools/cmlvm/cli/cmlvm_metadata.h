/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_metadata.h - a VG's metadata text, read and restored by LVM with the command's settings.
 *
 * The functions return STOCK_OK, or an exit code after a message.
 */
#ifndef CMLVM_METADATA_H
#define CMLVM_METADATA_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* clvmd has a function of this name too, and the fuzzers link both. */
#define metadata_read cmlvm_metadata_read

/* Takes no locks. free() the text. */
int metadata_read(const char *vg, const struct opts *opts, char **text);
/* Returns a text to free(), or NULL without a message. */
char *metadata_file_read(const char *path);

/* The user's vgcfgrestore, with @text in place of the backup. */
int metadata_restore_as_typed(const char *vg, const struct opts *opts, const char *text);

/* Sets *@edited to a text from malloc(), or leaves it NULL to change nothing. */
typedef int metadata_edit_fn(void *ctx, const char *text, char **edited);

/* Reads, edits and commits under the VG lock. The edit must affect no active LV. */
int metadata_edit(const char *vg, const struct opts *opts, metadata_edit_fn *edit, void *ctx);

/*
 * The same without LVM, for an edit that allocates nothing and needs no validation. It gets the
 * text from the PVs, and raises its seqno. Unless the VG is healthy, it is not called. The backup
 * is renewed in the name of @command.
 */
int metadata_patch(const char *vg, const char *command, const struct opts *opts,
		   metadata_edit_fn *edit, void *ctx);

/* stock_run() of an lvcreate. An edit that directly follows its commit repeats no check. */
int metadata_run_lvcreate(const char *vg, const struct args *words, const struct opts *opts,
			  void (*row)(void *ctx, const char *line), void *ctx);

/*
 * As stock_run(), but it also works while PVs are missing (shadow_vg.h). The command must have
 * --test, or need neither the device nor the lock of an LV in a shared VG.
 */
int metadata_run(const struct args *words, const struct opts *opts,
		 void (*row)(void *ctx, const char *line), void *ctx);
/* Its parts: the VG whose missing PVs have made the last run fail, or NULL; and the second run. */
const char *metadata_refused_vg(void);
int metadata_run_partial(const char *vg, const struct args *words, const struct opts *opts,
			 void (*row)(void *ctx, const char *line), void *ctx);

#endif
