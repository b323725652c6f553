/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/remainder.h"

void remainder_member_lost(struct remainder *remainder)
{
	remainder->is_intact = false;
	remainder->has_loss = true;
}

bool remainder_may_go_on(struct remainder *remainder, uint64_t ring, bool is_quorate,
			 bool was_allowed)
{
	if (remainder->has_loss)
		remainder->loss_ring = ring;
	remainder->has_loss = false;
	remainder->is_intact |= is_quorate || was_allowed;
	/* A quorum device can still take its vote to the other side of that partition. */
	return remainder->is_intact && ring != remainder->loss_ring;
}
