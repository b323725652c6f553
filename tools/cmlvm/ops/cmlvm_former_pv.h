/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_former_pv.h - a LUN that has lost its PV label, while another node still maps an LV on it.
 * LVM checks only that no device of this node holds the LUN.
 */
#ifndef CM_CMLVM_FORMER_PV_H
#define CM_CMLVM_FORMER_PV_H

#include "tools/cmlvm/cli/cmlvm_opts.h"

/* Would this command make a new PV of such a LUN? If so, prints the reason. */
bool former_pv_refuses(const struct opts *opts);

#endif
