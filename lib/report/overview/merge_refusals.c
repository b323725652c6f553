/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_refusals.c - for each array, the active mirrors that keep it from being taken offline. */
#include "lib/report/leg_obstacle.h"
#include "lib/report/overview/merge.h"

#define REFUSALS_LISTED	20U
#define MASK_BITS	32U

static bool is_on(const struct merge *merge, const json_t *leg, const json_t *array)
{
	DOC_EACH(pv, doc_get(leg, "pvs"))
		if (doc_get(merge->pv_arrays, doc_string(pv)) == array)
			return true;
	return false;
}

static const char *obstacle_of(const struct merge *merge, const json_t *source, const json_t *array)
{
	const json_t *mirror = doc_get(source, "entry"), *listed = doc_get(source, "listed");
	uint32_t chosen = 0, current = 0, images = 0, all = 0;

	DOC_EACH(leg, doc_get(mirror, "legs")) {
		uint32_t bit = 1U << leg_nr % MASK_BITS;

		chosen |= is_on(merge, leg, array) ? bit : 0;
		current |= doc_is(leg, "state", "current") ? bit : 0;
		images |= doc_is(leg, "role", "log") ? 0 : bit;
		all |= bit;
	}
	if (!chosen || !json_array_size(doc_get(mirror, "active_on")) ||
	    doc_is(mirror, "health", "unknown"))
		return NULL;
	if (doc_is(mirror, "health", "no-quorum"))
		return OBSTACLE_NO_QUORUM;
	if (doc_is(mirror, "health", "stopped"))
		return OBSTACLE_STOPPED;
	if (doc_is(mirror, "health", "node-lost"))
		return OBSTACLE_NODE_LOST;
	return leg_offline_obstacle(current & ~chosen, images,
				    all & ~(uint32_t)doc_number(listed, "without_log"));
}

void merge_refusals(struct merge *merge)
{
	DOC_EACH_MEMBER(array, merge->arrays) {
		json_t *refusals = doc_set(array, "offline_refusals", json_array());

		DOC_EACH_MEMBER(source, doc_get(merge->sources, "mirrors")) {
			const char *obstacle = json_array_size(refusals) < REFUSALS_LISTED ?
					       obstacle_of(merge, source, array) : NULL;

			if (obstacle)
				doc_append(refusals, json_sprintf("%s: %s", DOC_KEY(source),
								  obstacle));
		}
	}
}
