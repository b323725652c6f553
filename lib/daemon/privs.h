/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * privs.h - a daemon of root keeps the privileges that it uses, and no others.
 */
#ifndef CM_DAEMON_PRIVS_H
#define CM_DAEMON_PRIVS_H

#include <stdbool.h>

#include "base/assert.h"
#include "base/err.h"

/*
 * Keep the capabilities @caps (CAP_... of linux/capability.h, ended by -1), as far as this process
 * has them; give up all others for good, also for what it executes. It stays root by its user id,
 * for files and sockets that are root's. Block devices need not be: see lib/store/bdev.h.
 *
 * Holds for the calling thread and for what it starts: call it first, before any thread or fork.
 * Returns 0, or -EPERM with @err.
 */
int privs_keep(const int *caps, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
