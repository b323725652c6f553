/* SPDX-License-Identifier: GPL-2.0-only */
/* watchdog.h - a Linux watchdog device, and resetting this node. */
#ifndef CM_DLMD_WATCHDOG_H
#define CM_DLMD_WATCHDOG_H

#include <stdint.h>

#include "base/err.h"

struct watchdog {
	const char *path;	/* NULL: the administrator has chosen to run without one */
	int fd;			/* -1 unless armed */
	char identity[33];
};

/* Does the device exist? Does not open it. Both return 0 or a negative errno. */
int watchdog_check(const struct watchdog *dog, struct cm_errmsg *err) CM_MUST_CHECK;
int watchdog_arm(struct watchdog *dog, uint32_t timeout_ms, struct cm_errmsg *err) CM_MUST_CHECK;
void watchdog_feed(const struct watchdog *dog);
void watchdog_disarm(struct watchdog *dog);

/* Without writing cached data, which other nodes may already have superseded. */
void watchdog_reset_now(void);

#endif
