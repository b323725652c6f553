/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_commit_check.h - which LVM commands need cmlvm_lock_proxy.h. */
#ifndef CMLVM_COMMIT_CHECK_H
#define CMLVM_COMMIT_CHECK_H

#include "tools/common/cmlvm_lock_proxy.h"

/* Calls lock_proxy_start() if the command @argv could commit with a PV missing, or use a fork. */
bool commit_check_arm(char *const *argv);

#endif
