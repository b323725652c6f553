/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_store_room.h - where the extension @opts of a snapshot's store finds room. The trials run
 * the command as clvmd would, print nothing and change nothing.
 */
#ifndef CMLVM_STORE_ROOM_H
#define CMLVM_STORE_ROOM_H

#include "lib/daemon/lv_change.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Does it succeed as it is? LVM's messages are kept. */
bool store_room_fits(const struct vg_lv *lv, const struct opts *opts);

/* The arguments that keep an unmirrored store on its array, if it fits there; args_free() them. */
struct args store_room_arguments(const struct vg_lv *lv, const struct opts *opts);

/*
 * Would it succeed without the move of the mirrored @store, and with only one current leg? Then
 * @change removes the others. A leg whose own array has the room is preferred.
 */
bool store_room_find_leg(const struct vg_lv *store, const struct opts *opts,
			 struct lv_change *change);

#endif
