/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_create.h - the steps of lvcreate -s, in their order, for one snapshot or each of a
 * set. Those that return int return an exit code, and have printed any error.
 */
#ifndef CMLVM_SNAPSHOT_CREATE_H
#define CMLVM_SNAPSHOT_CREATE_H

#include "lib/daemon/lv_change.h"
#include "tools/cmlvm/types/snapshot/cmlvm_origin.h"

struct creation {
	const struct opts *opts;	/* its arguments are the origin, and any PVs */
	char name[2 * VG_NAME_MAX];	/* in place of --name, or "" */
	struct origin origin;
	struct vg_lv lv;
	uint32_t chunk_sect;
	uint64_t extents;	/* of the store; 0: as given */
	uint64_t extent_count;	/* of the store, in either case */
	uint32_t legs;		/* of a mirrored store, or 0 */
	bool has_given_legs;	/* the command has chosen them */
	struct args pvs;	/* to use, if an array is offline and the command names none */
	char action[VG_NAME_MAX + 32];
};

/* Returns whether it has waited, so that the LVs may have changed. */
bool creation_await_turn(const char *vg);
/* Takes -m out of @opts, so call it once. */
int creation_read_legs(struct creation *c, const struct vg_lv *lv, struct opts *opts);
/* Without -m, the origin @lv and the policy decide. */
void creation_choose_legs(struct creation *c, const struct vg_lv *lv);
/* Refuses the mirrored stores among @count creations, if the cluster cannot run them. */
int creations_check_mirrors(const struct creation *c, size_t count);
bool creation_refuses_options(const struct vg_lv *lv, const struct opts *opts);
/* Needs c->origin. Changes nothing. The caller frees c->pvs. */
int creation_check(struct creation *c);
/* Could this node run the origin with this snapshot in shared mode? Needs c->origin. */
bool creation_can_be_shared(const struct creation *c);
/* @change points into @c. */
int creation_change(struct creation *c, struct lv_change *change);

#endif
