/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_new_log.h - writes the log of a new mirror, and removes the tag that keeps it inactive.
 *
 * In a healthy VG, this process does both, under the VG lock.
 * Otherwise clvmd writes the log, and lvchange removes the tag.
 */
#ifndef CMLVM_NEW_LOG_H
#define CMLVM_NEW_LOG_H

#include "lib/activate/log_init.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

struct new_log {
	const struct vg_lv *lv;
	const struct opts *opts;
	enum log_start start;
	bool is_core, skips_autoactivation;
	bool are_legs_blank;	/* set by new_log_finish(): no leg has a signature */
};

/* Returns an exit code. */
int new_log_finish(struct new_log *log);

#endif
