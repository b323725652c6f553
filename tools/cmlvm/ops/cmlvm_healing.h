/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_healing.h - a command finds an inactive mirror inactive, even while clvmd heals it. */
#ifndef CMLVM_HEALING_H
#define CMLVM_HEALING_H

/*
 * If the command may concern such a mirror, ends the temporary activations of its VG on all nodes
 * and pauses the healing. If that fails, the command meets an ordinary local activation.
 */
void healing_yield(int argc, char **argv);

#endif
