/* SPDX-License-Identifier: GPL-2.0-only */
/* layout_file_systems.c - the sizes and mount points of the plan's file systems. None shrinks. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "lib/device/mount_table.h"
#include "tools/setup/layout.h"
#include "tools/setup/settings.h"

#define EXTENT_MIB	4U	/* of a new VG */
#define GROWTH_MIN_MIB	64U	/* less is not worth a step for "all" */
#define LOG_SHARE	16384U	/* the log of a large mirror needs less than one part in so many */

static uint64_t extent_mib(const struct layout *layout)
{
	return layout->vg && layout->vg->extent_mib ? layout->vg->extent_mib : EXTENT_MIB;
}

/* Returns what each leg needs in addition, for the file systems that have a size. */
static uint64_t sizes_take(struct layout *layout)
{
	uint64_t needed_mib = 0;

	EACH_OF(fs, layout->plan, file_system) {
		uint64_t has = layout_lv_mib(layout, fs->name);
		uint64_t wants = roundup(fs->size_mib, extent_mib(layout));

		if (wants && wants < has)
			layout_differ(layout, "line %u: %s has %" PRIu64 "M, and GFS2 cannot "
				      "shrink: write that size", fs->line, fs->name, has);
		layout->fs_mib[fs - layout->plan->file_system] = MAX(wants, has);
		/* Each leg has a copy of the log beside it. */
		if (wants > has)
			needed_mib += wants - has + (has ? 0 : extent_mib(layout));
	}
	return needed_mib;
}

/* The most that each of @legs domains has free. */
static uint64_t room_mib(const uint64_t *domain_mib, unsigned int count, unsigned int legs)
{
	uint64_t room = 0;

	for (unsigned int i = 0; i < count; i++) {
		unsigned int as_large = 0;

		for (unsigned int j = 0; j < count; j++)
			as_large += domain_mib[j] >= domain_mib[i];
		if (as_large >= legs)
			room = MAX(room, domain_mib[i]);
	}
	return room;
}

static void rest_take(struct layout *layout, const struct plan_file_system *fs, uint64_t room,
		      uint64_t needed)
{
	uint64_t *mib = &layout->fs_mib[fs - layout->plan->file_system];
	uint64_t reserved = needed + 2 * extent_mib(layout) + (*mib + room) / LOG_SHARE;
	uint64_t rest = (room - MIN(room, reserved)) / extent_mib(layout) * extent_mib(layout);

	if (!*mib && rest < (uint64_t)GFS2_MIB_PER_NODE * layout->node_count)
		layout_refuse(layout, "line %u: only %" PRIu64 " MiB are left for %s", fs->line,
			      rest, fs->name);
	if (!*mib || rest >= GROWTH_MIN_MIB)
		*mib += rest;
}

void layout_file_systems_size(struct layout *layout, const uint64_t *domain_mib,
			      unsigned int domain_count)
{
	unsigned int legs = layout->plan->mirrors + 1;
	uint64_t needed = sizes_take(layout), usable = 0;

	/* A domain can hold at most one leg. */
	for (unsigned int i = 0; domain_mib && i < domain_count; i++)
		usable += MIN(domain_mib[i], needed);
	if (domain_mib && usable < legs * needed)
		layout_refuse(layout, "the file systems need %" PRIu64 " MiB on each of %u arrays, "
			      "and the LUNs have less", needed, legs);
	EACH_OF(fs, layout->plan, file_system) {
		bool exists = layout_lv_mib(layout, fs->name);

		/* The legs of an LV that exists can be in any of the domains. */
		if (!fs->size_mib && domain_mib)
			rest_take(layout, fs, room_mib(domain_mib, domain_count,
						       exists ? domain_count : legs), needed);
		else if (!fs->size_mib && !exists)
			layout_refuse(layout, "line %u: while an array is away, %s needs a size",
				      fs->line, fs->name);
	}
}

static void mount_point_check(struct layout *layout, const struct layout_node *node,
			      const struct plan_file_system *fs)
{
	const char *own = text_printf("/dev/%s/%s", layout->plan->vg, fs->name);
	const char *device = setting_fstab_device(facts_file(node->facts, FSTAB), fs->mount_point);
	const char *type = facts_mount_type(node->facts, fs->mount_point) ?: "";

	if (layout_lv_tags(layout, fs->name) ? *type && strcmp(type, "gfs2") :
					       *type || (device && strcmp(device, own)))
		layout_refuse(layout, "line %u: %s has another file system at %s", fs->line,
			      node->name, fs->mount_point);
	else if (!device && set_has(node->facts->filled, fs->mount_point))
		layout_refuse(layout, "line %u: %s on %s is no empty directory, and the mount "
			      "would hide its files: move them away", fs->line, fs->mount_point,
			      node->name);
}

static bool is_planned(const struct plan *plan, const char *lv, const char *mount_point)
{
	EACH_OF(fs, plan, file_system)
		if (!strcmp(fs->name, lv) && !strcmp(fs->mount_point, mount_point))
			return true;
	return false;
}

/* Setup knows its own lines in fstab by their options. Programs may still use such a mount. */
static void former_mounts_check(struct layout *layout, const struct layout_node *node)
{
	const char *prefix = text_printf("/dev/%s/", layout->plan->vg);

	MOUNT_EACH_IN(entry, strdup(facts_file(node->facts, FSTAB) ?: ""), MNT_ITER_FORWARD)
		if (text_equal(mnt_fs_get_options(entry.fs), SETTING_MOUNT_OPTIONS) &&
		    text_starts(entry.source, prefix) &&
		    !is_planned(layout->plan, entry.source + strlen(prefix), entry.point))
			layout_differ(layout, "%s mounts %s at %s, which the plan lacks: unmount "
				      "it, and remove its line from " FSTAB, node->name,
				      entry.source, entry.point);
}

void layout_mount_points_check(struct layout *layout)
{
	EACH_OF(node, layout, node) {
		EACH_OF(fs, layout->plan, file_system)
			mount_point_check(layout, node, fs);
		former_mounts_check(layout, node);
	}
}
