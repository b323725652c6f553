/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/pv_match.h"

#include <string.h>
#include <sys/stat.h>

bool pv_matches(const char *word, const struct mir_area *area)
{
	struct stat named, used;

	if (*word == '@' && mir_tags_have(area->pv_tag, word + 1))
		return true;
	return !strcmp(area->pv_uuid, word) ||
	       (!stat(word, &named) && S_ISBLK(named.st_mode) && !stat(area->pv_device, &used) &&
		named.st_rdev == used.st_rdev);
}

bool pv_matches_sub(const char *word, const struct mir_sub *sub)
{
	for_each_sub_area(area, sub)
		if (pv_matches(word, area))
			return true;
	return false;
}
