/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_lock_relay.h - the conversation of cmlvm_lock_proxy.h with LVM and lvmlockd. */
#ifndef CMLVM_LOCK_RELAY_H
#define CMLVM_LOCK_RELAY_H

#include <sys/types.h>

#include "lib/lvm/commit_plan.h"

struct lock_relay {
	pid_t command_pid;
	int command_fd, daemon_fd;
	struct commit_plan plan;
	bool is_unchecked;	/* it is only watched, and every request is passed on */
	bool may_ask;		/* see cmlvm_lock_holder.h */
	bool marks_rollback;
	bool is_plain;		/* lvm.plain, which may use a forked VG */
	bool commits_under_shared_lock;
	bool has_failed_lookup;	/* so it may use only these shared VGs: */
	char **known_vgs;	/* ends with NULL, or is NULL */
	char *check_arg;	/* "words=" and the options that select devices */
};

/* Returns when either side has closed its connection. */
void lock_relay_run(const struct lock_relay *relay);
/* Without the VG lock: gives the LVs on restored PVs their marks. Does that once for each VG. */
void lock_relay_mark_rollback(const char *vg, const char *check_arg);

#endif
