/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/pv_match.h"

#include <string.h>
#include <sys/stat.h>

bool pv_matches(const char *word, const struct mir_area *area)
{
	struct stat named, used;

	for (const char **tag = area->pv_tag; *word == '@' && *tag; tag++)
		if (!strcmp(*tag, word + 1))
			return true;
	return !strcmp(area->pv_uuid, word) ||
	       (!stat(word, &named) && S_ISBLK(named.st_mode) && !stat(area->pv_device, &used) &&
		named.st_rdev == used.st_rdev);
}

bool pv_matches_sub(const char *word, const struct mir_sub *sub)
{
	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++)
		for (uint32_t i = 0; i < seg->area_count; i++)
			if (pv_matches(word, &seg->area[i]))
				return true;
	return false;
}
