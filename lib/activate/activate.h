/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * activate.h - the devices of one mirror on this node: up in steps that can each be undone, and
 * down.
 *
 * The order, and who speaks to cmirrord in between, is the caller's (clvmd's work_up.c):
 * log LV - preflight - legs - mirror. For worker processes; blocks.
 */
#ifndef CM_MIRROR_ACTIVATE_H
#define CM_MIRROR_ACTIVATE_H

#include "lib/activate/leg_devices.h"
#include "lib/metadata/mir.h"
#include "lib/mirror/mir_line.h"

struct act { /* zeroed by act_init(); what is up belongs to it until act_undo() */
	const struct mir *mir;
	struct mir_devs devs;
	bool is_mirror_up;
	uint32_t logs_up, legs_up;
	uint32_t cookie;
	uint32_t deadline_s;	/* of the guards in new tables of sub-LVs (guard.h); 0 = none */
	bool awaits_links;	/* new sub-LVs get no cookie; see dmdev_link_wait() */
	/* A sub-LV whose PV cannot be read gets an error table. */
	bool allows_missing;
	uint32_t missing;	/* those sub-LVs, as a mask in the order of mir_sub_at() */
	struct mirror_table table;	/* that was loaded last */
	struct cm_errmsg warning;	/* about an old name, no pad or a short PV; or "" */
};

void act_init(struct act *act, const struct mir *mir);

/* Each: 0; -ENODEV, -ESTALE (physical volumes); -EBUSY (a part of that uuid exists and is open);
 * -EEXIST; -EIO. What a failed step had made is gone again. */
int act_log_up(struct act *act,
	       struct cm_errmsg *err) CM_MUST_CHECK; /* nothing to do with a core log */
int act_legs_up(struct act *act, struct cm_errmsg *err) CM_MUST_CHECK;
/* Create the mirror with an inactive table, and resume it. After an error: act_undo(). */
int act_mirror_load(struct act *act, enum mir_client client, struct cm_errmsg *err) CM_MUST_CHECK;
int act_mirror_start(struct act *act, struct cm_errmsg *err) CM_MUST_CHECK;

/* act->missing as a mask of the legs of mir_legs.h. */
uint32_t act_missing_legs(const struct act *act);

/*
 * The mirror exists, and is suspended: give it and its legs the tables that the metadata want, as
 * a new inactive table of the mirror, and their names (or act->warning: nobody waits for a name).
 * Parts that are there are changed in place, others are made. A plain LV (mir->is_plain) gets its
 * own segments. The caller sets act->table.device.
 * Returns as above. What was made stays: try again, or act_tidy().
 */
int act_reshape(struct act *act, enum mir_client client, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for the log copies. It comes first, so that they can be read or written. */
int act_log_reshape(struct act *act, struct cm_errmsg *err) CM_MUST_CHECK;
/* Likewise sub-LV @index of mir_sub_at(), for example when its PV has returned. */
int act_sub_reshape(struct act *act, uint32_t index, struct cm_errmsg *err) CM_MUST_CHECK;
/* Pads a real leg that has smaller sectors, or no cache (leg_limits.h). May set act->warning. */
void act_leg_pad(struct act *act, uint32_t nr, uint32_t sector_bytes, bool needs_cache);

/* The new table runs: remove the parts that only @before, its former table, had. 0, or the first
 * failure with @err (and goes on). */
int act_tidy(struct act *act, const struct mir_live *before, struct cm_errmsg *err) CM_MUST_CHECK;

/* dmdev_create() with the extents of @sub for its targets. */
int act_extents_up(const struct mir_sub *sub, struct dmdev_create create, struct mir_dev *dev,
		   struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Creates or extends the device of a snapshot's store. Without its PVs, a new device gets an error
 * table and a running one stays as it is.
 */
int act_store_up(const struct mir_sub *store, uint32_t *cookie,
		 struct cm_errmsg *err) CM_MUST_CHECK;

/* Points the running data device of a plain LV at the present devices of its PVs. */
int act_plain_renew(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

/* Does each PV of @sub have its label, at the path that the metadata text gives? */
bool act_sub_is_visible(const struct mir_sub *sub);
/* Does the live table of @dev begin on the same extents as @sub? False when that is not known. */
bool act_begins_as(struct mir_dev dev, const struct mir_sub *sub);

/* Wait for udev: links are there when it returns. */
void act_settle(struct act *act);

/* Remove again what is up, mirror first. Returns 0, or the first failure with @err (and goes on).
 */
int act_undo(struct act *act, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * What is active of the mirror with this dm uuid?
 * Returns 0: *info says whether its data device exists; with a live table *live says what it is.
 * -EIO, or -EBADMSG for a table that is neither a mirror's nor a plain origin's.
 */
int act_probe(const char *dm_uuid, struct dmdev_info *info, struct mir_live *live,
	      struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Take a mirror down by what its live table says: the mirror, then the parts. Parts of another VG
 * are left alone. Returns 0 (also when there is no device), -EBUSY (open; nothing was removed),
 * -EIO, -EBADMSG.
 */
int act_down(const char *dm_uuid, uint32_t retry_ms, struct cm_errmsg *err) CM_MUST_CHECK;
/* Only the sub-LVs of a table that is gone. It does not wait for udev. */
int act_subs_down(const char *dm_uuid, const struct mir_live *live, uint32_t *cookie,
		  struct cm_errmsg *err) CM_MUST_CHECK;

#endif
