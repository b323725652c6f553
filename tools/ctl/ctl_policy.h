/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_policy.h - the verb policy. The functions return as a verb does. */
#ifndef CM_TOOLS_CTL_POLICY_H
#define CM_TOOLS_CTL_POLICY_H

#include "tools/ctl/ctl.h"
#include "tools/ctl/ctl_inventory.h"

verb_fn verb_policy;

/* Replaces the contents of @inventory. */
int policy_read(struct inventory *inventory, const char *vg, struct cm_errmsg *err) CM_MUST_CHECK;

/* Reads the logs, and adds the mirrors with an unfinished copy to the violations. */
void policy_check_copies(struct inventory *inventory);

/* Mirrors the LVs that violate the policy, and leaves @inventory up to date. */
int policy_apply(struct inventory *inventory, const char *vg, struct cm_errmsg *err) CM_MUST_CHECK;
#endif
