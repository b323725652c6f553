/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/o2cb_partition.h"

static bool fits(const struct hb_record *const running[HB_NODES], uint32_t side, uint32_t node)
{
	if (running[node]->unreachable & side)
		return false;
	for (; side; side &= side - 1)
		if (running[__builtin_ctz(side)]->unreachable & hb_bit(node))
			return false;
	return true;
}

uint32_t o2cb_partition_survivors(const struct hb_record *const running[HB_NODES])
{
	uint32_t best = 0, best_score = 0, quorate = 0;

	for (uint32_t n = 0; n < HB_NODES; n++)
		if (running[n] && running[n]->has_quorum)
			quorate |= hb_bit(n);
	for (uint32_t first = 0; first < HB_NODES; first++) {
		uint32_t side = hb_bit(first), score;

		if (!running[first] || best & side)
			continue;
		for (uint32_t n = 0; n < HB_NODES; n++)
			if (running[n] && fits(running, side, n))
				side |= hb_bit(n);
		score = (uint32_t)__builtin_popcount(side) + (side & quorate ? HB_NODES : 0);
		if (score > best_score) {
			best = side;
			best_score = score;
		}
	}
	return best;
}
