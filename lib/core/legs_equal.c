/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_equal.c - a move leaves the current legs alone while they are known to be equal.
 *
 * The out-of-sync bitmap cannot tell the regions of the move from those of a failure, so any
 * failure ends this for the rest of the move (doc/internals/pvmove.md).
 */
#include "lib/core/cml_int.h"

void legs_equal_forget(struct cml *log)
{
	if (!log->legs.run.are_equal)
		return;
	log->legs.run.are_equal = false;
	cml_claims_spoil(log);
}

uint32_t legs_needing_no_copy(const struct cml *log)
{
	if (!log->legs.run.are_equal)
		return 0;
	/* dm-mirror can write an out-of-sync region to one leg only. */
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++)
		if (mem->is_used && mem->client != WIRE_CLIENT_KMOD)
			return 0;
	return legs_states(log)->current & log->legs.set.images;
}
