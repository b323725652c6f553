/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/luns.h"

#include <inttypes.h>
#include <string.h>

#include "lib/device/array_id.h"
#include "lib/store/blank.h"
#include "tools/common/ctl_screen.h"

const json_t *lun_named(const json_t *facts, const char *path)
{
	DOC_EACH(lun, doc_get(facts, "luns"))
		if (facts_have(lun, "names", path))
			return lun;
	return NULL;
}

const json_t *lun_twin(const json_t *facts, const json_t *lun, const char *path,
		       unsigned int *count)
{
	const json_t *twin = NULL;

	*count = 0;
	DOC_EACH(each, doc_get(facts, "luns")) {
		if (!doc_is(each, "wwid", doc_text(lun, "wwid")) ||
		    doc_is(each, "content", "path") ||
		    doc_number(each, "size_mib") != doc_number(lun, "size_mib") ||
		    (!doc_get(lun, "wwid") && !facts_have(each, "names", path)))
			continue;
		/* A map of the whole LUN hides the device below it. */
		if (!twin || doc_is(twin, "content", "used"))
			twin = each;
		*count += !doc_is(each, "content", "used");
	}
	return twin;
}

static bool is_common(const struct survey *survey, size_t node_count, const json_t *lun,
		      const char *name)
{
	for (size_t i = 0; i < node_count; i++) {
		unsigned int count;
		const json_t *twin = lun_twin(survey->node[i], lun, name, &count);

		if (!twin || !facts_have(twin, "names", name))
			return false;
	}
	return true;
}

const char *lun_common_name(const struct survey *survey, size_t node_count, const json_t *lun)
{
	if (is_common(survey, node_count, lun, doc_text(lun, "device")))
		return doc_text(lun, "device");
	DOC_EACH_MEMBER(name, doc_get(lun, "names"))
		if (text_starts(doc_string(name), "/dev/disk/") &&
		    is_common(survey, node_count, lun, doc_string(name)))
			return doc_string(name);
	return NULL;
}

/* The end comes first, so that an interruption leaves the LUN recognizable. */
const char *lun_erase_command(const json_t *lun)
{
	const char *device = text_quote(doc_text(lun, "device"));
	uint64_t size_mib = doc_number(lun, "size_mib"), end_mib = BLANK_END_BYTES >> 20;

	if (size_mib <= 2 * end_mib)
		return text_printf("blkdiscard -z %s", device);
	return text_printf("blkdiscard -z -o %" PRIu64 "M %s && blkdiscard -z -l %" PRIu64 "M %s",
			   size_mib - end_mib, device, end_mib, device);
}

static bool is_blank_everywhere(const struct survey *survey, size_t node_count, const json_t *lun,
				const char *path)
{
	for (size_t i = 0; i < node_count; i++) {
		unsigned int count;

		if (!doc_is(lun_twin(survey->node[i], lun, path, &count), "content", "blank") ||
		    count != 1)
			return false;
	}
	return true;
}

size_t luns_blank(const struct survey *survey, size_t node_count, struct blank_lun **found)
{
	const json_t *luns = doc_get(survey->node[0], "luns");
	struct array_member *member = text_alloc(json_array_size(luns) * sizeof(*member));
	struct blank_lun *blank = text_alloc(json_array_size(luns) * sizeof(*blank));
	size_t count = 0, sorted = 0;

	DOC_EACH(lun, luns) {
		const char *path = lun_common_name(survey, node_count, lun);

		if (!path || !doc_is(lun, "content", "blank") ||
		    !is_blank_everywhere(survey, node_count, lun, path))
			continue;
		member[count].ids = doc_text(lun, "ids");
		blank[count++] = (struct blank_lun){ text_printf("%s", path), "",
			doc_number(lun, "size_mib"), doc_get(lun, "wwid") };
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
