/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * report_targets.c - finds the mirrors that a brief report need not ask the kernel about, from
 * /proc/cmirror and one list of the mapped devices.
 */
#include <libdevmapper.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "base/timed_call.h"
#include "lib/activate/target.h"
#include "lib/device/dm_events.h"
#include "lib/device/private_name.h"
#include "lib/report/report_int.h"

struct report_targets {
	struct dm_hash_table *index;	/* in the child */
	uint32_t count;
	struct target_summary {
		char dm_name[REPORT_NAME_BYTES];	/* first, for by_name() */
		uint32_t sound;		/* a mask of the legs that are neither failed nor slow */
	} at[REPORT_MIRRORS_MAX];
};

static int by_name(const void *a, const void *b)
{
	return strcmp(a, b);
}

static void device_add(void *ctx, const struct dm_events_device *device)
{
	struct report_targets *targets = ctx;
	struct target_summary *summary;
	struct target_status status;

	target_status_find(targets->index,
			   (struct mir_dev){ major(device->dev), minor(device->dev) }, &status);
	if (!status.leg_count || targets->count == REPORT_MIRRORS_MAX)
		return;
	summary = &targets->at[targets->count++];
	report_text(summary->dm_name, sizeof(summary->dm_name), private_name_strip(device->name));
	for (uint32_t i = 0; i < status.leg_count; i++)
		if (status.leg[i].is_alive && !status.leg[i].is_slow &&
		    !status.leg[i].slow_write_us)
			summary->sound |= leg_bit(i);
}

static int child_run(struct report_targets *targets, const struct report_ask *ask)
{
	report_kernel_lock(ask);
	targets->index = target_index_read();
	if (targets->index)
		dm_events_each(dm_events_arm(-1), device_add, targets);
	qsort(targets->at, targets->count, sizeof(*targets->at), by_name);
	return 0;
}

struct report_targets *report_targets_read(const struct report_ask *ask)
{
	struct report_targets *targets = shared_memory_alloc(sizeof(*targets));
	static struct timed_call call;
	struct time_limit limit;

	if (!targets)
		return NULL;
	if (timed_call_fork(&call))
		timed_call_return(&call, child_run(targets, ask));
	limit = report_kernel_limit(ask);
	if (!timed_call_finish(&call, &limit))
		return targets;
	report_targets_free(targets);
	return NULL;
}

void report_targets_free(struct report_targets *targets)
{
	shared_memory_free(targets, sizeof(*targets));
}

bool report_targets_confirm(const struct report_targets *targets,
			    const struct report_mirror *mirror)
{
	const struct target_summary *summary = bsearch(mirror->dm_name, targets->at, targets->count,
						       sizeof(*targets->at), by_name);

	if (!mirror->has_leg_states)
		return false;
	if (!summary)	/* dm-mirror */
		return mirror->health >= REPORT_HEALTH_LEG_FAILED;
	for (uint32_t i = 0; i < mirror->leg_count; i++)
		if (!report_leg_is_out(&mirror->leg[i]) && !(summary->sound & leg_bit(i)))
			return false;
	return true;
}
