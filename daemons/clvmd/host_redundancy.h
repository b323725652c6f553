/* SPDX-License-Identifier: GPL-2.0-only */
/* host_redundancy.h - when to scan the VGs for LVs that have lost legs (work_redundancy.h). */
#ifndef CM_CLVMD_HOST_REDUNDANCY_H
#define CM_CLVMD_HOST_REDUNDANCY_H

#include <stdint.h>

#include "daemons/clvmd/child.h"
#include "daemons/clvmd/cvw.h"

struct host;

/* Zero at first. */
struct redundancy_scan {
	struct child child;
	uint64_t due_ms;
	uint64_t view_nr, lockspace_links;	/* at the last tick */
	bool is_done, has_failed, has_alarms;	/* the last scan */
};

void redundancy_message(struct host *h, const struct cvw_msg *msg);
void redundancy_tick(struct host *h, uint64_t now_ms);

#endif
