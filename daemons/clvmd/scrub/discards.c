/* SPDX-License-Identifier: GPL-2.0-only */
/* discards.c - covers the cases that kmod/mirror/target_discard.c cannot prevent. */
#include "daemons/clvmd/scrub/discards.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/io_counts.h"

#define BLOCK_SECT	8U	/* file systems discard nothing smaller */
#define ALL_LEGS	UINT8_MAX
#define SAMPLE_DIR	CM_RUN_DIR "/discards"	/* a struct sample for each dm UUID */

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
	return cm_sysfs_number("/sys/class/block/%s/%s", basename(device), attribute) / 512;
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

	if (scrub_may_have_missed_discards(record) || mir_tags_have(mir->tag, DISCARDS_TAG))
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

/* ---- on every node ---- */

struct sample {
	uint64_t is_at_risk, discards;
};

static int sample_write(const char *path, struct sample sample)
{
	int fd, r;

	(void)mkdir(SAMPLE_DIR, 0700);
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	r = write(fd, &sample, sizeof(sample)) == sizeof(sample) ? 0 : -EIO;
	(void)close(fd);
	return r;
}

int discards_watch(const char *dm_uuid, dev_t dev, bool is_at_risk)
{
	struct sample before = { 0 }, now = { .is_at_risk = is_at_risk };
	char path[PATH_MAX];
	int r = 0;

	(void)snprintf(path, sizeof(path), SAMPLE_DIR "/%s", dm_uuid);
	(void)file_head(path, &before, sizeof(before));
	if (now.is_at_risk == before.is_at_risk)
		return 0;
	now.discards = io_counts_read(dev).discards;
	if (now.discards && now.discards != before.discards) {
		struct scrub_record record = scrub_store_read(dm_uuid);

		scrub_discards_note(&record, (uint64_t)time(NULL));
		r = scrub_store_merge(dm_uuid, &record);
	}
	return r ? r : sample_write(path, now);
}

void discards_forget(const char *dm_uuid)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), SAMPLE_DIR "/%s", dm_uuid);
	(void)unlink(path);
}
