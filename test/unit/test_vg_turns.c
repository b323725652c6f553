/* SPDX-License-Identifier: GPL-2.0-only */
/* test_vg_turns.c - when a node gives way to the others at the lock of a VG. */
#include "lib/locking/vg_turns.h"
#include "test/lib/tap.h"

#define HOLD_MS	1000U
#define END_MS	60000U

/* Each command asks @early_ms before the one ahead releases the lock. */
static unsigned int pauses_count(uint64_t early_ms)
{
	struct vg_turns turns = { 0, 0 };
	uint64_t now_ms = 1, asked_ms = 1;
	unsigned int count = 0;

	while (now_ms < END_MS) {
		if (vg_turns_grant(&turns, asked_ms, now_ms)) {
			count++;
			now_ms += VG_TURNS_PAUSE_MS;
			asked_ms = now_ms;
			continue;
		}
		now_ms += HOLD_MS;
		turns.released_ms = now_ms;
		asked_ms = now_ms - early_ms;
	}
	return count;
}

int main(void)
{
	struct vg_turns paused = { .released_ms = 1000, .streak_ms = 1000 + VG_TURNS_PAUSE_MS };

	IS_INT(pauses_count(0), 0, "commands that follow each other never pause");
	IS_INT(pauses_count(1), END_MS / (VG_TURNS_STREAK_MS + VG_TURNS_PAUSE_MS),
	       "a queue pauses after each streak");
	OK(vg_turns_grant(&paused, 1100, 1100), "a newcomer joins the pause");
	return tap_done();
}
