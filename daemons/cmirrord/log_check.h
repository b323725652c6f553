/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * log_check.h - the part of a preflight that reads the log devices. Any thread; blocks.
 *
 * With several copies, any of them may be missing, stale or damaged, so only the newest one is
 * judged. Whether the mirror may start on it is the core's decision, which a pin asks for.
 */
#ifndef CM_CMIRRORD_LOG_CHECK_H
#define CM_CMIRRORD_LOG_CHECK_H

#include "lib/daemon/legs_ctl.h"

struct log_check {
	char uuid[KABI_UUID_BYTES];
	struct kabi_ctr ctr;
	bool is_local;			/* no cluster software */
	uint8_t machine_id[16];
	/* The caller sets is_running, and in `unreadable` the copies to skip (never all). */
	bool is_running;	/* on some node */
	uint32_t unreadable;	/* the legs whose log copy could not be read */
	struct disk_slot slot[DISK_SLOTS_MAX];	/* as found, unless the log is clean */
	struct cm_errmsg err;
};

/* Returns 0, or an error with check->err. */
int log_check_run(struct log_check *check) CM_MUST_CHECK;

#endif
