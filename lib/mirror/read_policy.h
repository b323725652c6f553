/* SPDX-License-Identifier: GPL-2.0-only */
/* read_policy.h - which legs of a mirror a node should read. Pure. */
#ifndef CM_MIRROR_READ_POLICY_H
#define CM_MIRROR_READ_POLICY_H

#include "lib/metadata/mir.h"

/*
 * A write-mostly leg is recorded as this tag on the mirror, followed by the leg's UUID. LVM sets
 * its own flag for raid1 only; a tag is kept by every LVM version, and the UUID survives renames.
 */
#define READ_POLICY_TAG "cmirror_writemostly="

enum read_policy { READ_NORMAL, READ_PREFERRED, READ_WRITEMOSTLY };

const char *read_policy_name(enum read_policy policy);
enum read_policy read_policy_from_name(const char *name);	/* READ_NORMAL if unknown */

/*
 * A leg is preferred if every PV under it has the tag @pv_tag ("": none). Write-mostly comes first,
 * because it is a statement about the disk, for all nodes.
 */
enum read_policy read_policy_of(const struct mir *mir, uint32_t leg, const char *pv_tag);

#endif
