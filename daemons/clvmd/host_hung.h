/* SPDX-License-Identifier: GPL-2.0-only */
/* host_hung.h - the alarms for I/O that hangs on this node, in a disk or in the LV itself. */
#ifndef CM_CLVMD_HOST_HUNG_H
#define CM_CLVMD_HOST_HUNG_H

#include <stddef.h>

#include "daemons/clvmd/io_stall.h"

#define HUNG_DEVICES_MAX 4096U

struct host;

/* A device-mapper device that had I/O in flight, or was suspended, at the last tick. */
struct busy_device {
	char name[16];		/* "dm-3" */
	struct io_stall reads, writes, suspension;
	bool is_seen, is_hung, stays_suspended;
};

/* Zero at first. */
struct hung_watch {
	bool is_clear;		/* it is known that no alarm is raised */
	uint32_t ticks;
	size_t count;
	struct busy_device device[HUNG_DEVICES_MAX];
};

void hung_tick(struct host *h, uint64_t now_ms);

#endif
