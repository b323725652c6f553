/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_pool.h - runs ownership.h for each thin pool that has a record on this node.
 *
 * It passes the events of the cluster and of the devices to that state machine, and has workers
 * carry out its steps (work_pool.h). A pool has an entry here for as long as this node may have its
 * lock or its device.
 */
#ifndef CM_CLVMD_HOST_POOL_H
#define CM_CLVMD_HOST_POOL_H

#include "base/pool.h"
#include "daemons/clvmd/common/cvw.h"
#include "daemons/clvmd/common/device_events.h"
#include "lib/daemon/ctl.h"

struct host;

struct thin_pools {
	struct pool entries, waiters;
	struct device_events events;
	struct loop_timer timer;
	uint64_t timer_ms;	/* for which that is set */
};

/* At the daemon's start, once it has joined the cluster. */
void pools_start(struct host *h);
void pools_tick(struct host *h);
/* The control verb "pool dm_uuid=...". It answers when the pool follows its record and its pin. */
void pools_control(struct host *h, struct ctl_conn *conn, const struct ctl_req *req);
/* A mirror of that pool has new tables here. */
void pools_mirror_changed(struct host *h, const char *dm_uuid);

/* These two return whether the lock or the message was about a pool. */
bool pools_owned(struct host *h, const char *name, int result);
bool pools_receive(struct host *h, uint32_t from, const struct cvw_msg *msg);

/* Is a step due or running? Writes may then wait for this daemon. */
bool pools_are_moving(const struct host *h);
/* May this node have a pool's lock, which must then outlast the daemon? */
bool pools_are_held(const struct host *h);

#endif
