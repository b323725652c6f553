/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mir.h - one clustered mirror as the metadata of its volume group describes it.
 *
 * The text is what `lvm vgcfgbackup -f FILE VG` writes on this node: names, uuids, segments, tags;
 * the device paths of the physical volumes in it are this node's own. Names and dm uuids are those
 * of LVM 2.03.16, so that stock lvs and lvchange -an know our devices. But a leg's uuid has a layer
 * of its own behind it, as LVM itself marks what lies below an LV ("-real", "-tpool"): stock lvm,
 * which would load the kernel's own log under the others' writes, finds no leg, tries to make it,
 * and fails on the name before it loads anything.
 *
 * One thread per struct mir. Allocates; not for the I/O path.
 */
#ifndef CM_MIRROR_MIR_H
#define CM_MIRROR_MIR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"
#include "lib/device/device_id.h"

#define MIR_LEGS_MAX		8u	/* LVM's own limit of images */
#define MIR_LOGS_MAX		MIR_LEGS_MAX	/* a mirrored log is a mirror too */
#define MIR_LEG_LAYER		"cm"	/* in the dm uuids of legs: "LVM-...-cm" */
#define MIR_TAG_NEW		"cmirror_new"	/* being made: nobody activates it */
#define MIR_TAG_CREATING	"cmirror_creating"	/* besides, while lvcreate has the lock */
#define MIR_NEW_LEG		"_newleg_"	/* LV_newleg_N, so tagged, is to become a leg */
#define MIR_NEW_LOG		"_newlog_"
#define MIR_NEW_COW		"_newcow_"
#define MIR_TAG_INVALID		"cmirror_invalid"	/* on a snapshot */
#define MIR_TAG_BROKEN_MERGE	"cmirror_broken_merge"	/* besides, if its merge may have begun */
#define MIR_TAG_REPLACE		"cmirror_replace_"	/* then COUNT_UUID: legs, and an old one */
#define MIR_STORE_LAYER		"cmcow"	/* in the dm uuid of VG-SNAPSHOT-cow */
#define MIR_SNAPSHOTS_MAX	256u
#define MIR_LOG_COPY_SUFFIX	"_mlog_mimage_0"
#define MIR_DM_NAME_BYTES	128u
#define MIR_STRAYS_MAX		16u	/* more are found when these are gone */

/* See lib/mirror/stale_mark.h. */
#define STALE_TAG_LEG	"cmirror_stale_"	/* on the LV, with the UUID of a stale sub-LV */
#define STALE_TAG_COMPARE "cmirror_compare_"	/* besides, if its LUN may have lost any data */
#define STALE_TAG_OFFLINE "cmirror_leg_offline_"	/* besides, with a core log */
#define STALE_TAG_SKIP	"cmirror_skip"		/* on the LV: clvmd has set activation skip */
#define STALE_TAG_PV	"cmirror_missing_"	/* on the VG, with the UUID of a PV to restore */
#define STALE_TAG_ROLLBACK "cmirror_rollback_"	/* likewise, of a PV in an earlier state */

struct mir_area {
	const char *pv_uuid;	/* dashed */
	const char *pv_device;	/* path on this node; "[unknown]" or the like when is_missing */
	bool is_missing;
	bool is_staying;	/* of a temporary leg: a real leg owns these extents */
	const char **pv_tag;	/* ends with NULL */
	uint64_t off_sect;	/* from the start of the device */
};

struct mir_seg {
	uint64_t start_sect, len_sect;
	uint32_t stripe_sect;	/* chunk; 0 with one stripe */
	uint32_t area_count;	/* 1 = linear */
	struct mir_area *area;
};

/* A hidden LV of the mirror: a leg or the log. Only linear and striped segments. */
struct mir_sub {
	const char *lv_name;
	char uuid[MIR_UUID_BYTES];
	const char *dm_name, *dm_uuid;
	uint64_t len_sect;
	bool is_read_only;
	uint32_t seg_count;
	struct mir_seg *seg;
};

