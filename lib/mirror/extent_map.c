/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/extent_map.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/block_path.h"
#include "base/hash.h"
#include "lib/device/dm_auto.h"
#include "lib/device/pv_binding.h"
#include "lib/device/pvdev.h"
#include "lib/device/queue_limits.h"
#include "lib/lvm/guarded_io.h"
#include "lib/lvm/hung_devices.h"

#define LABELS_MAX	256U
#define BLOCK_BYTES	4096U

static uint64_t sub_hash(uint64_t hash, const struct mir_sub *sub)
{
	char text[160];

	for (uint32_t i = 0; i < sub->seg_count; i++) {
		const struct mir_seg *seg = &sub->seg[i];

		for (uint32_t k = 0; k < seg->area_count; k++) {
			(void)snprintf(text, sizeof(text),
				       "%" PRIu64 " %" PRIu64 " %" PRIu32 " %s %" PRIu64,
				       seg->start_sect, seg->len_sect, seg->stripe_sect,
				       seg->area[k].pv_uuid, seg->area[k].off_sect);
			hash = cm_hash64(hash, text, strlen(text));
		}
	}
	return hash;
}

uint64_t extent_map_hash(const struct mir *mir)
{
	uint64_t hash = mir->is_plain ? sub_hash(0, &mir->self) : 0;

	for (uint32_t i = 0; i < mir->leg_count; i++)
		hash = sub_hash(hash, &mir->leg[i]);
	for (uint32_t i = 0; i < mir->log_count; i++)
		hash = sub_hash(hash, &mir->log_copy[i]);
	return hash | 2U;
}

/* ---- PV labels ---- */

struct label {
	dev_t dev;
	char path[BLOCK_PATH_BYTES];
	bool is_readable;
	char uuid[MIR_UUID_BYTES];	/* "" without a label */
};

static struct label labels[LABELS_MAX];
static uint32_t label_count;

void extent_map_forget_labels(void)
{
	label_count = 0;
}

