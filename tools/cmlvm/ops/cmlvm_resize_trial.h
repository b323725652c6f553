/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_resize_trial.h - ask LVM which size a resize command means, without clvmd or LV locks. */
#ifndef CMLVM_RESIZE_TRIAL_H
#define CMLVM_RESIZE_TRIAL_H

#include <string.h>

#include "lib/lvm/lvm_said.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"

#define RESIZE_FS_OPTIONS "resizefs fs fsmode nofsck"

enum resize_outcome { RESIZE_FAILS, RESIZE_SHRINKS, RESIZE_KEEPS, RESIZE_GROWS };

/*
 * Changes and prints nothing. *@size is valid if the LV would shrink or grow. A growth may still
 * lack suitable extents.
 */
enum resize_outcome resize_trial(const char *command, const struct opts *opts,
				 struct lvm_size *size);

/* The same for the command as it was typed. */
static inline enum resize_outcome resize_outcome(const struct opts *opts)
{
	return resize_trial(opts->argv[0], opts, &(struct lvm_size){});
}

/* Does LVM find too little room for the command as it was typed? */
bool resize_lacks_room(const struct opts *opts);

/* The value of --size or --extents, or "+" if the command has only PVs or a policy. */
static inline const char *resize_size(const struct opts *opts)
{
	return opts_value(opts, "size") ?: opts_value(opts, "extents") ?: "+";
}

/* Do the words of the command say that the LV gets smaller? */
static inline bool resize_is_reduction(const struct opts *opts)
{
	return !strcmp(opts->argv[0], "lvreduce") || *resize_size(opts) == '-';
}

#endif
