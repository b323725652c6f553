/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_separate.h - moves the legs of a mirror to separate arrays, while it is in use. */
#ifndef CM_CTL_SEPARATE_H
#define CM_CTL_SEPARATE_H

#include "tools/ctl/ctl_inventory.h"

/*
 * Runs one pvmove for a mirror with two legs on one array. Read the VG again, and repeat it while
 * they share one. Returns false after a message.
 */
bool legs_separate_step(const struct inventory *inventory, const struct mir *mir);

#endif
