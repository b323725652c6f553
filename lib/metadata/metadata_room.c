/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/metadata_room.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/mir.h"

#define LV_BYTES	512U	/* of an LV or sub-LV with one segment */
#define TAG_BYTES	60U	/* that names a stale leg or a missing PV */
#define FLAGS_BYTES	80U	/* the activation skip, and the tags for it and for lost legs */
/* Temporary LVs, more segments, and creations that have passed this check together. */
#define SPARE_BYTES	(16U << 10)

static uint64_t count_of(const char *text, const char *word)
{
	uint64_t count = 0;

	for (; (text = strstr(text, word)); text++)
		count++;
	return count;
}

/* All legs but one can be stale, and so can a separate log. Only a disk log allows that. */
static uint64_t marks_bytes(const char *text)
{
	static const char legs[] = "mirror_count = ", log[] = "mirror_log = ";
	uint64_t bytes = 0;

	for (char *end; (text = strstr(text, legs)); text = end) {
		uint64_t count = strtoul(text + strlen(legs), &end, 10);

		if (!strncmp(end + strspn(end, "\n\t"), log, strlen(log)))
			bytes += FLAGS_BYTES + count * TAG_BYTES;
	}
	return bytes;
}

/* The text with another LV, and with the reserve. 0 if the VG needs none. */
static uint64_t needed_bytes(const char *text, struct vgtext_room room, uint32_t legs)
{
	uint64_t marks = marks_bytes(text), new_lvs = 2 + 2 * (uint64_t)legs;
	uint64_t reserve = marks + count_of(text, "pe_start = ") * 2 * TAG_BYTES + SPARE_BYTES;
	uint64_t marked = count_of(text, "\"" STALE_TAG_LEG) * TAG_BYTES;

	reserve -= marked < marks ? marked : marks;	/* those are part of the text already */
	reserve -= legs ? 0 : SPARE_BYTES / 2;
	return marks || legs >= 2 ? room.text_bytes + new_lvs * LV_BYTES + reserve : 0;
}

uint32_t metadata_room_percent(const char *text, struct vgtext_room room)
{
	if (!room.area_bytes)
		return 0;
	return (uint32_t)((needed_bytes(text, room, 1) ?: room.text_bytes) * 200 / room.area_bytes);
}

int metadata_room_check(const char *text, const char *vg, struct vgtext_room room, uint32_t legs,
			struct cm_errmsg *err)
{
	/* An area holds two versions of the text. */
	if (!room.area_bytes || needed_bytes(text, room, legs) <= room.area_bytes / 2)
		return 0;
	cm_err_set(err, "the metadata of %s uses %" PRIu64 " of %" PRIu64 " KiB, and the rest is "
		   "kept for failures and repairs. Add a small PV on each array with vgextend "
		   "--metadatasize %" PRIu64 "m, then run pvchange -x n on those and pvchange "
		   "--metadataignore y on the others", vg, room.text_bytes >> 10,
		   room.area_bytes >> 11, 16 * ((room.area_bytes >> 22) + 1));
	return -ENOSPC;
}
