/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_components.h - sub-LVs that were activated by themselves, for a look at a leg or a log.
 *
 * LVM deactivates them with their VG, but not with an LV that the command names.
 */
#ifndef CMLVM_COMPONENTS_H
#define CMLVM_COMPONENTS_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Call this once the command has deactivated @lvs. Returns an exit code. */
int components_deactivate(const struct vg_lvs *lvs, const struct opts *opts);

#endif
