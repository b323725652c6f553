/* SPDX-License-Identifier: GPL-2.0-only */
/* resources.h - acquires the devices and the memory with which a store is served. */
#ifndef CM_CSNAPD_RESOURCES_H
#define CM_CSNAPD_RESOURCES_H

#include "daemons/csnapd/attach_record.h"
#include "daemons/csnapd/service.h"

struct resources_job {
	struct attach_record record;	/* gets the sequence numbers, unless it has them */
	bool is_probe;			/* only test for -EBUSY, and keep nothing */
	bool has_fencing;
	uint32_t nodeid;
	int lock_fd;
	/*
	 * 0, or with @err: -EBUSY (another agent has the store, or a dead one is still writing),
	 * -ESTALE (the recorded devices are gone), or another negative errno.
	 */
	int result;
	struct cm_errmsg err;
	struct service *service;	/* not started yet; NULL after a failure or a probe */
};

/* May block. A helper_run_fn for a struct resources_job. */
void resources_acquire(void *arg);
void resources_release(struct service *service);
/* Follows the size of the store's device. Returns 0, or a negative errno with @err. */
int resources_resize(struct instance *instance, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
