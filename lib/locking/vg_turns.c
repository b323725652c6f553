/* SPDX-License-Identifier: GPL-2.0-only */
/* One file of a fixed size serves all VGs, so nothing is left of a removed one. */
#include "lib/locking/vg_turns.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/hash.h"

#define TURNS_FILE	CM_RUN_DIR "/vg-turns"
#define ENTRIES		256U	/* VGs that share one only pause or wait a little more */

static off_t offset_of(const char *vg)
{
	return (off_t)(cm_hash64(0, vg, strlen(vg)) % ENTRIES * sizeof(struct vg_turns));
}

struct vg_turns vg_turns_read(const char *vg)
{
	int fd = open(TURNS_FILE, O_RDONLY | O_CLOEXEC);
	struct vg_turns turns = { 0, 0 };

	if (fd >= 0) {
		(void)!pread(fd, &turns, sizeof(turns), offset_of(vg));
		(void)close(fd);
	}
	return turns;
}

void vg_turns_write(const char *vg, struct vg_turns turns)
{
	int fd = open(TURNS_FILE, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd >= 0) {
		(void)!pwrite(fd, &turns, sizeof(turns), offset_of(vg));
		(void)close(fd);
	}
}

bool vg_turns_grant(struct vg_turns *turns, uint64_t asked_ms, uint64_t now_ms)
{
	if (now_ms < turns->streak_ms)
		return true;
	if (asked_ms >= turns->released_ms)	/* it has not queued behind the last holder */
		turns->streak_ms = now_ms;
	else if (now_ms - turns->streak_ms >= VG_TURNS_STREAK_MS)
		turns->streak_ms = now_ms + VG_TURNS_PAUSE_MS;
	return now_ms < turns->streak_ms;
}
