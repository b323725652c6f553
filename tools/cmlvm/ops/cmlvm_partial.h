/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_partial.h - keeps plain LVM from a partial activation that would hang in the kernel. */
#ifndef CM_CMLVM_PARTIAL_H
#define CM_CMLVM_PARTIAL_H

#include "tools/cmlvm/cli/cmlvm_opts.h"

/* Returns true after a message. */
bool partial_activation_is_refused(const struct opts *opts);

#endif
