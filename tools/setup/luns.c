/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/luns.h"

#include <inttypes.h>
#include <string.h>

#include "lib/device/array_id.h"
#include "lib/store/blank.h"
#include "tools/common/ctl_screen.h"

const struct surveyed_lun *lun_named(const struct surveyed_node *facts, const char *path)
{
	EACH_OF(lun, facts, lun)
		if (set_has(lun->names, path))
			return lun;
	return NULL;
}

const struct surveyed_lun *lun_twin(const struct surveyed_node *facts,
				    const struct surveyed_lun *lun, const char *path,
				    unsigned int *count)
{
	const struct surveyed_lun *twin = NULL;

	*count = 0;
	EACH_OF(each, facts, lun) {
		if (strcmp(each->wwid, lun->wwid) != 0 ||
		    each->content == CONTENT_PATH ||
		    each->size_mib != lun->size_mib ||
		    (!*lun->wwid && !set_has(each->names, path)))
			continue;
		/* A map of the whole LUN hides the device below it. */
		if (!twin || twin->content == CONTENT_USED)
			twin = each;
		*count += each->content != CONTENT_USED;
	}
	return twin;
}

static bool is_common(const struct survey *survey, size_t node_count,
		      const struct surveyed_lun *lun, const char *name)
{
	for (size_t i = 0; i < node_count; i++) {
		unsigned int count;
		const struct surveyed_lun *twin = lun_twin(&survey->node[i], lun, name, &count);

		if (!twin || !set_has(twin->names, name))
			return false;
	}
	return true;
}

const char *lun_common_name(const struct survey *survey, size_t node_count,
			    const struct surveyed_lun *lun)
{
	if (is_common(survey, node_count, lun, lun->device))
		return lun->device;
	DOC_EACH_MEMBER(name, lun->names)
		if (text_starts(doc_string(name), "/dev/disk/") &&
		    is_common(survey, node_count, lun, doc_string(name)))
			return doc_string(name);
	return NULL;
}

/* The end comes first, so that an interruption leaves the LUN recognizable. */
const char *lun_erase_command(const struct surveyed_lun *lun)
{
	const char *device = text_quote(lun->device);
	uint64_t size_mib = lun->size_mib, end_mib = BLANK_END_BYTES >> 20;

	if (size_mib <= 2 * end_mib)
		return text_printf("blkdiscard -z %s", device);
	return text_printf("blkdiscard -z -o %" PRIu64 "M %s && blkdiscard -z -l %" PRIu64 "M %s",
			   size_mib - end_mib, device, end_mib, device);
}

static bool is_blank_everywhere(const struct survey *survey, size_t node_count,
				const struct surveyed_lun *lun, const char *path)
{
	for (size_t i = 0; i < node_count; i++) {
		unsigned int count;
		const struct surveyed_lun *twin = lun_twin(&survey->node[i], lun, path, &count);

		if (!twin || twin->content != CONTENT_BLANK || count != 1)
			return false;
	}
	return true;
}

size_t luns_blank(const struct survey *survey, size_t node_count, struct blank_lun **found)
{
	const struct surveyed_node *first_node = &survey->node[0];
	struct array_member *member = text_alloc(first_node->lun_count * sizeof(*member));
	struct blank_lun *blank = text_alloc(first_node->lun_count * sizeof(*blank));
	size_t count = 0, sorted = 0;

	EACH_OF(lun, first_node, lun) {
		const char *path = lun_common_name(survey, node_count, lun);

		if (!path || lun->content != CONTENT_BLANK ||
		    !is_blank_everywhere(survey, node_count, lun, path))
			continue;
		member[count].ids = lun->ids;
		blank[count++] = (struct blank_lun){ text_printf("%s", path), "",
			lun->size_mib, *lun->wwid };
	}
	arrays_group(member, count);
	*found = text_alloc(count * sizeof(**found));
	for (size_t i = 0; i < count; i++)
		if (member[i].basis != ARRAY_UNKNOWN)
			blank[i].array = member[i].name;
	for (size_t first = 0; first < count; first++)
		for (size_t i = first; i < count; i++)
			if (member[i].first == first && *blank[i].array)
				(*found)[sorted++] = blank[i];
	for (size_t i = 0; i < count; i++)
		if (!*blank[i].array)
			(*found)[sorted++] = blank[i];
	return count;
}

const char *luns_table(const struct blank_lun *lun, size_t count)
{
	const char *table = count ? "" : "No blank LUN is visible on all nodes.\n";

	for (size_t i = 0; i < count; i++) {
		if (!i || strcmp(lun[i].array, lun[i - 1].array))
			text_add(&table, "Array %s\n", *lun[i].array ? lun[i].array : "unknown");
		text_add(&table, "%4zu %10s  %s%s\n", i + 1, size_text(lun[i].size_mib << 20).text,
			 lun[i].path, lun[i].has_wwid ? "" : " (no WWID: may be a local disk)");
	}
	return table;
}
