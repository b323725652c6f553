/* SPDX-License-Identifier: GPL-2.0-only */
/* discards.c - covers the cases that kmod/mirror/target_discard.c cannot prevent. */
#include "daemons/clvmd/scrub/discards.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "daemons/clvmd/scrub/io_counts.h"

#define BLOCK_SECT	8U	/* file systems discard nothing smaller */
#define ALL_LEGS	UINT8_MAX
#define AT_RISK_DIR	CM_RUN_DIR "/discards-at-risk"	/* an empty file for each dm UUID */

/* A device frees only whole granules. They begin at the LV's sectors phase + n * size. */
struct granule {
	uint64_t size, phase;
};

struct survey {
	struct granule coarsest;
	bool lacks_discards, is_misaligned;
	uint8_t finer_legs;
};

static uint64_t sysfs_sect(const char *device, const char *attribute)
{
	char path[PATH_MAX], text[32] = "";
	int fd;

	(void)snprintf(path, sizeof(path), "/sys/class/block/%s/%s", basename(device), attribute);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	(void)!read(fd, text, sizeof(text) - 1);
	(void)close(fd);
	return strtoull(text, NULL, 10) / 512;
}

static void area_survey(struct survey *survey, uint32_t leg, const struct mir_seg *seg,
			const struct mir_area *area)
{
	uint64_t size = sysfs_sect(area->pv_device, "queue/discard_granularity"), phase;

	if (!size)	/* a partition */
		size = sysfs_sect(area->pv_device, "../queue/discard_granularity");
	survey->lacks_discards |= !size;
	if (!size)
		return;
	phase = (sysfs_sect(area->pv_device, "discard_alignment") + seg->start_sect + size -
		 area->off_sect % size) % size;
	if (size > survey->coarsest.size)
		survey->coarsest = (struct granule){ size, phase };
	if (size < survey->coarsest.size)
		survey->finer_legs |= (uint8_t)(1U << leg);
	survey->is_misaligned |= survey->coarsest.size % size || seg->stripe_sect % size ||
				 survey->coarsest.phase % size != phase;
}

static void legs_survey(struct survey *survey, const struct mir *mir)
{
	for (uint32_t leg = 0; leg < mir->leg_count; leg++) {
		const struct mir_sub *sub = &mir->leg[leg];

		for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++)
			for (uint32_t i = 0; i < seg->area_count; i++)
				area_survey(survey, leg, seg, &seg->area[i]);
	}
}

uint8_t discards_uneven(const struct mir *mir, const struct scrub_record *record,
			bool lacks_module)
{
	struct survey survey = { .finer_legs = 0 };

	if (scrub_may_have_missed_discards(record))
		return ALL_LEGS;
	for (uint32_t i = 0; i < mir->tag_count; i++)
		if (!strcmp(mir->tag[i], DISCARDS_TAG))
			return ALL_LEGS;
	legs_survey(&survey, mir);	/* finds the coarsest granule */
	legs_survey(&survey, mir);	/* compares all others with it */
	if (survey.lacks_discards || survey.coarsest.size <= BLOCK_SECT)
		return 0;
	if (survey.is_misaligned)
		return ALL_LEGS;
	/* Installing the module does not remove the earlier differences. */
	return lacks_module || record->state.last.unused_sect ? survey.finer_legs : 0;
}

int discards_watch(const char *dm_uuid, dev_t dev, bool is_at_risk)
{
	struct scrub_record record = { .discarded_s = (uint64_t)time(NULL) };
	char path[PATH_MAX];
	int r;

	(void)snprintf(path, sizeof(path), AT_RISK_DIR "/%s", dm_uuid);
	if (is_at_risk == !access(path, F_OK))
		return 0;
	r = io_counts_read(dev).discards ? scrub_store_merge(dm_uuid, &record) : 0;
	if (r)
		return r;
	(void)mkdir(AT_RISK_DIR, 0700);
	return (is_at_risk ? mknod(path, S_IFREG | 0600, 0) : unlink(path)) ? -errno : 0;
}
