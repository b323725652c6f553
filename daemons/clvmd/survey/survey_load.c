/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * survey_load.c - the busiest LVs of this node, from two samples of /proc/diskstats.
 *
 * Each report leaves its sample for the next, so nothing is measured while nobody asks. The busiest
 * LV is the one whose requests have taken the most time. Only a few are listed, so that the size of
 * the report does not grow with the number of LVs.
 */
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/sysfs.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"

#define LVS_LISTED	20U
#define SPAN_MIN_MS	400U
#define SPAN_MAX_MS	60000U
#define SAMPLE_FILE	INVENTORY_DIR "/load"
#define EARLIER_FILE	INVENTORY_DIR "/load.earlier"	/* for a report that follows at once */

/* In the order of /proc/diskstats. */
enum { READS, READ_SECT, READ_MS, WRITES, WRITE_SECT, WRITE_MS, COUNTS };

struct device {
	uint64_t nr;	/* as in dm-3 */
	uint64_t count[COUNTS];
};

struct sample {
	uint64_t time_ms;
	size_t count;
	struct device *device;	/* those with any request */
};

static int by_number(const void *one, const void *other)
{
	const struct device *a = one, *b = other;

	return (a->nr > b->nr) - (a->nr < b->nr);
}

static uint64_t weight_of(const struct device *d)
{
	return (d->count[READ_MS] + d->count[WRITE_MS]) << 24 |
	       MIN(d->count[READS] + d->count[WRITES], (1U << 24) - 1);
}

static int by_weight(const void *one, const void *other)
{
	return (weight_of(one) < weight_of(other)) - (weight_of(one) > weight_of(other));
}

static void device_add(struct sample *sample, const struct device *device)
{
	if (!(sample->count & (sample->count - 1)))
		sample->device = reallocarray(sample->device, 2 * sample->count + 1,
					      sizeof(*device));
	CM_ASSERT(sample->device);
	sample->device[sample->count++] = *device;
}

static struct sample sample_take(void)
{
	struct sample sample = { .time_ms = cm_clock_ms() };
	FILE *file = fopen("/proc/diskstats", "re");
	struct device d;
	char line[512];

	while (file && fgets(line, sizeof(line), file))
		if (sscanf(line, "%*u %*u dm-%" SCNu64 " %" SCNu64 " %*u %" SCNu64 " %" SCNu64
			   " %" SCNu64 " %*u %" SCNu64 " %" SCNu64, &d.nr, &d.count[READS],
			   &d.count[READ_SECT], &d.count[READ_MS], &d.count[WRITES],
			   &d.count[WRITE_SECT], &d.count[WRITE_MS]) == 1 + COUNTS && weight_of(&d))
			device_add(&sample, &d);
	if (file)
		(void)fclose(file);
	if (sample.count)
		qsort(sample.device, sample.count, sizeof(d), by_number);
	return sample;
}

static struct sample sample_load(const char *path)
{
	struct sample sample = { .time_ms = 0 };
	FILE *file = fopen(path, "re");
	struct device d;

	if (!file)
		return sample;
	if (fread(&sample.time_ms, sizeof(sample.time_ms), 1, file))
		while (fread(&d, sizeof(d), 1, file))
			device_add(&sample, &d);
	(void)fclose(file);
	return sample;
}

/* One worker runs at a time. A file that is incomplete is removed. */
static void sample_save(const struct sample *sample, const char *path)
{
	FILE *file = fopen(path, "we");
	bool is_written = file && fwrite(&sample->time_ms, sizeof(sample->time_ms), 1, file) &&
		(!sample->count || fwrite(sample->device, sample->count * sizeof(*sample->device),
					  1, file));

	if ((file && fclose(file)) || !is_written)
		(void)unlink(path);
}

/* A count that has fallen belongs to a new device with the same number. */
static void counts_subtract(struct device *now, const struct sample *before)
{
	const struct device *old = !before->count ? NULL :
		bsearch(now, before->device, before->count, sizeof(*now), by_number);

	for (size_t i = 0; old && i < COUNTS; i++)
		if (old->count[i] > now->count[i])
			return;
	for (size_t i = 0; old && i < COUNTS; i++)
		now->count[i] -= old->count[i];
}

/* Sets @name to VG/LV. Returns false for a part of an LV, and outside of the shared VGs. */
static bool lv_name_read(uint64_t nr, char name[PATH_MAX])
{
	char dm_name[256], *vg, *lv, *layer;

	if (!cm_sysfs_line(dm_name, sizeof(dm_name), "/sys/block/dm-%" PRIu64 "/dm/name", nr))
		return false;
	vg = dm_name;
	if (!dm_split_lvm_name(NULL, NULL, &vg, &lv, &layer) || *layer || !*lv ||
	    !vg_lockspace_instance(vg))
		return false;
	(void)snprintf(name, PATH_MAX, "/dev/%s/%s", vg, lv);
	if (access(name, F_OK))
		return false;
	(void)snprintf(name, PATH_MAX, "%s/%s", vg, lv);
	return true;
}

static void rates_add(json_t *load, const char *name, const struct device *d, uint64_t span_ms)
{
	static const struct {
		const char *key;
		uint64_t unit;
	} rates[COUNTS] = {
		[READS] = { "reads", 1 }, [READ_SECT] = { "read_bytes", 512 },
		[READ_MS] = { "read_us", 1000 }, [WRITES] = { "writes", 1 },
		[WRITE_SECT] = { "write_bytes", 512 }, [WRITE_MS] = { "write_us", 1000 },
	};

	for (size_t i = 0; i < COUNTS; i++)
		doc_set(doc_child(load, name), rates[i].key,
			json_real((double)(d->count[i] * rates[i].unit) * 1000 / (double)span_ms));
}

static void busiest_add(json_t *load, struct sample *now, const struct sample *before)
{
	char name[PATH_MAX];

	for (size_t i = 0; i < now->count; i++)
		counts_subtract(&now->device[i], before);
	if (now->count)
		qsort(now->device, now->count, sizeof(*now->device), by_weight);
	for (size_t i = 0; i < now->count && json_object_size(load) < LVS_LISTED; i++)
		if (weight_of(&now->device[i]) && lv_name_read(now->device[i].nr, name))
			rates_add(load, name, &now->device[i], now->time_ms - before->time_ms);
}

void survey_load(json_t *doc)
{
	struct sample now = sample_take(), before = sample_load(SAMPLE_FILE);

	if (before.time_ms + SPAN_MIN_MS > now.time_ms) {
		free(before.device);
		before = sample_load(EARLIER_FILE);
	} else {
		(void)rename(SAMPLE_FILE, EARLIER_FILE);
		sample_save(&now, SAMPLE_FILE);
	}
	if (before.time_ms && before.time_ms < now.time_ms &&
	    before.time_ms + SPAN_MAX_MS > now.time_ms)
		busiest_add(doc_child(doc, "load"), &now, &before);
	free(before.device);
	free(now.device);
}
