/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_vg.h - facts about volume groups and logical volumes, asked of stock lvm (vgs, lvs) in this
 * process, and about a device that is active here, asked of the kernel.
 */
#ifndef CMLVM_VG_H
#define CMLVM_VG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/mirror/vg_policy.h"
#include "tools/cmlvm/cli/cmlvm_args.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"

#define VG_NAME_MAX 128

enum vg_lock {
	VG_LOCK_NONE, /* not shared */
	VG_LOCK_DLM,
	VG_LOCK_OTHER, /* sanlock, idm */
};

/* What an LV is to a thin pool on clustered mirrors. */
enum vg_thin { VG_THIN_NONE, VG_THIN_VOLUME, VG_THIN_POOL };

struct vg_lv {
	char vg[VG_NAME_MAX];
	char lv[VG_NAME_MAX];
	char dm_name[2 * VG_NAME_MAX];
	char uuid[40], dm_uuid[72]; /* "" unless the LV was looked up */
	enum vg_lock lock;
	char lock_name[32]; /* lvm's word for it */
	struct vg_policy policy; /* only with dlm locks */
	bool is_vg_partial; /* LVM treats one of its PVs as missing */
	bool is_mirror; /* segment type `mirror`, not raid1 */
	bool is_mirrored_log;
	bool is_linear; /* or striped */
	bool is_moving, is_moving_plain; /* by pvmove; and a mirror only for that time */
	bool is_former_mirror; /* lib/activate/former_mirror.h; set only for -an and lvremove */
	bool skips_refresh; /* a linear LV under a private name; set only for --refresh */
	bool is_active_here;
	bool skips_activation; /* -k y */
	bool has_stale_skip; /* the same flag, but set by clvmd for a stale leg */
	bool is_marked; /* it has a tag of lib/mirror/stale_mark.h */
	bool autoactivates; /* not --setautoactivation n */
	bool is_half_made; /* tagged by an lvcreate that has not come to its end */
	bool is_core_log;
	bool had_mirrored_log; /* before it was handed to plain LVM */
	bool has_snapshots;
	bool is_snapshot; /* a classic one, with its own extents */
	bool is_store; /* instead: a snapshot as the mirror or linear LV of cmlvm_store.h */
	bool is_cow_origin; /* a mirror or linear LV that has such snapshots */
	char origin[VG_NAME_MAX]; /* of a snapshot */
	enum vg_thin thin;
	char pool[VG_NAME_MAX], pool_dm_uuid[72]; /* with @thin: its own, or its pool's */
	bool is_pool_mirror; /* the data or the metadata of such a pool; only @pool is set */
	bool is_template; /* a mirror with clones in such pools */
	bool is_asked_shared; /* the command has -asy */
	bool is_asked_exclusive; /* or -aey */
	bool was_plain; /* an origin, snapshot or thin LV that plain LVM ran here at the lookup */
};

/*
 * Fills in the lock type and the policy of the VG @lv->vg. @opts: its OPTS_EVERYWHERE options go
 * along. Returns STOCK_OK, or lvm's exit code with its messages kept (cmlvm_stock.h).
 */
int vg_look_up(struct vg_lv *lv, const struct opts *opts);

struct vg_lvs {
	struct vg_lv *lv;
	size_t count;
};

/*
 * All visible LVs that the positional arguments and --select of @opts mean (none: all LVs of all
 * VGs), exactly as lvm's own commands understand them. Returns STOCK_OK, or lvm's exit code with
 * its messages kept when not all of them were found. In both cases @lvs are those that were, to be
 * freed with vg_lvs_free(). Thin volumes come first, and then their pools, because those and the
 * templates cannot stop before them.
 */
int vg_lvs_find(const struct opts *opts, struct vg_lvs *lvs);
/* The same for @count @names in place of the arguments and of --select. */
int vg_lvs_find_named(const struct opts *opts, const char *const *names, size_t count,
		      struct vg_lvs *lvs);

/* The same for a command that takes VGs: all visible LVs of the VGs that are meant. */
int vg_lvs_of_vgs_find(const struct opts *opts, struct vg_lvs *lvs);
/* Appends a copy of @lv, which is not one of them, and returns that. */
struct vg_lv *vg_lvs_add(struct vg_lvs *lvs, const struct vg_lv *lv);
/* Returns NULL if there is no such LV among them. */
const struct vg_lv *vg_lvs_get(const struct vg_lvs *lvs, const char *vg, const char *name);
void vg_lvs_free(struct vg_lvs *lvs);
/* Declares a list that is freed at the end of its block. */
#define VG_LVS_AUTO [[gnu::cleanup(vg_lvs_free)]] struct vg_lvs

