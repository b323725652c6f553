/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_log_copies.h - whether a mirror gets a mirrored log, and how lvcreate gives it one. */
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

/* Do all nodes support log format 2? */
bool log_copies_are_supported(void);

/*
 * Withdraws *@copies if the cluster or LVM's settings rule them out. Returns STOCK_OK, or
 * STOCK_FAILED after a message if they were needed.
 */
int log_copies_check(enum log_copies *copies, const struct opts *opts);

/* Call after placing log copies: warns if LVM's settings ask for logs apart from the legs. */
void log_copies_warn_not_separate(const struct vg_lv *lv);

/* Is LVM's own log needless, since it would affect neither the legs' size nor their place? */
bool log_copies_suffice(enum log_copies copies, const struct opts *opts);

#define LOG_COPIES_RETRY (-1)

/*
 * Mirrors the log of a new mirror. Returns an exit code; or LOG_COPIES_RETRY, without a message, if
 * the copies are only wanted and do not fit, and the mirror has no single log to keep.
 */
int log_copies_create(const struct vg_lv *lv, enum log_copies copies, const struct opts *opts);

/*
 * Runs the lvcreate @words of an inactive mirror, as stock_run(). While PVs are missing, the mirror
 * gets its log only from log_copies_create(), so *@copies becomes LOG_COPIES_NEEDED.
 */
int log_copies_lvcreate(const char *vg, struct args *words, enum log_copies *copies,
			const struct opts *opts, void (*row)(void *ctx, const char *line),
			void *ctx);

#endif
