/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * log_init.h - logs while nobody runs them: a fresh one on the log LV of a mirror that was never
 * active (hazard L17), and what is in sync when a mirror changes its legs or its log (L12, L24).
 *
 * The extents may hold an older log with valid bits, even an old superblock of ours with good
 * checksums: nothing that lies there is believed. For worker processes; blocks.
 */
#ifndef CM_MIRROR_LOG_INIT_H
#define CM_MIRROR_LOG_INIT_H

#include "base/bits.h"
#include "lib/metadata/mir.h"
#include "lib/mirror/mir_line.h"

enum log_start {
	LOG_START_RESYNC,	/* the first leg has data that the others need */
	LOG_START_EMPTY,	/* never written: all legs are current, but no region is in sync */
	LOG_START_NOSYNC,	/* all regions are in sync; said once here and nowhere else (L14) */
};

/*
 * Zero each log copy, write a classic log (the kernel's `disk` format) as @start says, and flush.
 * Only a log that is not contiguous is activated for that. The caller holds the LV's
 * lock. With a mirrored log, legs on missing PVs start as failed, or as offline if they are in the
 * mask @offline. The first leg must be present.
 *
 * Returns 0 (a core log has nothing to write: 0), or with @err:
 *   -EPERM     not tagged MIR_TAG_NEW: its bits may be somebody's truth
 *   -EBUSY     the mirror or its log is active
 *   CM_E_DISK_SPACE, CM_E_DISK_GEOMETRY  the log LV is too small, or there are too many regions
 *   -ENODEV, -ESTALE, -EIO  the devices
 * On an error the log LV is inactive again.
 */
int log_init(const struct mir *mir, enum log_start start, uint32_t offline,
	     struct cm_errmsg *err) CM_MUST_CHECK;

/* Below, @copies is a mask of mir->log_copy. Their devices must exist. */
#define LOG_COPIES_ALL UINT32_MAX

/*
 * What does the log say, now that every node has suspended @mir? *oos: the regions that are out of
 * sync in any of @copies; bits_free(). All of them, if the last node did not write the kernel's
 * header back.
 * Returns 0, or with @err -EIO and other errno of the device, -ENOMEM.
 */
int log_look(const struct mir *mir, uint32_t copies, struct bits *oos,
	     struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * The same from cmirrord's own bitmap, for a log that a stale leg has kept from being exported.
 * Returns false, without *oos, unless all nodes have left it cleanly and every page is valid.
 */
bool log_look_unexported(const struct mir *mir, uint32_t copies, struct bits *oos);

enum log_erase {
	LOG_ERASE_NOTHING,
	LOG_ERASE_RECORDS,	/* only the first leg stays current: the caller checks that it is */
	LOG_ERASE_ALL,		/* a new copy, whose extents may hold another log */
};

/*
 * Write a log of @mir that says so. A torn write leaves a log of which nothing is believed. As
 * above, and CM_E_DISK_SPACE, CM_E_DISK_GEOMETRY.
 */
int log_tell(const struct mir *mir, uint32_t copies, const struct bits *oos, enum log_erase erase,
	     struct cm_errmsg *err) CM_MUST_CHECK;
/* The same with all regions in sync, or none. */
int log_tell_all(const struct mir *mir, uint32_t copies, bool is_in_sync, enum log_erase erase,
		 struct cm_errmsg *err) CM_MUST_CHECK;

/* After log_tell(): records that the present legs are equal in the out-of-sync regions too. */
int log_set_legs_equal(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;
/* After log_tell(): records that every leg has every write, for a log without leg records. */
int log_set_legs_current(const struct mir *mir, uint32_t copies,
			 struct cm_errmsg *err) CM_MUST_CHECK;

/* Has the log of @mir room for its regions? 0, or with @err: -E2BIG (more than any log takes),
 * CM_E_DISK_SPACE (than its log LV), CM_E_DISK_GEOMETRY. Pure. */
int log_check_room(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;

/* The writing, and the looking, alone: an open block device or file of @dev_bytes bytes. 0 or
 * negative. For log_init() and tests. */
int log_init_fd(int fd, uint64_t dev_bytes, uint64_t region_count, uint32_t region_size_sect,
		bool is_in_sync, struct cm_errmsg *err) CM_MUST_CHECK;
int log_look_fd(int fd, uint64_t dev_bytes, uint64_t region_count, uint32_t region_size_sect,
		struct bits *oos, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
