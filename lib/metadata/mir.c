/* SPDX-License-Identifier: GPL-2.0-only */
/* mir.c - what follows from a struct mir. */
#include "lib/metadata/mir.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"

uint64_t mir_legs_hash(const struct mir *mir)
{
	uint64_t hash = 0;

	for (uint32_t i = 0; i < mir->leg_count; i++)
		hash = cm_hash64(hash, mir->leg[i].uuid, MIR_UUID_BYTES - 1);
	return hash ? hash : 1;		/* 0 is "no hash given" in a table line */
}

struct mir_stem mir_stem_of(const char *lv_name)
{
	struct mir_stem stem;
	char *suffix;

	(void)snprintf(stem.text, sizeof(stem.text), "%s", lv_name);
	suffix = strstr(stem.text, "_tdata") ?: strstr(stem.text, "_tmeta");
	if (suffix)
		*suffix = '.';
	return stem;
}

uint64_t mir_region_count(const struct mir *mir)
{
	return (mir->len_sect + mir->region_size_sect - 1) / mir->region_size_sect;
}

/* The first area whose physical volume is missing, or NULL. */
static const struct mir_area *missing_area(const struct mir_sub *sub)
{
	for_each_sub_area(area, sub)
		if (area->is_missing)
			return area;
	return NULL;
}

bool mir_sub_is_complete(const struct mir_sub *sub)
{
	return !missing_area(sub);
}

static int sub_check(const struct mir *mir, const struct mir_sub *sub, struct cm_errmsg *err)
{
	const struct mir_area *area = missing_area(sub);

	if (!area)
		return 0;
	cm_err_set(err, "physical volume %s of %s/%s is missing", area->pv_uuid, mir->vg_name,
		   sub->lv_name);
	return -ENODEV;
}

int mir_check_complete(const struct mir *mir, struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = 0; !r && i < mir->log_count; i++)
		r = sub_check(mir, &mir->log_copy[i], err);
	for (uint32_t i = 0; !r && i < mir_real_leg_count(mir); i++)
		r = sub_check(mir, &mir->leg[i], err);
	return r;
}

bool mir_tags_have(const char *const *tags, const char *tag)
{
	for (; tags && *tags; tags++)
		if (!strcmp(*tags, tag))
			return true;
	return false;
}
