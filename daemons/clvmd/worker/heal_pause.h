/* SPDX-License-Identifier: GPL-2.0-only */
/* heal_pause.h - keeps the healing of inactive mirrors out of the way of commands. These block. */
#ifndef CM_CLVMD_HEAL_PAUSE_H
#define CM_CLVMD_HEAL_PAUSE_H

#include "daemons/clvmd/worker/work.h"

#define HEAL_PAUSE_COMMAND_S	60U
#define HEAL_PAUSE_SHUTDOWN_S	600U

/* No healing begins on this node for @seconds. Waits for an activation that has begun. */
void heal_pause(unsigned int seconds);
/* False during a pause. Otherwise heal_pause() waits until this process has ended. */
bool heal_may_begin(void);
/* Ends that wait early, for a process that lives on. */
void heal_begun(void);

/*
 * The request "heal-yield VG [DM_UUID]": a pause, and the end of the VG's temporary activations.
 * One with a move ends only if DM_UUID names it.
 */
extern const struct work_ops work_heal_yield_ops;

#endif
