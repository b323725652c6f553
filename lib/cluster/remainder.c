/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/remainder.h"

void remainder_member_accounted(struct remainder *remainder, uint32_t nodeid)
{
	for (uint32_t i = 0; i < remainder->lost_count; i++)
		if (remainder->lost[i] == nodeid)
			remainder->lost[i] = remainder->lost[--remainder->lost_count];
}

void remainder_member_lost(struct remainder *remainder, uint32_t nodeid)
{
	remainder->is_intact = false;
	remainder_member_accounted(remainder, nodeid);
	if (remainder->lost_count < CM_ARRAY_COUNT(remainder->lost))
		remainder->lost[remainder->lost_count++] = nodeid;
}

bool remainder_may_go_on(struct remainder *remainder, bool is_quorate, bool was_allowed)
{
	remainder->is_intact |= (is_quorate || was_allowed) && !remainder->lost_count;
	return remainder->is_intact;
}
