/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_source.h - chooses the leg from which a mirror is copied (lib/mirror/leg_source.h).
 *
 * The functions return STOCK_OK, or an exit code after a message.
 */
#ifndef CMLVM_SOURCE_H
#define CMLVM_SOURCE_H

#include "tools/cmlvm/ops/cmlvm_states.h"

/* Makes the leg on @pv the first one, whether or not the mirror is active. */
int source_name(const struct vg_lv *lv, const struct opts *opts, const char *pv);

/*
 * Puts the legs @leaving, a mask of @mir->leg, behind the current legs of a mirror that is active
 * here. It is a change of its own, because the next one sets regions out of sync before its commit.
 */
int source_avoid(const struct vg_lv *lv, const struct opts *opts, const struct mir *mir,
		 uint32_t leaving);

/* Before an inactive mirror gets a new log: ensures that its first leg is current. */
int source_prepare_reset(const struct vg_lv *lv, const struct opts *opts);

/* Before a leg is added or moved, which copies one over all: fails if they are known to differ. */
int source_check_undisputed(const struct vg_lv *lv, const struct opts *opts, uint32_t leg_count);

#endif
