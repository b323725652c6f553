/* SPDX-License-Identifier: GPL-2.0-only */
/* fault_policy.h - what lvm.conf asks a repair to do with a lost leg or log. Pure. */
#ifndef CM_MIRROR_FAULT_POLICY_H
#define CM_MIRROR_FAULT_POLICY_H

#include <string.h>

#define FAULT_POLICY_LEG	"activation/mirror_image_fault_policy"
#define FAULT_POLICY_LOG	"activation/mirror_log_fault_policy"

/* As in LVM, every value except "remove" asks for a replacement. */
static inline bool fault_policy_replaces(const char *policy)
{
	return strcmp(policy, "remove") != 0;
}

#endif