/* Gets the fields of one row, which it may modify. */
typedef void vg_row_fn(void *ctx, char **field);
/*
 * Asks LVM about the device or tag @target, or with NULL about all PVs. @fields are separated by
 * commas. Returns as vg_lvs_find(). Within a VG, use cmlvm_metadata.h.
 */
int vg_report_pvs(const char *fields, const char *target, const struct opts *opts,
		  vg_row_fn *row, void *ctx);
/* The same for the VGs that the positional arguments and --select mean. */
int vg_report_vgs(const char *fields, const struct opts *opts,
		  vg_row_fn *row, void *ctx);
/* The same for all LVs of @vg, hidden ones too; with "", of all VGs. */
int vg_report_lvs(const char *fields, const char *vg, const struct opts *opts,
		  vg_row_fn *row, void *ctx);

/* "[data_mimage_0]" -> "data_mimage_0", in place: hidden ones are in brackets. */
char *vg_brackets_drop(char *name);
/* The same for an lv_parent, and "data_mlog" -> "data": the parent of a log copy is the log. */
char *vg_top_name(char *parent);
/* Is @tag in a report's list of tags, which has commas between? */
bool vg_tags_hold(const char *tags, const char *tag);

/* The lock of the LV, its origin or the pool above, until the next metadata_model(); or false. */
struct lvmlockd_lv;
bool vg_lv_lock(const struct vg_lv *lv, const struct opts *opts, struct lvmlockd_lv *lock);

/*
 * Does this host hold the LV's lock in shared mode, as after `lvchange -asy`? For what is no
 * mirror, and active without clvmd. False also when lvmlockd does not answer.
 */
bool vg_lv_is_locked_shared(const struct vg_lv *lv, const struct opts *opts);

/*
 * Is it for us: a `mirror` LV of a VG shared with dlm locks? So are snapshots and their origins
 * there, unless plain LVM runs them on this node and the command does not take them over.
 */
bool vg_lv_is_ours(const struct vg_lv *lv);
static inline bool vg_lv_is_origin_or_snapshot(const struct vg_lv *lv)
{
	return lv->is_cow_origin || lv->is_snapshot;
}
/* Is it locked and activated as a part of another LV? */
static inline bool vg_lv_has_parent(const struct vg_lv *lv)
{
	return lv->is_snapshot || lv->is_store;
}
/* The name under which it is locked and activated: its own, or its parent's. */
static inline const char *vg_lv_top(const struct vg_lv *lv)
{
	return vg_lv_has_parent(lv) ? lv->origin : lv->lv;
}
/* Is any of them? */
bool vg_lvs_hold_ours(const struct vg_lvs *lvs);

enum vg_lv_mode {
	VG_LV_INACTIVE, /* on this node */
	VG_LV_STOCK, /* with a log of the kernel's own: exclusive */
	VG_LV_CLUSTERED, /* with our log */
};
/* How the kernel of this node has it, by its live table. */
enum vg_lv_mode vg_lv_mode_here(const struct vg_lv *lv);
/* CLUSTERED here, and its log is the stock kernel client. */
bool vg_lv_asks_daemon(const struct vg_lv *lv);

bool vg_lv_is_open_here(const struct vg_lv *lv);

/* Is it active here with a read-only table? */
bool vg_lv_is_read_only_here(const struct vg_lv *lv);

/* By what cmirrord knows its log. False: not CLUSTERED here. */
bool vg_lv_log_uuid(const struct vg_lv *lv, char *uuid, size_t size);

/* How many regions of the mirror are in sync, of how many, as the kernel of this node says. False:
 * it is not active here. */
bool vg_lv_sync(const struct vg_lv *lv, uint64_t *done, uint64_t *all);

/* Is @name, of a mirror in the VG of @lv, too long for its devices? lvm looks at the name alone,
 * and device-mapper has each dash twice. Prints a line when it is. */
bool vg_name_is_too_long(const struct vg_lv *lv, const char *name);
/* Fill in @lv->dm_name, LVM's device-mapper name for vg and lv. */
void vg_dm_name(struct vg_lv *lv);
/* Sets uuid and dm_uuid from the UUIDs as LVM prints them. */
void vg_lv_uuids_set(struct vg_lv *lv, const char *vg_uuid, const char *lv_uuid);

#define VG_TAG_MIRRORED_LOG "cmirror_mirrored_log"

#endif
