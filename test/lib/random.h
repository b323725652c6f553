/* SPDX-License-Identifier: GPL-2.0-only */
/* random.h - repeatable random numbers. Any value of *@state starts a sequence. */
#ifndef CM_TEST_LIB_RANDOM_H
#define CM_TEST_LIB_RANDOM_H

#include "base/hash.h"

/* Both limits are included. */
static inline int random_between(uint64_t *state, int least, int most)
{
	++*state;
	return least + (int)((cm_hash64(1, state, sizeof(*state)) >> 16) %
			     (uint64_t)(most - least + 1));
}

#endif
