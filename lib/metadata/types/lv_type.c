/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/types/lv_type.h"

#include <string.h>

#define LINKS(...)	(const struct lv_link[]){ __VA_ARGS__ __VA_OPT__(,) {} }
#define PART(name)	{ .key = (name), .role = LV_ROLE_PART, .is_needed = true }
#define SHARED(name)	{ .key = (name), .is_needed = true }
#define LAYERED		{ .key = "origin", .role = LV_ROLE_LAYERED, .is_needed = true }
#define RAID(name, ...) \
	&(const struct lv_type){ name, LINKS(PART("raids")), \
				 &(const struct lv_redundancy){ __VA_ARGS__ } }
#define TYPE(name, ...)	&(const struct lv_type){ name, LINKS(__VA_ARGS__), NULL }

const struct lv_type lv_type_linear = { "striped", LINKS(PART("stripes")), NULL };

/* Plain LVM may trust only one of the legs, so each counts as needed. */
const struct lv_type lv_type_mirror = {
	"mirror",
	LINKS({ .key = "mirrors", .role = LV_ROLE_LEG, .is_needed = true },
	      { .key = "mirror_log", .role = LV_ROLE_LOG }),
	NULL,
};

const struct lv_type lv_type_snapshot = {
	"snapshot",
	LINKS({ .key = "origin", .role = LV_ROLE_SNAPSHOT, .names_parent = true },
	      { .key = "cow_store", .role = LV_ROLE_STORE },
	      { .key = "merging_store", .role = LV_ROLE_STORE }),
	NULL,
};

const struct lv_type lv_type_error = { "error", LINKS(), NULL };

const struct lv_type lv_type_thin_pool = {
	"thin-pool*", LINKS(PART("pool"), PART("metadata")), NULL,
};

const struct lv_type lv_type_thin = {
	"thin*", LINKS(SHARED("thin_pool"), SHARED("external_origin")), NULL,
};

/* The first match counts. Plain LVM runs all types from the fifth on. */
static const struct lv_type *const types[] = {
	&lv_type_linear, &lv_type_mirror, &lv_type_snapshot, &lv_type_error,
	TYPE("raid0*", PART("raid0_lvs"), PART("raids")),
	RAID("raid10*", .set_size = 2, .spare = LV_SPARE_ALL_BUT_ONE),
	RAID("raid1*", .set_size = UINT32_MAX, .spare = LV_SPARE_ALL_BUT_ONE),
	RAID("raid6*", .set_size = UINT32_MAX, .spare = 2),
	RAID("raid*", .set_size = UINT32_MAX, .spare = 1),
	&lv_type_thin_pool, &lv_type_thin,
	TYPE("cache-pool*", PART("data"), PART("metadata")),
	TYPE("cache*", LAYERED, PART("cache_pool")),
	TYPE("writecache*", LAYERED, PART("writecache")),
	TYPE("integrity*", LAYERED, PART("meta_dev")),
	TYPE("vdo-pool*", PART("data")),
	TYPE("vdo*", SHARED("vdo_pool")),
	TYPE("*"),
};

static bool matches(const char *pattern, const char *name)
{
	size_t len = strcspn(pattern, "*");

	return !strncmp(pattern, name, len) && (pattern[len] || !name[len]);
}

const struct lv_type *lv_type_find(const char *segment_type)
{
	size_t i = 0;

	while (!matches(types[i]->segment_type, segment_type))
		i++;
	return types[i];
}