static const struct label *label_get(dev_t dev)
{
	uint8_t block[BLOCK_BYTES] __attribute__((aligned(BLOCK_BYTES)));
	struct label *label;
	int fd;

	for (uint32_t i = 0; i < label_count; i++)
		if (labels[i].dev == dev)
			return &labels[i];
	label_count %= LABELS_MAX;
	label = &labels[label_count++];
	*label = (struct label){ .dev = dev };
	block_path(dev, label->path);
	fd = hung_device_is_hidden(dev) ? -1 : open(label->path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	if (fd < 0)
		return label;
	label->is_readable = guarded_pread(fd, block, sizeof(block), 0) == (ssize_t)sizeof(block);
	(void)close(fd);
	if (!label->is_readable || pvdev_label_uuid(block, label->uuid))
		label->uuid[0] = '\0';
	return label;
}

/* ---- live tables ---- */

/* A linear target, or one stripe of a striped target. */
struct live_area {
	uint64_t start_sect, len_sect, stripe_count, stripe_sect, stripe, dev, off_sect;
};

typedef void area_visit(void *ctx, const struct live_area *area);

static uint64_t number_next(char **at)
{
	*at += strspn(*at, " :");
	return strtoull(*at, at, 10);
}

static void target_walk(struct live_area *area, const char *type, char *params, area_visit *visit,
			void *ctx)
{
	if (!strcmp(type, "striped")) {
		area->stripe_count = number_next(&params);
		area->stripe_sect = number_next(&params);
		if (area->stripe_count == 1)	/* a pad */
			return;
	} else if (!strcmp(type, "linear")) {
		area->stripe_count = 1;
	}
	for (; area->stripe < area->stripe_count; area->stripe++) {
		unsigned int dev_major = (unsigned int)number_next(&params);

		area->dev = makedev(dev_major, (unsigned int)number_next(&params));
		area->off_sect = number_next(&params);
		visit(ctx, area);
	}
}

/* Other targets, such as error, map no extents. Returns the table's length, or 0 if unknown. */
static uint64_t table_walk(struct mir_dev dev, area_visit *visit, void *ctx)
{
	DM_TASK_AUTO *task = dm_task_create(DM_DEVICE_TABLE);
	uint64_t len_sect = 0;
	void *next = NULL;

	if (!task)
		return 0;
	if (dm_task_set_major(task, (int)dev.major) && dm_task_set_minor(task, (int)dev.minor) &&
	    dm_task_run(task)) {
		do {
			struct live_area area = { 0 };
			char *type = NULL, *params = NULL;

			next = dm_get_next_target(task, next, &area.start_sect, &area.len_sect,
						  &type, &params);
			if (type && params)
				target_walk(&area, type, params, visit, ctx);
			len_sect += area.len_sect;
		} while (next);
	}
	return len_sect;
}

struct device_visit {
	void (*fn)(void *ctx, dev_t device);
	void *ctx;
};

static void area_visit_device(void *ctx, const struct live_area *area)
{
	const struct device_visit *visit = ctx;

	visit->fn(visit->ctx, area->dev);
}

void extent_map_each_device(struct mir_dev dev, void (*fn)(void *ctx, dev_t device), void *ctx)
{
	(void)table_walk(dev, area_visit_device, &(struct device_visit){ fn, ctx });
}

static void area_locate(void *ctx, const struct live_area *area)
{
	struct extent_place *place = ctx;
	uint64_t at = place->sect - area->start_sect, chunk = area->stripe_sect ?: area->len_sect;

	if (place->device || at >= area->len_sect ||
	    at / chunk % area->stripe_count != area->stripe)
		return;
	place->device = area->dev;
	place->sect = area->off_sect + at / chunk / area->stripe_count * chunk + at % chunk;
}

struct extent_place extent_map_locate(struct mir_dev dev, uint64_t sect)
{
	struct extent_place place = { 0, sect };

	(void)table_walk(dev, area_locate, &place);
	return place;
}

static void area_check(void *is_readable, const struct live_area *area)
{
	*(bool *)is_readable &= label_get(area->dev)->is_readable;
}

bool extent_map_is_readable(struct mir_dev dev)
{
	bool is_readable = true;

	(void)table_walk(dev, area_check, &is_readable);
	return is_readable;
}

static void area_identify(void *has_copy, const struct live_area *area)
{
	const struct label *label = label_get(area->dev);

	*(bool *)has_copy |= *label->uuid && pv_binding_excludes(label->uuid, area->dev);
}

bool extent_map_has_copy(struct mir_dev dev)
{
	bool has_copy = false;

	(void)table_walk(dev, area_identify, &has_copy);
	return has_copy;
}

static void device_check(void *has_vanished, dev_t device)
{
	*(bool *)has_vanished |= access(block_dir(device).text, F_OK) != 0;
}

bool extent_map_has_vanished(struct mir_dev dev)
{
	bool has_vanished = false;

	extent_map_each_device(dev, device_check, &has_vanished);
	return has_vanished;
}

/* ---- comparison ---- */

struct comparison {
	const struct mir_sub *sub;
	bool by_label;
	enum extent_map_result result;
};

static enum extent_map_result device_compare(dev_t dev, const struct mir_area *area, bool by_label)
{
	const struct label *label;
	struct stat st;

	if (!by_label && (area->is_missing || stat(area->pv_device, &st) || st.st_rdev == dev))
		return EXTENT_MAP_SAME;
	label = label_get(dev);
	if (!label->is_readable || !strcmp(label->uuid, area->pv_uuid))
		return EXTENT_MAP_SAME;
	return *label->uuid ? EXTENT_MAP_DIFFERENT : EXTENT_MAP_UNLABELED;
}

/* LVM splits and merges segments without moving data, so the boundaries need not be equal. */
static bool offsets_agree(const struct live_area *live, const struct mir_seg *seg)
{
	return live->stripe_count == seg->area_count && live->stripe_sect == seg->stripe_sect &&
	       live->off_sect * seg->area_count + seg->start_sect ==
		       seg->area[live->stripe].off_sect * seg->area_count + live->start_sect;
}

static void area_compare(void *ctx, const struct live_area *live)
{
	struct comparison *c = ctx;

	for (uint32_t i = 0; i < c->sub->seg_count; i++) {
		enum extent_map_result result = EXTENT_MAP_DIFFERENT;
		const struct mir_seg *seg = &c->sub->seg[i];

		if (seg->start_sect >= live->start_sect + live->len_sect ||
		    live->start_sect >= seg->start_sect + seg->len_sect)
			continue;
		if (offsets_agree(live, seg))
			result = device_compare(live->dev, &seg->area[live->stripe], c->by_label);
		if (result > c->result)
			c->result = result;
	}
}

enum extent_map_result extent_map_compare(struct mir_dev dev, const struct mir_sub *sub,
					  bool by_label)
{
	struct comparison c = { .sub = sub, .by_label = by_label, .result = EXTENT_MAP_SAME };
	uint64_t len_sect = table_walk(dev, area_compare, &c);

	if (len_sect == sub->len_sect + LEG_PAD_SECT)
		return c.result;
	return len_sect && len_sect != sub->len_sect ? EXTENT_MAP_DIFFERENT : c.result;
}
