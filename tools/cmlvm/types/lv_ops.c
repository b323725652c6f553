/* SPDX-License-Identifier: GPL-2.0-only */
/* lv_ops.c - finds the type of an LV. */
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"

const struct lv_ops *lv_ops_of(const struct vg_lv *lv)
{
	if (lv->thin && !lv->was_plain)
		return lv->thin == VG_THIN_POOL ? &pool_ops : &volume_ops;
	if (lv->is_snapshot)
		return &snapshot_ops;
	return lv->is_cow_origin ? &origin_ops : &mirror_ops;
}
