/* SPDX-License-Identifier: GPL-2.0-only */
/* lvm_plain.h - how to reach lvm2's own program, whose path may belong to lvm.cmirror. */
#ifndef CM_LVM_PLAIN_H
#define CM_LVM_PLAIN_H

#include "lib/lvm/commit_plan.h"

#define LVM_NAME "lvm"
#define LVM_PLAIN_NAME "lvm.plain"
#define LVM_DIVERTED_DIR "/usr/lib/cmirror-diverted" /* as in debian/diversions.sh */

/*
 * The diverted program, or LVM_PATH if there is none. Do not keep the result: diversions change
 * under a running daemon. LVM takes its mode from argv[0], which must be "lvm" or a command.
 */
const char *lvm_plain_path(void);
/* Replaces this process with it, so that no disk that hangs can stop it. Returns with errno. */
void lvm_plain_exec(char *const *argv);

/*
 * Makes `lvm` plain LVM for this process and its descendants. A helper such as fsadm runs while its
 * caller holds locks, so it must not start a second cluster operation. A process that detaches,
 * such as dmeventd, is no descendant.
 */
void lvm_plain_set_inherited(void);
bool lvm_plain_is_inherited(void);

enum extent_use lvm_plain_extent_use(const char *command);

#endif
