/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_vgremove.h - stock vgremove makes each LV lock exclusive before it finds that the LV is
 * open, and leaves it so. No other node could then activate the mirror, so the lock is restored.
 */
#ifndef CMLVM_VGREMOVE_H
#define CMLVM_VGREMOVE_H

/* Returns the exit status of stock vgremove. If nothing is left to do after it, executes it. */
int cmd_vgremove(int argc, char **argv);

#endif
