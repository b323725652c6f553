/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_mark.h - a random number that one node writes to a PV, and that another finds only on the same
 * LUN. It lies in sectors 4 to 7, between LVM's label and its first area, which LVM does not use.
 *
 * LVM may put back the former content when it writes a header, and other marks share the sectors.
 * A mark that is found is thus a proof, while its absence has to be confirmed with another one.
 */
#ifndef CM_DEVICE_PV_MARK_H
#define CM_DEVICE_PV_MARK_H

#include "lib/device/pvdev.h"

#define PV_MARK_CELLS 64U	/* a mark replaces the one with the same remainder */

/*
 * @key is the pv_key() of the label that @path must have. These block as long as the device does.
 * 0; -ESTALE: another PV; -EOPNOTSUPP: it has no spare sector; or another negative errno.
 */
int pv_mark_write(const char *path, uint64_t key, uint64_t mark);
/*
 * The same, also if the mark shares a sector with the label. That can undo a change of the label
 * which LVM makes at that moment, so it is only for rare marks that protect data.
 */
int pv_mark_force(const char *path, uint64_t key, uint64_t mark);
/* Also -ENOMSG: it does not have @mark. */
int pv_mark_find(const char *path, uint64_t key, uint64_t mark);
/* An empty cell gives 0. */
int pv_marks_read(const char *path, uint64_t key, uint64_t marks[PV_MARK_CELLS]);
void pv_marks_parse(const struct pv_head *head, uint64_t marks[PV_MARK_CELLS]);

#endif
