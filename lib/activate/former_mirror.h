/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * former_mirror.h - remember that clvmd activated an LV that has since become linear.
 *
 * The administrator never activated it on the other nodes, so a deactivation still has to reach
 * them. The note is a file in /run. It applies only to the device that existed when it was made:
 * an LV that plain LVM has activated again is left to plain LVM.
 */
#ifndef CM_MIRROR_FORMER_MIRROR_H
#define CM_MIRROR_FORMER_MIRROR_H

#define FORMER_MIRROR_DIR CM_RUN_DIR "/former-mirrors" /* for @dir; needs lib/daemon/paths.h */

/* If the note cannot be written, the LV has to be deactivated on each node. */
void former_mirror_note(const char *dir, const char *dm_uuid);
void former_mirror_forget(const char *dir, const char *dm_uuid);
/* Is there a note, and is the LV on this node either inactive or still the same device? */
bool former_mirror_is_noted(const char *dir, const char *dm_uuid);

#endif
