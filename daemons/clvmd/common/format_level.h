/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * format_level.h - the log format on which the cluster has last agreed: 1 since a node objected to
 * format 2, and 2 since all configured nodes accepted it. LOG_FORMAT_UNKNOWN before either.
 * It stands in for the nodes that are down (doc/internals/clvmd.md).
 */
#ifndef CM_CLVMD_FORMAT_LEVEL_H
#define CM_CLVMD_FORMAT_LEVEL_H

#include <stdbool.h>
#include <stdint.h>

#include "daemons/clvmd/common/worker_lines.h"

#define FORMAT_LEVEL_KEY "level="	/* follows an offer of format 2 */

/* The offers of one membership. Zero at first, except for @members. */
struct format_tally {
	uint32_t members, configured;
	uint32_t objections, consents;
	uint32_t level_count;	/* consents that name a level; older releases do not */
	uint32_t level;		/* the lowest of those that is known */
};

/* Counts "FORMAT CONFIGURED_NODES TEXT". Returns TEXT, or NULL for a consent. */
const char *format_tally_add(struct format_tally *tally, const char *offer);
/* All configured nodes accept format 2. */
bool format_tally_is_unanimous(const struct format_tally *tally);
/* The level to remember, or LOG_FORMAT_UNKNOWN to keep the present one. */
uint32_t format_tally_level(const struct format_tally *tally);
/* For a single log: 1, 2, LOG_FORMAT_PRESUMED or LOG_FORMAT_UNKNOWN. */
uint32_t format_tally_format(const struct format_tally *tally);
bool format_tally_allows_mirrored_log(const struct format_tally *tally);

/* This node's level. Can block on the state directory. */
uint32_t format_level_read(void);
/* Writes it to the run directory. 0 or a negative errno. */
int format_level_cache(uint32_t level);
/* Copies it from there to the state directory, which can block. 0 or a negative errno. */
int format_level_store(void);

#endif
