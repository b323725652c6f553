/* SPDX-License-Identifier: GPL-2.0-only */
/* host_services.h - permanent workers that clvmd only restarts and logs for. */
#ifndef CM_CLVMD_HOST_SERVICES_H
#define CM_CLVMD_HOST_SERVICES_H

#include "daemons/clvmd/child.h"
#include "lib/daemon/paths.h"

/* Exists while clvmd has turned off the queueing of a multipath map. */
#define NO_PATH_DIR CM_RUN_DIR "/no-path"

struct work_ops;
extern const struct work_ops work_autoextend_ops, work_no_path_ops;

/* Zero at first, except for the timeout. */
struct services {
	uint32_t no_path_timeout_s;
	uint64_t check_at_ms;
	struct child autoextend, marks, metadata, moves, origins, no_path;
};

void services_tick(struct services *services, struct loop *loop, uint64_t now_ms);

#endif