struct mir_snapshot {
	const char *dm_name, *dm_uuid;
	uint32_t chunk_sect;
	uint64_t len_sect;	/* of the origin when it was taken */
	int64_t read_ahead_sect;
	bool is_read_only;
	bool has_minor;
	uint32_t minor;
	bool is_marked_invalid, has_broken_merge;
	struct mir_sub store;	/* the snapshot LV's own extents, as its -cow device */
	struct mir *mirror;	/* of a mirrored store, which then has no segments in @store */
};

struct mir {
	const char *vg_name, *lv_name;
	char vg_uuid[MIR_UUID_BYTES], lv_uuid[MIR_UUID_BYTES];
	const char *lock_type;		/* "dlm", "sanlock", ...; "none" for a local VG */
	const char *vg_lock_args;	/* "" when there are none */
	const char *lv_lock_args;
	uint64_t seqno;
	bool requires_reservation;	/* the VG has vgchange --setpersist require */
	bool is_new;			/* has the tag MIR_TAG_NEW */
	bool is_read_only;
	bool is_visible;
	bool is_notsynced;		/* plain LVM has created it with --nosync */
	int64_t read_ahead_sect;	/* -1: as the kernel has it */
	bool has_minor;			/* lvchange --persistent y */
	uint32_t minor;
	bool may_autoactivate;		/* neither the LV nor the VG says NOAUTOACTIVATE */
	uint32_t tag_count;		/* of the LV and of the VG together */
	uint32_t lv_tag_count;		/* those come first */
	const char **tag;
	const char *dm_name, *dm_uuid;
	const char *log_uuid; /* first word of the table's log: dm uuid of the log LV, or the
				 mirror's (core) */
	uint64_t len_sect;
	uint32_t region_size_sect;
	uint32_t leg_count;		/* 1..MIR_LEGS_MAX */
	struct mir_sub leg[MIR_LEGS_MAX];
	const struct move *move;	/* a pvmove in progress (move.h), or NULL */
	bool has_temporary_leg;		/* the last leg belongs to it, and is unknown to LVM */
	bool has_log;			/* false: core log */
	uint32_t log_count;		/* 0: core log; 1: disk log; more: mirrored log */
	union {
		struct mir_sub log;	/* the first or only copy */
		struct mir_sub log_copy[MIR_LOGS_MAX];
	};
	const char *log_name;		/* LV_mlog, which has no device if it is mirrored */
	uint32_t lvm_version;		/* that printed the text; unknown once it is edited */
	bool is_plain;			/* no mirror, but linear or striped itself: `self` */
	struct mir_sub self;
	uint32_t snapshot_count;
	struct mir_snapshot *snapshot;
	const struct mir_snapshot *merging;	/* one of them, or NULL */
	bool is_store, is_merging;	/* it is a snapshot, and this describes its store */
	uint32_t chunk_sect;		/* of a store */
	const char *top_name, *top_dm_uuid;	/* what is activated: itself, or a store's origin */
	const char *pool_name, *pool_dm_uuid;	/* of the thin pool above it, or NULL */
	bool is_template;		/* of thin clones in such pools */
	/* Visible LVs that were to become its parts, or have been. Only in the middle of a change
	 * are they wanted. */
	uint32_t stray_count;
	const char *stray[MIR_STRAYS_MAX];
	/* Not of the text: what is loaded is in sync, says who loads it. Of a core log alone, which
	 * has no other place for it. */
	bool is_synced;
	void *mem;			/* everything above lives here */
};

/*
 * Find mirror @lv_name in the text of volume group @vg_name.
 *
 * Returns 0 and *out (mir_free()), or with one line in @err:
 *   -ENOENT    no such VG in the text, or no such LV in the VG
 *   -EBADMSG   the text is no metadata, or contradicts itself: names the field
 *   -ENOTSUP   not a mirror, or one of a shape we do not activate
 *   -ENOMEM
 */
int mir_from_text(const char *text, const char *vg_name, const char *lv_name, struct mir **out,
		  struct cm_errmsg *err) CM_MUST_CHECK;
/* The same, and an LV that is linear or striped will do, too: is_plain. What a mirror was before it
 * was converted, or becomes. */
int mir_any_from_text(const char *text, const char *vg_name, const char *lv_name, struct mir **out,
		      struct cm_errmsg *err) CM_MUST_CHECK;
