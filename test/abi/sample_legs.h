/* SPDX-License-Identifier: GPL-2.0-only */
/* The leg states in the reference images of the record and the tables. */
#ifndef CM_TEST_ABI_SAMPLE_LEGS_H
#define CM_TEST_ABI_SAMPLE_LEGS_H

#include "lib/format/legs.h"

static const struct leg_states sample_legs = {
	.gen = 0x1112131415161718u, .live = 0x07, .current = 0x01, .joining = 0x04,
	.committed = 0x0b, .returned = 0x3c, .untracked = 0x38, .offline = 0x30, .diverged = 0x20,
	.min_gen[1] = 0x21, .left_gen[1] = 0x31, .since_s[1] = 0x41,
};

#endif
