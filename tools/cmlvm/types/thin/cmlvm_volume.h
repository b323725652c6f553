/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_volume.h - starts, stops and locks the volumes of an open pool, here and on other nodes.
 *
 * A volume has a device only while this node holds its lock. The functions that return int return
 * an exit code, after a message.
 */
#ifndef CM_CMLVM_VOLUME_H
#define CM_CMLVM_VOLUME_H

#include "tools/cmlvm/ops/cmlvm_users.h"
#include "tools/cmlvm/types/thin/cmlvm_pool.h"

/* Returns the volume @dm_uuid in p->pool, or NULL after a message. */
const struct thin_volume *pool_volume(const struct open_pool *p, const char *dm_uuid);
/* Locks that volume for this node, and reads the metadata again. */
int pool_volume_lock(struct open_pool *p, const char *dm_uuid, bool is_exclusive);
/* Locks and starts it. With @stands_by, the pool stays where it is. */
int pool_volume_activate(struct open_pool *p, const char *dm_uuid, bool is_exclusive,
			 bool stands_by);
/* Deactivates it. */
int pool_volume_release(struct open_pool *p, const char *dm_uuid);

/* Locks it exclusively, and removes its device. */
int pool_volume_stop(struct open_pool *p, const char *dm_uuid);
/* Returns its entry in the record, which is zeroed if it is inactive here. */
struct pool_volume pool_volume_state(const struct open_pool *p, const char *dm_uuid);
/* Returns it to that state, if it still exists. */
int pool_volume_restore(struct open_pool *p, const char *dm_uuid, const struct pool_volume *before);
/* Copies its name in @text, because another node may have renamed it. Returns 0 or -errno. */
int pool_volume_name(const struct open_pool *p, const char *dm_uuid, const char *text,
		     char name[VG_NAME_MAX], struct cm_errmsg *err);

/* ---- These concern other nodes, and must not run while a pool is open. ---- */

int volume_others_list(const struct vg_lv *lv, bool takes_all, struct lv_users *others);
/* Runs lvchange with @option on @node. */
int volume_change_on(const struct lv_user *node, const struct vg_lv *lv, const char *option);
/* The same on those that have @lv active, or with @on_all on all. */
int volume_others_change(const struct vg_lv *lv, bool on_all, const char *option);
int volume_others_stop(const struct vg_lv *lv);
/*
 * The options of lvchange -a mean what they do for a mirror. Only a plain "y" is exclusive, as in
 * LVM, unless the VG's policy makes volumes in place of mirrors.
 */
bool volume_is_asked_exclusive(struct vg_policy policy, const char *activate);
/* After its activation here, activates @lv on the other nodes if that option says so. */
int volume_share(const struct vg_lv *lv, const char *activate);

#endif
