/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/liveness.h"

#include <stdlib.h>

#include "base/file.h"
#include "base/hash.h"

/* From the highest bit, a mark has 40 bits of the boot, 18 of the serial number, 6 of the cell. */
#define BOOT_SHIFT	24
#define BOOT_MASK	(~0ULL << BOOT_SHIFT)
#define SERIAL_ONE	((uint64_t)PV_MARK_CELLS)	/* an odd number is an answer */

uint64_t liveness_boot(const char *boot_id)
{
	uint64_t hash = 0;

	for (; *boot_id > ' '; boot_id++)
		if (*boot_id != '-')
			hash = cm_hash64(hash, boot_id, 1);
	return (hash | 1ULL << 63) & BOOT_MASK;
}

uint64_t liveness_own_boot(void)
{
	static uint64_t boot;
	char *text = boot ? NULL : file_text("/proc/sys/kernel/random/boot_id");

	if (text)
		boot = liveness_boot(text);
	free(text);
	return boot;
}

uint64_t liveness_answer(uint64_t boot, uint64_t mark)
{
	return boot && (mark & BOOT_MASK) == boot && !(mark & SERIAL_ONE) ? mark | SERIAL_ONE : 0;
}

void liveness_reply(const char *path, uint64_t key, const struct pv_head *head)
{
	uint64_t marks[PV_MARK_CELLS];

	pv_marks_parse(head, marks);
	for (uint32_t cell = 0; cell < PV_MARK_CELLS; cell++) {
		uint64_t answer = liveness_answer(liveness_own_boot(), marks[cell]);

		if (answer)
			(void)pv_mark_force(path, key, answer);	/* the next probe tries again */
	}
}

enum liveness_state liveness_step(struct liveness_query *query, const uint64_t marks[PV_MARK_CELLS])
{
	uint64_t cell = (query->mark ?: query->boot >> BOOT_SHIFT) % PV_MARK_CELLS;
	uint64_t found = marks[cell];

	if (query->mark && found == query->mark)
		return LIVENESS_PENDING;
	if (query->mark && (found & BOOT_MASK) == query->boot && found > query->mark)
		return LIVENESS_ANSWERED;
	/* Two questions in one cell would keep replacing each other. */
	if (query->mark && found && (found & BOOT_MASK) != query->boot)
		cell = (cell + 1) % PV_MARK_CELLS;
	found = marks[cell];
	if ((found & BOOT_MASK) == query->boot)
		query->mark = query->boot | ((found + (found & SERIAL_ONE)) & ~BOOT_MASK);
	else
		query->mark = query->boot | cell;
	return query->mark == found ? LIVENESS_JOINED : LIVENESS_ASK;
}
