/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * kmod.h - what the module dm-log-cmirror tells of an instance, and what it is told, as structs:
 * the core's and the simulator's view of kmod/uapi/cmirror.h, which says what each field and
 * command means.
 *
 * Pure. No bytes: lib/kernel/kmc.c makes messages of them.
 */
#ifndef CM_FORMAT_KMOD_H
#define CM_FORMAT_KMOD_H

#include <stdbool.h>
#include <stdint.h>

#include "base/assert.h"
#include "kmod/uapi/cmirror.h"
#include "lib/format/legs.h"

#define KMOD_CLAIM_BYTES	(CMIRROR_CLAIM_MAX / 8u)

/* A claim's regions: bit i is region lo + i. */
struct kmod_bits {
	uint64_t claim_id;
	uint8_t bits[KMOD_CLAIM_BYTES];
	uint32_t bytes;
	bool is_done;		/* copied only */
};

/* All of an instance, as CMIRROR_CMD_GET tells. Lists hold what there is room for; the rest comes
 * when these have been dealt with. */
struct kmod_look {
	uint64_t luid;
	uint8_t state;		/* enum cmirror_state */
	uint8_t mode;		/* enum cmirror_mode */
	uint32_t ask;		/* CMIRROR_ASK_* */
	uint64_t mark_count;
	uint32_t frozen_count, copied_count, void_count;
	struct kmod_bits frozen[CMIRROR_FREEZES];
	struct kmod_bits copied[CMIRROR_CLAIMS];
	uint64_t voids[CMIRROR_LIST_MAX];
	uint32_t failed_legs, joined_legs;
	int32_t leg_error[LEGS_MAX];		/* of failed_legs; 0 = unknown */
	uint64_t tick;
	bool has_barriers;			/* 0.4.0 has none */
	uint64_t barrier;			/* that is passed, or 0 */
	uint64_t wanted_region;			/* with CMIRROR_ASK_REGION */
	struct cmirror_stats stats;
};

/* Commands that the core has for it. The others are answers: START, STOP_DONE, CTR_DONE. */
enum kmod_push_type {
	KMOD_PUSH_OOS,		/* op, first, bits, bytes */
	KMOD_PUSH_MARKS,	/* first, bits, bytes */
	KMOD_PUSH_MODE,		/* mode, oos_durable, may_balance */
	KMOD_PUSH_FREEZE,	/* claim_id, lo, hi, wait_ms, patience_ms */
	KMOD_PUSH_THAW,		/* claim_id */
	KMOD_PUSH_REGION_OUT,	/* claim_id, region_nr: it has left the claim */
	KMOD_PUSH_CLAIM,	/* claim_id, lo, hi, bits (of the claim), skipped_legs */
	KMOD_PUSH_CLAIM_CUT,	/* claim_id, hi */
	KMOD_PUSH_CLAIM_END,	/* claim_id */
	KMOD_PUSH_LEGS,		/* legs */
};

/* The attributes of CMIRROR_CMD_LEGS. */
struct kmod_legs {
	uint32_t written, current, joining, retry;
	bool keep_marks;
	uint64_t tick, barrier;	/* 0 = left out */
};

struct kmod_push {
	enum kmod_push_type type;
	uint64_t luid;
	uint8_t op;		/* enum cmirror_op */
	uint8_t mode;
	bool oos_durable;
	bool may_balance;
	uint64_t first;		/* multiple of 64 */
	const uint8_t *bits;	/* borrowed for the call */
	uint32_t bytes;
	uint64_t claim_id, lo, hi;
	uint32_t wait_ms, patience_ms;
	uint64_t region_nr;
	uint32_t skipped_legs;
	struct kmod_legs legs;
};

#endif
