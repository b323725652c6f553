/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vg_turns.h - how this node has been using the exclusive lock of a VG.
 *
 * lvmlockd queues the requests of its own node, but only polls for a lock that another node holds.
 * A node that always has a command waiting would thus keep all others out. This record lets it
 * pause, and shows a waiting command that the queue moves. It protects no data.
 */
#ifndef CM_LOCKING_VG_TURNS_H
#define CM_LOCKING_VG_TURNS_H

#include <stdint.h>

#define VG_TURNS_STREAK_MS	5000U
#define VG_TURNS_PAUSE_MS	1200U	/* lvmlockd polls once a second */

/* All times are those of cm_clock_ms(). */
struct vg_turns {
	uint64_t released_ms;
	uint64_t streak_ms;	/* it has not been free since then; in the future during a pause */
};

/* Zeros if there is no record. Only the holder of the lock writes. */
struct vg_turns vg_turns_read(const char *vg);
void vg_turns_write(const char *vg, struct vg_turns turns);

/* Notes that a request of @asked_ms was granted. Must its holder give way for a pause? */
bool vg_turns_grant(struct vg_turns *turns, uint64_t asked_ms, uint64_t now_ms);

#endif
