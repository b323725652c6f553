/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_lock_relay.h - the conversation of cmlvm_lock_proxy.h with LVM and lvmlockd. */
#ifndef CMLVM_LOCK_RELAY_H
#define CMLVM_LOCK_RELAY_H

#include <stdbool.h>
#include <sys/types.h>

struct lock_relay {
	pid_t command_pid;
	int command_fd, daemon_fd;
	bool may_commit;
	bool commits_under_shared_lock;
	char *check_arg;	/* for the commit-check worker */
};

/* Returns when either side has closed its connection. */
void lock_relay_run(const struct lock_relay *relay);

#endif
