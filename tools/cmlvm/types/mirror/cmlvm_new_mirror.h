/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_new_mirror.h - creates an inactive mirror with two commits, under one hold of the VG lock.
 *
 * LVM allocates it. One edit then applies the failure domains, the region size and the log, and
 * removes the tags that bar its activation and make clvmd remove it after a crash.
 */
#ifndef CM_CMLVM_NEW_MIRROR_H
#define CM_CMLVM_NEW_MIRROR_H

#include "lib/activate/log_init.h"
#include "tools/cmlvm/types/mirror/cmlvm_log_copies.h"

struct new_mirror {
	struct vg_lv *lv;	/* gets its name and UUIDs */
	const struct opts *opts;
	enum log_copies copies;
	enum log_start start;
	bool is_core_log, skips_autoactivation;
	bool is_part;		/* It keeps those tags, and the caller holds the VG lock. */
	bool may_wipe;		/* old signatures, without a question */
	bool is_blank;		/* result: no leg has one */
	bool is_anywhere;	/* result: LVM has found room only with that policy */
};

/* The number of legs that lvcreate's @opts ask for; 2 if LVM will refuse it. */
uint32_t new_mirror_leg_count(const struct opts *opts);

/* Returns an exit code. A failure or --test leaves nothing. */
int new_mirror_create(struct new_mirror *new);
/* Removes a part again, under the same lock. */
int new_mirror_remove(const struct new_mirror *new);

#endif
