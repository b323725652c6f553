/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_stall.h - tells the user why a copy does not progress, while a command waits for it. */
#ifndef CMLVM_STALL_H
#define CMLVM_STALL_H

#include "base/err.h"
#include "lib/daemon/ctl.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Starts zeroed. Times are of cm_clock_ms(). */
struct stall {
	uint64_t done;			/* regions in sync at the last call */
	uint64_t progress_ms;		/* when that last rose */
	uint64_t ask_at_ms;
	struct cm_errmsg said;		/* the cause and the remedy, or "" */
};

/*
 * Call it at each look at the unfinished copy of @lv, with the result of vg_lv_sync(). It prints a
 * new cause at once, and a known one if @repeats.
 */
void stall_watch(struct stall *stall, const struct vg_lv *lv, uint64_t done, bool repeats);

/* Passes cmirrord's status of the log of @lv to @line. False if there is none. */
bool log_status_ask(const struct vg_lv *lv, ctl_line_fn *line, void *ctx);

#endif
