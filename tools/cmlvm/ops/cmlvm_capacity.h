/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_capacity.h - refusals that come before anything is created. They print their reason. */
#ifndef CM_CMLVM_CAPACITY_H
#define CM_CMLVM_CAPACITY_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Does the cluster already have all the active mirrors that it can? */
bool capacity_lacks_log(void);
/* Would another LV with @legs use up the metadata room that the mirrors of @lv's VG may need? */
bool capacity_lacks_metadata(const struct vg_lv *lv, uint32_t legs, const struct opts *opts);

#endif
