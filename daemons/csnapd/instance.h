/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * instance.h - what the parts that serve one store have in common.
 *
 * Their event handlers only feed the state machine and set is_due. After each round of the event
 * loop, service_run() performs the effects and calls each part's *_run(), which returns the time at
 * which it must run again, or LOOP_NEVER.
 */
#ifndef CM_CSNAPD_INSTANCE_H
#define CM_CSNAPD_INSTANCE_H

#include "daemons/csnapd/link.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/daemon/lg.h"
#include "lib/kernel/ksnap.h"
#include "lib/snapshot/snap.h"

struct instance {
	struct csnapd_store store;
	char name[2 * CSNAPD_NAME_BYTES];	/* VG/LV */
	struct loop *loop;
	struct clu *clu;
	struct clu_group *group;
	struct snap *snap;
	struct ksnap *ksnap;
	int store_fd;
	int suspended_fd;	/* the store's dm/suspended in sysfs; -1 = none */
	bool is_due;
};

#define instance_log(instance, level, ...) lg_line(level, (instance)->name, __VA_ARGS__)

#endif
