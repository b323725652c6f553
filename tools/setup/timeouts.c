/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/timeouts.h"

#include <sys/param.h>

#include "lib/device/queueing.h"
#include "lib/format/heartbeat.h"

#define FAILOVER_DEFAULT_S	20U
#define TOKEN_DEFAULT_S		10U
#define QUORUM_SYNC_MS		15000U	/* corosync-qnetd gives up a silent node after 12 s */
#define COMMAND_MAX_S		600U	/* as for the failover, so that all limits are in range */
#define THRESHOLD_DEFAULT	31U
#define RESET_MS		21000U	/* the part of the dead time that follows the lease */

struct timeouts timeouts_derive(const struct plan *plan, unsigned int command_s)
{
	struct timeouts t = {
		.token_ms = 1000 * (plan->token_s ?: TOKEN_DEFAULT_S),
		.quorum_sync_ms = plan->quorum_device.name ? QUORUM_SYNC_MS : 0,
		.no_path_s = plan->failover_s ?: FAILOVER_DEFAULT_S,
	};
	/* The token timeout, corosync's consensus of 1.2 times that, and the deciding vote. */
	unsigned int partition_ms = t.token_ms * 22 / 10 + t.quorum_sync_ms;
	unsigned int dead_ms;

	/* An array counts as hung only after a lost path or command could have been made good. */
	t.deadline_s = MAX(t.no_path_s, MIN(command_s, COMMAND_MAX_S)) + DEADLINE_MARGIN_S;
	/* A node is given up only after both of its legs could have been. */
	t.fence_after_s = 2 * t.deadline_s;
	/* corosync resolves a partition in a third of it, and the lease outlasts a failover. */
	dead_ms = MAX(3 * partition_ms, 1000 * t.deadline_s + RESET_MS);
	t.heartbeat_threshold = MAX(THRESHOLD_DEFAULT, dead_ms / HB_BEAT_MS + 1);
	return t;
}
