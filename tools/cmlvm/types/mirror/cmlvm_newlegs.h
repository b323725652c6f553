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
#include "tools/cmlvm/types/mirror/cmlvm_legs.h"

struct newlegs {
	struct args leg, log; /* names of the LVs */
	struct args make; /* as in struct lv_change */
};

/*
 * Plan @leg_count LVs of the mirror's length, each on PVs of its own: those that the arguments of
 * @opts name, else any, as cmlvm_placement.h chooses among them. Linear, or with as many stripes
 * as --stripes says. @with_log: and one with room for the log of a mirror so long, with regions of
 * @legs->region_bytes. Changes nothing.
 *
 * Returns STOCK_OK, or an exit code after one line; newlegs_free() in any case.
 */
int newlegs_plan(const struct vg_lv *lv, const struct legs *legs, unsigned int leg_count,
		 bool with_log, const struct opts *opts, struct newlegs *new);
void newlegs_free(struct newlegs *new);

/*
 * What an unfinished change of @mir has left may take the only room, or a name. clvmd removes that
 * at the start of a change, which is too late for the placement. It creates and adopts new parts
 * under one VG lock, so none that is still wanted can be removed here.
 */
struct mir;
void newlegs_strays_remove(const struct vg_lv *lv, const struct mir *mir, const struct opts *opts);

/* The PVs that the arguments name, each once, by LVM's name and with its ranges. As above. */
int newlegs_named_pvs(const struct vg_lv *lv, const struct opts *opts, struct args *named);

/* ---- for newlegs_plan() and tests ---- */

#define NEWLEGS_STRIPES_MAX 128u /* LVM's limit */

/* How many extents a log needs. 0, with @err: there is no log for such a mirror. */
uint64_t newlegs_log_extents(uint64_t extent_bytes, uint64_t lv_bytes, uint64_t region_bytes,
			  struct cm_errmsg *err);

#endif
