/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_run.h - what the commands that take names of LVs have in common: look the LVs up, and
 * become the stock command unless one of them is a clustered mirror.
 */
#ifndef CMLVM_RUN_H
#define CMLVM_RUN_H

#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

struct run_command {
	bool takes_vgs; /* its names, tags and selection are of VGs */
	/* Has it nothing to do with us, whatever the LVs are? Help, version and an activation word
	 * that lvm does not know are seen to already. */
	bool (*is_stock)(const struct opts *opts);
	/* Must it be refused before anything is done? Prints why. NULL: never. */
	bool (*is_refused)(const struct vg_lvs *lvs, const struct opts *opts);
	/* Is it all for stock lvm, though some are ours? NULL: never. */
	bool (*leaves)(const struct vg_lvs *lvs, const struct opts *opts);
	/* Do it. At least one LV is ours. Returns the exit code. */
	int (*run)(const struct vg_lvs *lvs, const struct opts *opts);
};

/*
 * Run it with argv[0] as the name of the stock command. Names that stock lvm does not find are told
 * in its words, and the rest is done, as stock lvm does. Returns the exit status, or does not
 * return (stock lvm took over).
 */
int run_command(const struct run_command *command, struct opts *opts);

/* Run stock @command with the options of @opts but @without, on the LVs of @lvs that are not ours.
 */
int act_stock_rest(const char *command, const struct opts *opts, const char *without,
		   const struct vg_lvs *lvs);

/* These carry out --refresh, and any --activate, for an LV of ours. They return an exit code. */
int run_refresh(const struct vg_lv *lv, const struct opts *opts);
int run_activate(const struct vg_lv *lv, const struct opts *opts);

#endif
