/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_properties.h - the options of lvchange that change a mirror, other than activation. */
#ifndef CM_CMLVM_PROPERTIES_H
#define CM_CMLVM_PROPERTIES_H

#include "tools/cmlvm/types/mirror/cmlvm_syncaction.h"

/* Stock lvm would load a new table for these, with the kernel's own log, beside the other nodes'
 * ours. What is in OPTS_LIVE clvmd changes for all of them. */
#define RELOADING OPTS_LIVE " " OF_DEVICE
#define OPTS_LIVE "permission readahead"
#define OF_DEVICE "persistent major minor"
#define REBUILD "rebuild raidrebuild"
#define OF_RAID REBUILD " " SYNCACTION_OPTS

/*
 * Returns an option that makes the skip flag the user's, or NULL. clvmd clears that flag with the
 * stale marks while the LV has its tag.
 */
const char *skip_tag_removal(const struct opts *opts);

#endif
