/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_log_copies.h - whether a mirror gets a mirrored log. */
#ifndef CMLVM_LOG_COPIES_H
#define CMLVM_LOG_COPIES_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

enum log_copies {
	LOG_COPIES_NONE,
	LOG_COPIES_WANTED, /* by default: where there is room */
	LOG_COPIES_NEEDED, /* --mirrorlog mirrored */
};

/* What the options ask for. */
enum log_copies log_copies_asked(const struct opts *opts);

/*
 * Withdraws *@copies without clvmd, or if LVM's settings rule them out. Returns STOCK_OK, or
 * STOCK_FAILED after a message if they were needed.
 */
int log_copies_check(enum log_copies *copies, const struct opts *opts);

/* Call after placing log copies: warns if LVM's settings ask for logs apart from the legs. */
void log_copies_warn_not_separate(const struct vg_lv *lv);

/* Reports why there are no copies. Returns STOCK_FAILED if they were needed. */
int log_copies_obstacle(enum log_copies copies, const struct opts *opts, const char *reason);

#endif
