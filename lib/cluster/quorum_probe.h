/* SPDX-License-Identifier: GPL-2.0-only */
/* quorum_probe.h - corosync's membership and quorum, for a process that can run without it. */
#ifndef CM_CLUSTER_QUORUM_PROBE_H
#define CM_CLUSTER_QUORUM_PROBE_H

#include <stdint.h>

/* All zero while corosync does not run. */
struct quorum_state {
	bool is_quorate;
	uint32_t own_id, count;
	uint32_t member[128];
};

/* Zeroed at first. */
struct quorum_probe {
	uint64_t handle;
	uint32_t own_id;
	struct quorum_state state;
};

/* Connects if necessary, and waits up to @wait_ms for one change. Blocks while corosync hangs. */
void quorum_probe_poll(struct quorum_probe *probe, int wait_ms);

#endif
