/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dmdev.h - single device-mapper devices through libdevmapper, with udev's flags as LVM sets them.
 *
 * Every device is one dm_task, also the legs: each step has its own undo, and the mirror's own line
 * needs a word (integrated_flush) that libdevmapper's tree does not emit.
 *
 * Blocks in ioctls, some of which no signal ends: for worker processes. One thread.
 */
#ifndef CM_MIRROR_DMDEV_H
#define CM_MIRROR_DMDEV_H

#include <stdbool.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"
#include "lib/device/device_id.h"

#define DMDEV_UUID_BYTES	129u
#define DMDEV_NAME_BYTES	128u
#define DMDEV_PARAMS_BYTES	4096u

/* Send libdevmapper's own complaints to @fn (a line each) instead of stderr; NULL = drop them.
 * Process-wide. */
void dmdev_log_to(void (*fn)(const char *line));

/* Is it the UUID of a layer of an LV, such as "LVM-...-real"? */
bool dmdev_uuid_has_suffix(const char *dm_uuid);

struct dmdev_info {
	bool exists;
	struct mir_dev dev;
	uint32_t open_count, event_nr;
	bool is_suspended, is_read_only;
	bool has_live_table;
	char name[DMDEV_NAME_BYTES];
	char kernel_name[DMDEV_NAME_BYTES];	/* differs if it is private (private_name.h) */
};

/* Look a device up by dm uuid. Returns 0 (info->exists false when there is none) or -EIO with @err.
 */
