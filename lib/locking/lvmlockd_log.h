/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lvmlockd_log.h - what stock lvm commands have asked of this node's lvmlockd, out of its log.
 *
 * They tell nobody else. Source: the output of `lvmlockctl --dump`, a ring of 1 MiB, and no
 * interface: lines that are not understood are passed over. LVM_KNOWN_LOCKD_LOG in
 * lib/lvm/lvm_version.h names the versions whose formats are known. Pure; any thread.
 */
#ifndef CM_LOCKING_LVMLOCKD_LOG_H
#define CM_LOCKING_LVMLOCKD_LOG_H

#include <stdint.h>

enum lvmlockd_event_kind {
	LVMLOCKD_LV_REFUSED,	/* the LV's lock is held in a mode that excludes it */
	LVMLOCKD_LV_UNLOCKED,	/* lvchange or vgchange has given it up, as behind a deactivation */
	LVMLOCKD_STOP_REFUSED,	/* the VG's lockspace has locks of LVs */
	LVMLOCKD_VG_RESTORED,	/* vgcfgrestore has written the VG's metadata */
};

struct lvmlockd_event {
	enum lvmlockd_event_kind kind;
	int64_t time_s;		/* since the epoch */
	char command[32];	/* as lvm calls it: "lvremove" */
	unsigned int pid;
	char vg[128];
	char lv_uuid[39];	/* dashed; "" where it is about the VG */
};

/* Call @fn for each event in @text, oldest first; the event is valid during the call. @text is cut
 * into lines in place. */
void lvmlockd_log_read(char *text, void (*fn)(void *ctx, const struct lvmlockd_event *event),
		       void *ctx);

#endif
