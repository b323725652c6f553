/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_lvconvert.h - lvconvert: legs and log of a mirror that is active in shared mode are changed
 * through clvmd, while all nodes go on writing it. All else is stock lvm's.
 */
#ifndef CMLVM_LVCONVERT_H
#define CMLVM_LVCONVERT_H

/*
 * The command; argv[0] is "lvconvert". Returns the exit status, or does not return (stock lvm took
 * over).
 *
 * As in a new mirror (lvcreate), `-m N` without --type of a linear LV that is active in shared mode
 * means type mirror: nothing else can be active so.
 */
int cmd_lvconvert(int argc, char **argv);

#endif
