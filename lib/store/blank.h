/* SPDX-License-Identifier: GPL-2.0-only */
/* blank.h - whether a device is unused. Unlike a search for signatures, this finds any format. */
#ifndef CM_STORE_BLANK_H
#define CM_STORE_BLANK_H

#include <stdint.h>

#include "base/assert.h"

#define BLANK_END_BYTES (UINT64_C(64) << 20)

/*
 * Reads BLANK_END_BYTES at both ends of the range from @start_bytes to @end_bytes, which are
 * multiples of the sector size. Returns 0 if they are all zero, -EEXIST, or the error of a read.
 */
int blank_check(int fd, uint64_t start_bytes, uint64_t end_bytes) CM_MUST_CHECK;

#endif
