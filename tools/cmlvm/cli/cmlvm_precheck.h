/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_precheck.h - what stock LVM does with options and settings before it runs any command,
 * for the commands that cmlvm runs in its place.
 */
#ifndef CMLVM_PRECHECK_H
#define CMLVM_PRECHECK_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/*
 * Call this once @command is known to concern a clustered mirror, before changing anything. It
 * checks options and values, loads the settings (cmlvm_settings.h), adds --test to @opts for
 * global/test, and sets up the output (cmlvm_output.h).
 * Returns STOCK_OK, or an exit code after a message.
 */
int precheck_command(const char *command, struct opts *opts);

/* The option or setting that forbids the use of device-mapper, or NULL. */
const char *precheck_dm_disabled_by(const struct opts *opts);
/* If there is one, print that @lv cannot be changed with it, and return true. */
bool precheck_dm_is_refused(const struct vg_lv *lv, const struct opts *opts);

enum device_scope {
	DEVICES_OF_LV, /* for an activation */
	DEVICES_OF_VG, /* for a change of the metadata */
};
/*
 * clvmd finds devices by each node's lvm.conf. If the command selects other devices for @lv, print
 * a refusal and return true.
 */
bool precheck_devices_are_refused(const struct vg_lv *lv, const struct opts *opts,
				  enum device_scope scope);

#endif
