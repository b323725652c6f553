/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_lvm_checks.h - safety checks of newer LVM that clvmd would otherwise bypass, because it
 * loads tables itself and runs LVM without device-mapper. Each check is made by the installed LVM,
 * in test mode, so its rules are those that apply to any other LV.
 *
 * For worker processes, before the mirror is suspended.
 */
#ifndef CM_CLVMD_WORK_LVM_CHECKS_H
#define CM_CLVMD_WORK_LVM_CHECKS_H

#include "daemons/clvmd/worker/work.h"

/*
 * Refuse the command w->words if it would truncate the file system on the mirror, unless it has
 * --fs=ignore. @size is the result of its trial. The mirror is active here and the VG is locked.
 * Returns 0; -EINVAL for --fs=checksize if this LVM has no such check; errors of work_vg_run().
 */
int work_check_file_system(const struct work *w, const struct lvm_size *size,
			   struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Refuse if the VG of w->mir requires a persistent reservation (vgchange --setpersist) that this
 * node has not started. Returns 0 or errors of work_vg_run().
 */
int work_check_reservation(const struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
