/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pacemaker.h - what Pacemaker is configured to run (doc/internals/pacemaker.md).
 *
 * The source is this node's saved CIB, so no call waits for Pacemaker. Without it, or without the
 * right to read it, there are no resources.
 */
#ifndef CM_DAEMON_PACEMAKER_H
#define CM_DAEMON_PACEMAKER_H

#include "lib/daemon/cib.h"

#ifndef CM_HELPER_DIR
#define CM_HELPER_DIR		"/usr/local/libexec/cmirror"
#endif
#define PACEMAKER_HELPER	CM_HELPER_DIR "/pacemaker"
#define PACEMAKER_CIB		"/var/lib/pacemaker/cib/cib.xml"
#define PACEMAKER_LVM_AGENT	"/usr/lib/ocf/resource.d/heartbeat/LVM-activate"

#define STANDBY_TEXT	"Pacemaker has not started lvmlockd"
#define STANDBY_ADVICE	"end its standby, or start the cluster there; pcs status must list lvmlockd"

/* Is dlm_controld or lvmlockd a resource? Our daemons then run only while lvmlockd does. */
bool pacemaker_owns_locks(void);
/* Are they stopped on this node for that reason? */
bool pacemaker_is_standby(void);

/* Does its fencer run on this node? */
bool pacemaker_fencer_runs(void);

void pacemaker_volume_each(cib_volume_fn *fn, void *ctx);

#endif
