/* SPDX-License-Identifier: GPL-2.0-only */
/* work_parts.c - do the parts of a running mirror answer on this node? */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/mirror/extent_map.h"

int work_parts_read(const struct mir_live *live, void (*failed)(void *ctx, struct mir_dev dev,
								const char *dm_name, int r),
		    void *ctx)
{
	char uuid[DMDEV_UUID_BYTES];
	struct cm_errmsg ignored;
	struct dmdev_info info;

	for (uint32_t i = 0; i < mir_live_sub_count(live); i++) {
		struct mir_dev dev = mir_live_sub_at(live, i);
		int r = leg_io_read(dev);

		if (!r && extent_map_has_copy(dev))
			r = -ENODEV;
		if (!r)
			continue;
		if (dmdev_info_by_dev(dev, &info, uuid, &ignored))
			info.name[0] = '\0';
		failed(ctx, dev, info.name, r);
	}
	return 0;
}

static void name_add(void *ctx, struct mir_dev dev, const char *dm_name, int r)
{
	char *names = ctx;
	size_t len = strlen(names);

	(void)dev;
	(void)r;
	(void)snprintf(names + len, CVW_TEXT_BYTES - len, "%s%s", len ? " " : "", dm_name);
}

int work_parts_lost(const struct mir_live *live, char names[CVW_TEXT_BYTES])
{
	names[0] = '\0';
	return work_parts_read(live, name_add, names);
}

void work_parts_missing(const struct mir *mir, char names[CVW_TEXT_BYTES])
{
	names[0] = '\0';
	for (uint32_t i = 0; i < mir_sub_count(mir); i++) {
		const struct mir_sub *sub = mir_sub_at(mir, i);

		if (!mir_sub_is_complete(sub))
			name_add(names, (struct mir_dev){ 0 }, sub->dm_name, 0);
	}
}

bool work_parts_first_fails(const struct mir_live *live)
{
	struct mir_live first = { .leg_count = 1, .leg = { live->leg[0] } };
	char name[CVW_TEXT_BYTES];

	return live->leg_count && !work_parts_lost(&first, name) && *name;
}
