/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fs_freeze.h - freezes the file systems on an LV for the length of a change, also those that lie
 * on LUKS, partitions or other devices above it.
 *
 * A freeze cannot be interrupted, and may wait for a repair that needs the worker's lock file. A
 * child process therefore does it, and thaws when the worker says so or ends. It holds a lock on
 * the file DM_UUID.frozen meanwhile, so a file without a lock shows that it was killed.
 *
 * A file system can span several LVs. The children that need it frozen share a lock on the file
 * fs-MAJOR:MINOR, and the last of them thaws it. That file is not empty if the freeze is clvmd's.
 */
#ifndef CM_CLVMD_FS_FREEZE_H
#define CM_CLVMD_FS_FREEZE_H

#include "base/assert.h"
#include "base/err.h"

/* What a node's freeze does to the other nodes. */
enum freeze_reach {
	FREEZE_LOCAL,
	FREEZE_SOME_NODES,	/* a GFS2 lies above the LV, and so may other file systems */
	FREEZE_ALL_NODES,	/* the LV itself holds a GFS2 */
};

typedef int freeze_check_fn(const char *dm_uuid, struct cm_errmsg *err);

/*
 * On every node, before any of them freezes. Waits briefly for GFS2 to thaw, so that one which is
 * frozen later is so by this change or the administrator.
 *
 * GFS2 counts free blocks per node, and its freeze does not add them to the total that fsck checks.
 * This has it do so repeatedly until fs_thaw(). Blocks that are allocated in the last moment can
 * still be missing from it.
 */
void fs_freeze_prepare(const char *dm_uuid);
/*
 * Freezes the file systems that are mounted writable here, and writes back the devices' caches.
 * One that the administrator has frozen stays so. Returns 0, -ETIMEDOUT or another errno. While it
 * waits it calls @check, which may be NULL, and gives up with the first error of that.
 */
int fs_freeze(const char *dm_uuid, freeze_check_fn *check, enum freeze_reach *reach,
	      struct cm_errmsg *err) CM_MUST_CHECK;
/* Only flushes the device, with the same time limit. Not during a freeze. */
int fs_flush(const char *dm_uuid, struct cm_errmsg *err) CM_MUST_CHECK;
/* Ends this process's freeze, if any. A thaw needs I/O, so this does not wait for it. */
void fs_thaw(const char *dm_uuid);
/* Likewise for every freeze whose process was killed. */
void fs_thaw_abandoned(void);
/* By a change. Reads only /run. */
bool fs_is_frozen(const char *dm_uuid);

#endif
