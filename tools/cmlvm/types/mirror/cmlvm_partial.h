/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_partial.h - activations in a VG in which LVM treats a PV as missing. */
#ifndef CM_CMLVM_PARTIAL_H
#define CM_CMLVM_PARTIAL_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* True, after a message, if plain LVM's partial activation would hang in the kernel. */
bool partial_activation_is_refused(const struct opts *opts);
/* Before an activation: clears the missing flag of the returned PVs that @lvs need. */
void partial_pvs_restore(const struct vg_lvs *lvs, const struct opts *opts);

#endif