int dmdev_info(const char *dm_uuid, struct dmdev_info *info, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same by number; also its uuid. */
int dmdev_info_by_dev(struct mir_dev dev, struct dmdev_info *info, char uuid[DMDEV_UUID_BYTES],
		      struct cm_errmsg *err) CM_MUST_CHECK;

/* The first target of the live table: its type and parameters, and the device's length.
 * Returns 0, -ENOENT (no table, or no device), -EIO. */
int dmdev_table(const char *dm_uuid, char type[32], char params[DMDEV_PARAMS_BYTES],
		uint64_t *len_sect, struct cm_errmsg *err) CM_MUST_CHECK;
/* Whether that target has this type. False if there is none. */
bool dmdev_is_type(const char *dm_uuid, const char *type);

/* The status line of the first target. It waits for no I/O. */
bool dmdev_status(const char *dm_uuid, char params[DMDEV_PARAMS_BYTES]);
/* The same, but a thin pool commits first. */
bool dmdev_status_flushing(const char *dm_uuid, char params[DMDEV_PARAMS_BYTES]);

/*
 * The errors of a mirror's legs since its live table was loaded, as masks of table positions: those
 * with read errors only, and those with other errors. Both are 0 if the status cannot be read.
 */
void dmdev_leg_errors(const char *dm_uuid, uint32_t *read_errors, uint32_t *write_errors);

struct dmdev_area {
	uint64_t start_sect, end_sect;
};

/*
 * The areas of a linear or striped device, in sectors of it: each segment, and in it each stripe,
 * may lie on a disk of its own. Returns how many, at least one (empty, at sector 0) and at most
 * @count; those behind are left out.
 */
uint32_t dmdev_areas(struct mir_dev dev, struct dmdev_area *area, uint32_t count);

struct dmdev_target {
	uint64_t start_sect, len_sect;
	const char *type, *params;
};

struct dmdev_create {
	const char *dm_name, *dm_uuid;
	bool is_hidden;		/* a part: /dev/mapper only, no scanning rules */
	bool is_snapshot;	/* links such as /dev/disk/by-uuid stay with the origin */
	bool is_unprobed;	/* udev reads nothing from it, and keeps its links */
	bool is_read_only;
	bool has_minor;
	uint32_t minor;
	uint32_t target_count;
	const struct dmdev_target *target;
	uint32_t *cookie; /* udev cookie shared by a group of calls, 0 at first; wait with
			     dmdev_udev_wait(). For NULL, see dmdev_link_wait(). */
};

/*
 * Create, load and resume. On an error nothing is left of it.
 * Returns 0 and *dev; -EEXIST (the name is taken by another device); -EIO with what the kernel
 * refused in @err.
 */
int dmdev_create(const struct dmdev_create *create, struct mir_dev *dev,
		 struct cm_errmsg *err) CM_MUST_CHECK;
/* The same in steps, with dmdev_load() in between; the targets are ignored. 0 or -EIO. */
int dmdev_create_empty(const struct dmdev_create *create, struct cm_errmsg *err) CM_MUST_CHECK;
int dmdev_start(const struct dmdev_create *create, struct mir_dev *dev,
		struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * The name @dm_name is wanted for @dm_uuid. Another device that has it, and is still in use, is
 * called NAME-old from now on, NAME-old2, ... 0 (also when there is none) or -EIO.
 */
int dmdev_name_free(const char *dm_name, const char *dm_uuid, uint32_t *cookie,
		    struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Have the device that @info was read of called @dm_name, as dmdev_name_free() if another one is.
 * It may be suspended. 0 (also when it is called so) or -EIO.
 */
int dmdev_rename(const struct dmdev_info *info, const char *dm_name, const char *dm_uuid,
		 bool is_hidden, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

/* Have the kernel read ahead that many sectors. What it does not take it keeps as it was. */
void dmdev_read_ahead(struct mir_dev dev, uint32_t read_ahead_sect);

/*
 * Remove a device, by uuid. One that is open for a moment only (udev's probes) is tried again for
 * @retry_ms. Returns 0 (also when there is none), -EBUSY with the open count in @err, -EIO.
 */
int dmdev_remove(const char *dm_uuid, uint32_t retry_ms, uint32_t *cookie,
		 struct cm_errmsg *err) CM_MUST_CHECK;

/* The same, but an open device gets an error table, and goes when it is closed. 0 or -EIO. */
int dmdev_remove_forced(const char *dm_uuid, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

/* Does the kernel have this target? It loads the module if it can. */
bool dmdev_has_target(const char *type);
/* In this version or a later one? */
bool dmdev_has_target_version(const char *type, uint32_t major, uint32_t minor);

/*
 * To be asked before a device is made: udev answers for none, and everybody who waits for it hangs,
 * when it cannot write its record of the device below /run/udev.
 * Returns 0, or -ENOSPC with what to do in @err.
 */
int dmdev_udev_has_room(struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Waits until udev has processed the events of *cookie, and sets it to 0. udev reads the device, so
 * it can hang with it, and it never answers for an event that it has timed out. The wait therefore
 * ends after 15 s, or the time given to dmdev_udev_limit(). From then on udev counts as late in
 * this process, and gets one second per call.
 */
void dmdev_udev_wait(uint32_t *cookie);
/*
 * The same for a hidden device that dmdev_create() has made without a cookie, which is less work
 * for udev (scripts/hooks/09-cmirror.rules). It waits for the link in /dev/mapper.
 */
void dmdev_link_wait(const char *dm_name, struct mir_dev dev);
void dmdev_udev_limit(unsigned int wait_s);
bool dmdev_udev_is_late(void);

/* Load a new inactive table for an existing device. 0 or -EIO. */
int dmdev_load(const char *dm_uuid, const struct dmdev_target *target, uint32_t target_count,
	       bool is_read_only, struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Have the part of a mirror run with this table; nothing happens when it does already. Its I/O
 * stands still for a moment. 0 or -EIO.
 */
int dmdev_renew(const char *dm_uuid, const struct dmdev_target *target, uint32_t target_count,
		bool is_read_only, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for targets that the kernel reports as @printed, which has as many. */
int dmdev_renew_as(const struct dmdev_create *device, const struct dmdev_target *printed,
		   struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Replaces the table of a running device, even by an equal one. A single ioctl suspends (noflush)
 * and resumes it, so neither a signal nor the death of the caller leaves it suspended. 0 or -EIO.
 */
int dmdev_swap(const struct dmdev_create *device, struct cm_errmsg *err) CM_MUST_CHECK;
/* Changes @target, with strings from @mem. Returns false for lack of memory. */
struct dm_pool;
typedef bool dmdev_edit_fn(const void *ctx, struct dm_pool *mem, struct dmdev_target *target);
/* dmdev_swap() of a hidden device, with a copy of its live table. @edit may be NULL. */
int dmdev_swap_same(const char *dm_uuid, dmdev_edit_fn *edit, const void *ctx, uint32_t *cookie,
		    struct cm_errmsg *err) CM_MUST_CHECK;
/* Throw the inactive table away. */
int dmdev_clear(const char *dm_uuid, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * noflush, never lockfs (hazards L19, D4). Only in the caller's protected process (L20). 0 or -EIO.
 */
int dmdev_suspend(const char *dm_uuid, struct cm_errmsg *err) CM_MUST_CHECK;
/* A suspend that requeues nothing. A mirror fails the writes that wait for a new table. */
int dmdev_drain(const char *dm_uuid, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same, after a file system on it has been frozen. The resume thaws that. */
int dmdev_freeze(const char *dm_uuid, struct cm_errmsg *err) CM_MUST_CHECK;

/* A cookie made beforehand, for dmdev_resume(): 0 when udev does not run. */
void dmdev_cookie_create(uint32_t *cookie);

/*
 * Resume an LV or its layer; its readahead, which the kernel forgets with a new table, stays.
 * The cookie carries udev's flags: without one the library would have udev take the links in /dev
 * away. It is waited for when nothing is suspended any more (D14). 0 or -EIO.
 */
int dmdev_resume(const char *dm_uuid, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

/* Call @fn for every device whose dm uuid begins with @uuid_prefix. @fn may not create or remove
 * devices. Returns 0 or -EIO. */
int dmdev_each(const char *uuid_prefix, void (*fn)(void *ctx, const char *name, const char *uuid),
	       void *ctx, struct cm_errmsg *err) CM_MUST_CHECK;
/* Likewise for the names that begin with @name_prefix, which saves an ioctl for each other one. */
int dmdev_each_named(const char *name_prefix, const char *uuid_prefix,
		     void (*fn)(void *ctx, const char *name, const char *uuid), void *ctx,
		     struct cm_errmsg *err) CM_MUST_CHECK;
int dmdev_each_containing(const char *name_part, const char *uuid_prefix,
			  void (*fn)(void *ctx, const char *name, const char *uuid), void *ctx,
			  struct cm_errmsg *err) CM_MUST_CHECK;
/* In between, the last two reuse one list, and miss newer devices. Calls may nest. */
void dmdev_list_hold(void);
void dmdev_list_release(void);

/* Send @text to the first target of the live table. 0, or its negative errno with @err. */
int dmdev_message(const char *dm_uuid, const char *text, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same, with the target's answer. */
int dmdev_query(const char *dm_uuid, const char *text, char reply[DMDEV_PARAMS_BYTES],
		struct cm_errmsg *err) CM_MUST_CHECK;

#endif
