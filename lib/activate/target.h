/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * target.h - the module's target "cmirror", as dm-log-cmirror(4) describes it: loading it, its
 * messages, and what /proc/cmirror says of its legs. Needs root. Nothing here waits for I/O.
 */
#ifndef CM_MIRROR_TARGET_H
#define CM_MIRROR_TARGET_H

#include <stdio.h>

#include "lib/mirror/mir_line.h"
#include "lib/mirror/read_policy.h"

#define TARGET_BAD_RANGES 8u

struct target_range {
	uint64_t start_sect;
	uint64_t len_sect;
};

/* Counts are since the table was loaded. */
struct target_leg {
	enum read_policy policy;
	uint64_t reads, timed_reads, timed_ns;
	uint64_t read_errors, write_errors, rewrites;
	uint64_t recent_us;	/* read latency; 0 = no read was timed lately */
	bool is_alive;		/* its health is 'A' */
	uint64_t slow_write_us;	/* 0 = its writes are not slow */
	bool is_slow;		/* reads avoid it */
	bool is_newly_slow;	/* no later read has confirmed that */
	uint32_t bad_count;
	struct target_range bad[TARGET_BAD_RANGES];	/* unreadable, and not yet dealt with */
};

struct target_status {
	bool is_balancing;
	bool needs_resume;	/* a suspend was interrupted, which stops the resync */
	bool can_copy_buffers, copies_buffers;
	uint32_t unreadable_legs;	/* the current ones, if none can serve the resync */
	uint64_t unreadable_sect;
	uint32_t leg_count;	/* 0: the device does not run the target */
	struct target_leg leg[MIR_LEGS_MAX];
};

/* The type with which to load the mirror line @params. The kernel prints both as "mirror". */
const char *target_type_for(const char *params);

void target_status_read(struct mir_dev mirror, struct target_status *status);
void target_status_by_uuid(const char *dm_uuid, struct target_status *status);
/* The same from the text in @file. Unknown words are skipped. */
void target_status_parse(FILE *file, struct mir_dev mirror, struct target_status *status);
/* For many mirrors, in a process that ends soon: the index is never freed. It may be NULL. */
struct dm_hash_table *target_index_read(void);
void target_status_find(struct dm_hash_table *index, struct mir_dev mirror,
			struct target_status *status);
bool target_has_bad_ranges(const struct target_status *status);

/* Messages. Each returns 0, or -EIO with @err. */
int target_set_policies(const char *dm_uuid, const struct target_status *wanted,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* Sends none if @status has that setting already, or lacks it. */
int target_set_copying(const char *dm_uuid, const struct target_status *status, bool copies,
		       struct cm_errmsg *err) CM_MUST_CHECK;
/* @result: "rewritten", "readable" or "failed". */
int target_resolve_range(const char *dm_uuid, uint32_t leg, struct target_range range,
			 const char *result, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
