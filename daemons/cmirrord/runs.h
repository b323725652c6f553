/* SPDX-License-Identifier: GPL-2.0-only */
/* runs.h - the regions of a log as runs of the same three bits, for a dump. */
#ifndef CM_CMIRRORD_RUNS_H
#define CM_CMIRRORD_RUNS_H

#include "lib/core/cmn.h"

/* Regions from <= r < to. */
struct region_run {
	uint64_t from, to;
	bool is_oos, is_marked, is_claimed;
};

/*
 * The longest that begins at @from < region count. @status: of @log, as it is now. Outside of
 * claims it looks at words of bits, not at each region: requests of the kernel wait meanwhile.
 */
struct region_run runs_at(const struct cml *log, const struct cml_status *status, uint64_t from);

#endif
