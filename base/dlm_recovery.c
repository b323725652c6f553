/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/dlm_recovery.h"

#include <stdlib.h>

#include "base/sysfs.h"

#define DLM_RS_DONE	0x40UL

enum dlm_recovery dlm_recovery_read(const char *dir)
{
	unsigned long status;
	char text[16];

	if (!cm_sysfs_line(text, sizeof(text), "%s/recover_status", dir))
		return DLM_RECOVERY_NO_LOCKSPACE;
	status = strtoul(text, NULL, 16);
	if (status & DLM_RS_DONE)
		return DLM_RECOVERY_DONE;
	return status ? DLM_RECOVERY_STARTED : DLM_RECOVERY_STOPPED;
}

bool dlm_is_recovering(const char *dir)
{
	enum dlm_recovery recovery = dlm_recovery_read(dir);

	return recovery == DLM_RECOVERY_STOPPED || recovery == DLM_RECOVERY_STARTED;
}
