/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_lock_relay.h - the conversation of cmlvm_lock_proxy.h with LVM and lvmlockd. */
#ifndef CMLVM_LOCK_RELAY_H
#define CMLVM_LOCK_RELAY_H

#include <stdbool.h>
#include <sys/types.h>

#include "base/err.h"

struct lock_relay {
	const char *command;	/* its name; needed with reuses_extents */
	pid_t command_pid;
	int command_fd, daemon_fd;
	bool may_commit;
	bool reuses_extents;
	bool marks_rollback;
	bool is_plain;		/* lvm.plain, which may use a forked VG */
	bool commits_under_shared_lock;
	bool has_failed_lookup;	/* so it may use only these shared VGs: */
	char **known_vgs;	/* ends with NULL, or is NULL */
	char *check_arg;	/* for the commit-check worker */
};

/* Returns when either side has closed its connection. */
void lock_relay_run(const struct lock_relay *relay);
/* Under the VG lock. -EBUSY while a node writes to free extents; see clvmd's freed_stores.h. */
int lock_relay_check_extents(const struct lock_relay *relay, const char *vg, struct cm_errmsg *err);
/* Makes the last commit durable, or prints a warning. */
void lock_relay_flush(const char *vg, const char *check_arg);
/* Without the VG lock: gives the LVs on restored PVs their marks. Does that once for each VG. */
void lock_relay_mark_rollback(const char *vg, const char *check_arg);

#endif
