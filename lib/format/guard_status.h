/* SPDX-License-Identifier: GPL-2.0-only */
/* guard_status.h - what the module says of a device below guards (dm-log-cmirror(4)). */
#ifndef CM_FORMAT_GUARD_STATUS_H
#define CM_FORMAT_GUARD_STATUS_H

#include <stdint.h>
#include <sys/types.h>

struct guard_status {
	dev_t dev;		/* 0 = it has no guard, and nothing else is set */
	uint64_t age_s;		/* of its oldest request */
	uint64_t prompt_s;	/* since one was last overdue */
	uint64_t abandoned;	/* requests that may still be carried out */
	bool is_draining;	/* a dropped leg has requests in flight */
	bool wants_hold;
};

#endif
