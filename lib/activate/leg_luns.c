/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/leg_luns.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/sysfs.h"

#define PARAMETER_BYTES 4096U

static const struct mir_area *first_area_on(const struct mir_sub *sub, const char *pv_uuid)
{
	for_each_sub_area(area, sub)
		if (!strcmp(area->pv_uuid, pv_uuid))
			return area;
	return NULL;
}

/* The last of the linear segments that follow each other on the PV of this one. */
static const struct mir_seg *run_end(const struct mir_sub *sub, const struct mir_seg *seg)
{
	while (seg + 1 < sub->seg + sub->seg_count && seg->area_count == 1 &&
	       seg[1].area_count == 1 && !strcmp(seg[1].area->pv_uuid, seg->area->pv_uuid))
		seg++;
	return seg;
}

void leg_luns_print(const struct mir_sub *sub, char *text, size_t size)
{
	size_t len = 0;

	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++) {
		const struct mir_seg *end = run_end(sub, seg);

		for (uint64_t i = 0; i < seg->area_count; i++) {
			uint64_t first = seg->start_sect + i * seg->stripe_sect;
			uint64_t last = end->start_sect + end->len_sect - 1 -
					(seg->area_count - 1 - i) * seg->stripe_sect;
			size_t added;

			if (first_area_on(sub, seg->area[i].pv_uuid) != &seg->area[i])
				continue;
			added = (size_t)snprintf(text + len, size - len, " %" PRIu64 ",%" PRIu64,
						 first, last);
			len += added < size - len ? added : 0;
		}
	}
	text[len] = '\0';
}

void leg_luns_set(struct mir_dev leg, const struct mir_sub *sub)
{
	int len, fd = open("/sys/module/dm_log_cmirror/parameters/leg_luns", O_WRONLY | O_CLOEXEC);
	char text[PARAMETER_BYTES];

	if (fd < 0)
		return;
	len = snprintf(text, sizeof(text), "%u:%u %" PRIu64, leg.major, leg.minor,
		       cm_sysfs_number("/sys/dev/block/%u:%u/diskseq", leg.major, leg.minor));
	leg_luns_print(sub, text + len, sizeof(text) - (size_t)len);
	(void)!write(fd, text, strlen(text));
	(void)close(fd);
}
