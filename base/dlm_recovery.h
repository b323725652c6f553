/* SPDX-License-Identifier: GPL-2.0-only */
/* dlm_recovery.h - how far a lockspace has recovered. It reads only sysfs, so it never waits. */
#ifndef CM_BASE_DLM_RECOVERY_H
#define CM_BASE_DLM_RECOVERY_H

enum dlm_recovery {
	DLM_RECOVERY_NO_LOCKSPACE,
	DLM_RECOVERY_STOPPED,	/* requests wait in the kernel */
	DLM_RECOVERY_STARTED,
	DLM_RECOVERY_DONE,
};

/* @dir is that of the lockspace, in /sys/kernel/dlm. */
enum dlm_recovery dlm_recovery_read(const char *dir);
bool dlm_is_recovering(const char *dir);

#endif