void mir_free(struct mir *mir);

/* Declares a pointer to a mirror, or NULL, that is freed at the end of its block. */
#define MIR_AUTO [[gnu::cleanup(mir_cleanup)]] struct mir

static inline void mir_cleanup(struct mir **mir)
{
	mir_free(*mir);
}

/*
 * What is the LV with this uuid (dashed) called there? It may have been renamed.
 * Returns 0 and *lv_name, or -ENOENT: not in that VG, or no such VG in the text; -ENAMETOOLONG.
 */
int mir_name_from_text(const char *text, const char *vg_name, const char *lv_uuid, char *lv_name,
		       size_t size_bytes) CM_MUST_CHECK;

/* For many LVs of one text, which metadata_parse() has parsed. lvm_version stays unknown. */
struct dm_config_tree;
int mir_any_from_tree(const struct dm_config_tree *tree, const char *vg_name, const char *lv_name,
		      struct mir **out, struct cm_errmsg *err) CM_MUST_CHECK;
const char *mir_name_in_tree(const struct dm_config_tree *tree, const char *vg_name,
			     const char *lv_uuid);

/*
 * The start of the names of a mirror's temporary LVs. That is its own name, but LVM creates no LV
 * with the suffix of a thin pool's part.
 */
struct mir_stem {
	char text[MIR_DM_NAME_BYTES];
};
struct mir_stem mir_stem_of(const char *lv_name);

/* With its snapshots, as LVM applies read_only_volume_list. */
void mir_set_read_only(struct mir *mir);
/* By its LV name or its dm uuid; NULL if @mir has no such snapshot. */
const struct mir_snapshot *mir_snapshot_find(const struct mir *mir, const char *name_or_uuid);

static inline uint32_t mir_real_leg_count(const struct mir *mir)
{
	return mir->leg_count - mir->has_temporary_leg;
}

/* The same as a mask. */
static inline uint32_t mir_real_legs(const struct mir *mir)
{
	return (1U << mir_real_leg_count(mir)) - 1;
}

/* The sub-LVs that have extents: the legs, then the log copies. */
static inline uint32_t mir_sub_count(const struct mir *mir)
{
	return mir->leg_count + mir->log_count;
}

static inline const struct mir_sub *mir_sub_at(const struct mir *mir, uint32_t index)
{
	return index < mir->leg_count ? &mir->leg[index] : &mir->log_copy[index - mir->leg_count];
}

/* Visits each stripe of each segment of @sub. Only "return" leaves this loop early. */
#define for_each_sub_area(at, sub) \
	for (const struct mir_seg *seg = (sub)->seg; seg < (sub)->seg + (sub)->seg_count; seg++) \
		for (const struct mir_area *(at) = seg->area; (at) < seg->area + seg->area_count; \
		     (at)++)

/* The sub-LVs of a store, or else the store itself. NULL after the last. */
const struct mir_sub *mir_store_sub_next(const struct mir_snapshot *snapshot,
					 const struct mir_sub *sub);
#define for_each_store_sub(sub, snapshot) for (const struct mir_sub *(sub) = NULL; \
					       ((sub) = mir_store_sub_next(snapshot, sub));)

/* Hash of the ordered leg uuids, as in `legs=` of the table line; never 0. */
uint64_t mir_legs_hash(const struct mir *mir);

/* 0 < regions: the length divided by the region size, rounded up. */
uint64_t mir_region_count(const struct mir *mir);

/* Is every physical volume of the mirror there? Otherwise -ENODEV and @err names the first missing
 * one. */
int mir_check_complete(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;
/* Those of one part. */
bool mir_sub_is_complete(const struct mir_sub *sub);
/* Does this node have a path to each of its PVs, whatever LVM's flags say? */
bool mir_sub_is_visible(const struct mir_sub *sub);
bool mir_sub_uses_pv(const struct mir_sub *sub, const char *pv_uuid);

/* @tags ends with NULL, or is NULL. */
bool mir_tags_have(const char *const *tags, const char *tag);

static inline const char *const *mir_vg_tags(const struct mir *mir)
{
	return mir->tag + mir->lv_tag_count;
}

#endif
