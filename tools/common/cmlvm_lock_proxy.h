/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_lock_proxy.h - subjects the commits of plain LVM to clvmd's commit check.
 *
 * A child process relays the command's connection to lvmlockd. When the command is granted a VG
 * lock for writing, the child runs the check, and reports a lock failure if that refuses. The check
 * thus runs under the lock, and for exactly the VGs that LVM selects. The child also watches
 * the command for cmlvm_lock_holder.h.
 */
#ifndef CMLVM_LOCK_PROXY_H
#define CMLVM_LOCK_PROXY_H

#include "tools/common/cmlvm_lock_relay.h"

/*
 * Call this before the process runs or becomes one LVM command. It fills in the process and the
 * descriptors of @relay. Returns false, with a message, if the command must not run.
 */
bool lock_proxy_start(struct lock_relay relay);
/* After the command. Does nothing without a proxy. */
void lock_proxy_stop(void);

#endif
