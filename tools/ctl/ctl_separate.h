/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_separate.h - online moves that give each leg an array of its own, and a log copy. */
#ifndef CM_CTL_SEPARATE_H
#define CM_CTL_SEPARATE_H

#include "tools/ctl/ctl_inventory.h"

/*
 * Runs one pvmove for a mirror with two legs on one array. Read the VG again, and repeat it while
 * they share one. Returns false after a message.
 */
bool legs_separate_step(const struct inventory *inventory, const struct mir *mir);

/*
 * A log copy has to share a PV with its leg. If those are full, this moves the end of one leg to
 * another PV of its array. Returns whether it has.
 */
bool log_room_step(const struct inventory *inventory, const struct mir *mir);

/* For a linear or striped LV: how many arrays can hold all of it and a log copy? */
uint32_t arrays_with_room(const struct inventory *inventory, const struct mir *mir);
/* Moves one more PV's part of such an LV to its main array. False if it has not moved any. */
bool lv_gather_step(const struct inventory *inventory, const struct mir *mir);

#endif
