/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_legs.h - the legs and the log of a mirror: where they are, and which ones the arguments of
 * a command mean.
 */
#ifndef CMLVM_LEGS_H
#define CMLVM_LEGS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/metadata/mir.h"
#include "tools/cmlvm/cli/cmlvm_args.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

struct legs {
	unsigned int leg_count;
	uint64_t extent_count; /* of the mirror, and so of each leg */
	struct args leg_lv; /* names, in order; a linear LV is its own */
	struct args leg_pv; /* device names; a PV that holds parts of two legs is there twice */
	size_t pv_end[MIR_LEGS_MAX]; /* leg i has leg_pv from pv_end[i - 1] to before pv_end[i] */
	struct args log_pv;
	struct args log_copy; /* names of the copies of a mirrored log */
	size_t log_pv_end[MIR_LOGS_MAX]; /* as pv_end */
	struct args failed_pv; /* of the sub-LVs that are being replaced; not allocated from */
	struct args named; /* PVs that the arguments mean */
	const char *unknown; /* the last argument that means none, or NULL */
	uint64_t extent_bytes, lv_bytes;
	uint64_t region_bytes; /* 0 for a linear LV */
	char lv_alloc[16], vg_alloc[16]; /* allocation policies, as lvm(8) calls them */
	struct args lv; /* all LVs of the VG, hidden ones too */
};

/* A linear LV has one leg: itself. STOCK_OK, or an exit code after a message; free in any case. */
int legs_read(const struct vg_lv *lv, const struct opts *opts, struct legs *legs);
/* A leg that is being moved then also counts as being on the move's new PVs. */
void legs_add_destination(const struct vg_lv *lv, const struct opts *opts, struct legs *legs);
void legs_free(struct legs *legs);

/* How many legs lie on the PVs that the arguments name; all, when these name none. */
unsigned int legs_named_count(const struct legs *legs);
/*
 * Which legs leave when @count of them do, as stock lvm has it: the last ones of those that are
 * named, then the last ones of the others. Their names go to @leaving; args_free() it.
 */
void legs_leaving(const struct legs *legs, unsigned int count, struct args *leaving);

/* The copy that stays as a single log: on a named PV, else on one without a leg, else the first.
 * -1: the arguments name other PVs. */
int legs_log_copy_kept(const struct legs *legs);
/* Do the arguments name PVs, and others than those that the log is on? */
bool legs_log_moves(const struct legs *legs);

#endif
