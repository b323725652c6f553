/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_newlegs.h - new legs, and a log, for a live mirror.
 *
 * They are ordinary LVs first, inactive and tagged as half made. Here it is decided where; clvmd
 * has stock lvcreate make them, before anybody stops writing.
 */
#ifndef CMLVM_NEWLEGS_H
#define CMLVM_NEWLEGS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "tools/cmlvm_legs.h"

struct newlegs {
	struct args leg, log; /* names of the LVs */
	struct args make; /* as in struct clvmd_change */
};

/*
 * Plan @leg_count LVs of the mirror's length, each on PVs of its own: those that the arguments of
 * @opts name, else any that no leg is on, and rather not the log's. Linear, or with as many stripes
 * as --stripes says. @with_log: and one with room for the log of a mirror so long, with regions of
 * @legs->region_bytes. Changes nothing.
 *
 * Returns STOCK_OK, or an exit code after one line; newlegs_free() in any case.
 */
int newlegs_plan(const struct vg_lv *lv, const struct legs *legs, unsigned int leg_count,
		 bool with_log, const struct opts *opts, struct newlegs *new);
void newlegs_free(struct newlegs *new);

/*
 * The one PV, of those that the arguments of @opts name or else of all without a leg, that has room
 * for a whole leg: its word goes to @on, or nothing. STOCK_OK, or an exit code after one line.
 */
int newlegs_one_pv(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts,
		struct args *on);

/* ---- for newlegs_plan() and tests ---- */

struct newlegs_pv {
	char name[256];
	const char *word; /* as the user named it, perhaps with extents; else @name */
	uint64_t free_count; /* extents */
	bool holds_log;
	bool is_used; /* by a leg, old or new */
};

/*
 * Choose PVs for one leg of @extent_count extents: the first with room for all of it, one without
 * the log if there is any; or else as many as it takes, in the same order. Marks them as used and
 * appends their words. Returns 0, or how many extents are lacking; then nothing is marked.
 */
uint64_t newlegs_pvs_choose(struct newlegs_pv *pv, size_t pv_count, uint64_t extent_count,
			 struct args *words);

#define NEWLEGS_STRIPES_MAX 128u /* LVM's limit */
/*
 * The same for a leg of @stripe_count stripes (<= NEWLEGS_STRIPES_MAX), each on a PV of its own
 * with @extent_count free extents. Returns 0, or how many PVs are lacking; then nothing is marked.
 */
unsigned int newlegs_pvs_choose_striped(struct newlegs_pv *pv, size_t pv_count,
					unsigned int stripe_count, uint64_t extent_count,
					struct args *words);

/*
 * The PV for a log of @extent_count extents: that of the old one, or where there is least room, for
 * a leg needs more, and the last of those, for stock lvm begins with the first; one without a leg,
 * unless the new legs need all of them. NULL: none has room.
 */
const struct newlegs_pv *newlegs_log_pv_choose(const struct newlegs_pv *pv, size_t pv_count,
					 uint64_t extent_count, unsigned int new_leg_count);

/* How many extents a log needs. 0, with @err: there is no log for such a mirror. */
uint64_t newlegs_log_extents(uint64_t extent_bytes, uint64_t lv_bytes, uint64_t region_bytes,
			  struct cm_errmsg *err);

#endif
