/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_progress.h - wait until a mirror is copied, and say how far it is, as lvconvert does.
 */
#ifndef CMLVM_PROGRESS_H
#define CMLVM_PROGRESS_H

#include <stddef.h>
#include <stdint.h>

#include "tools/cmlvm/cli/cmlvm_vg.h"

/*
 * Print a line every @interval_s seconds until everything is in sync. interrupts_defer() came
 * before: ^C ends the waiting, not the copying. Returns STOCK_OK; also when the mirror is not
 * active on this node, which then knows nothing of it, after a line that says so. STOCK_FAILED
 * after ^C: it is not in sync.
 */
int progress_wait(const struct vg_lv *lv, unsigned int interval_s);

/*
 * "Converted: 12.34%", and ", 5 min left" once that can be said: @done of @all regions are in sync,
 * @done_before were @elapsed_ms ago.
 */
void progress_text(uint64_t done, uint64_t all, uint64_t done_before, uint64_t elapsed_ms,
		   char *text, size_t size);

/* By --interval or activation/polling_interval. */
unsigned int progress_interval_s(const struct opts *opts);

#endif
