/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_resize_trial.h - ask LVM which size a resize command means, without clvmd or LV locks. */
#ifndef CMLVM_RESIZE_TRIAL_H
#define CMLVM_RESIZE_TRIAL_H

#include "lib/lvm/lvm_said.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"

#define RESIZE_FS_OPTIONS "resizefs fs fsmode nofsck"

enum resize_outcome { RESIZE_FAILS, RESIZE_SHRINKS, RESIZE_KEEPS, RESIZE_GROWS };

/* Changes and prints nothing. *@size is valid if the LV would shrink or grow. */
enum resize_outcome resize_trial(const char *command, const struct opts *opts,
				 struct lvm_size *size);

#endif
