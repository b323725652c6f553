/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_refusals.c - for each array, the active mirrors that keep it from being taken offline. */
#include "lib/report/leg_obstacle.h"
#include "lib/report/overview/merge.h"

#define REFUSALS_LISTED	20U
#define MASK_BITS	32U

static const char *obstacle_of(const struct volume *mirror, const struct view_array *array)
{
	uint32_t chosen = 0, current = 0, images = 0, logs = 0;

	EACH_OF(leg, mirror, leg) {
		uint32_t bit = 1U << (size_t)(leg - mirror->leg) % MASK_BITS;

		EACH_OF(pv, leg, pv)
			chosen |= (*pv)->array == array ? bit : 0;
		current |= leg->standing == STANDING_CURRENT ? bit : 0;
		images |= leg->from->role == ROLE_LOG ? 0 : bit;
		logs |= bit;
	}
	if (mirror->listed)
		logs &= ~(uint32_t)mirror->listed->without_log;
	if (!chosen || !mirror->running)
		return NULL;
	switch (mirror->health) {
	case LV_UNKNOWN:
		return NULL;
	case LV_NO_QUORUM:
		return OBSTACLE_NO_QUORUM;
	case LV_STOPPED:
		return OBSTACLE_STOPPED;
	case LV_NODE_LOST:
		return OBSTACLE_NODE_LOST;
	default:
		return leg_offline_obstacle(current & ~chosen, images, logs);
	}
}

void merge_refusals(struct merge *merge)
{
	EACH_OF(array, merge, array) {
		array->refusals = doc_append(merge->sets, json_array());
		EACH_NAMED(mirror, &merge->mirrors) {
			const char *obstacle = obstacle_of(mirror, array);

			if (obstacle && json_array_size(array->refusals) < REFUSALS_LISTED)
				doc_append(array->refusals,
					   json_sprintf("%s: %s", mirror->name, obstacle));
		}
	}
}
