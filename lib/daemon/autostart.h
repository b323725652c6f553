/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * autostart.h - the VGs whose start at boot is incomplete, as when their arrays come up late.
 *
 * Each has a file, which scripts/units/autostart.in creates, describes and finally removes. That
 * script holds a lock on the file while it works.
 */
#ifndef CM_DAEMON_AUTOSTART_H
#define CM_DAEMON_AUTOSTART_H

/* The script sets this for its commands, whose activations then yield to autostart_exclude(). */
#define AUTOSTART_VARIABLE "CMIRROR_AUTOSTART"

bool autostart_is_pending(const char *vg);
void autostart_each(void (*fn)(void *ctx, const char *vg), void *ctx);

/* The LV has been activated or deactivated, so the boot must leave it alone from now on. */
void autostart_exclude(const char *vg, const char *dm_uuid);
bool autostart_excludes(const char *vg, const char *dm_uuid);
/* No further mirror of @vg is activated. Waits up to 30 s for an attempt that has begun. */
void autostart_cancel_mirrors(const char *vg);
/* Nor is its lockspace started. */
void autostart_forget(const char *vg);
/* If the start of @vg is pending, so is that of @new_name. */
void autostart_copy(const char *vg, const char *new_name);

#endif
