/* SPDX-License-Identifier: GPL-2.0-only */
/* vg_policy.h - the settings of a shared VG, which are tags in its metadata (doc/policy.md). */
#ifndef CM_MIRROR_VG_POLICY_H
#define CM_MIRROR_VG_POLICY_H

#include <stdint.h>

#define POLICY_TAG_MIRRORS	"cmirror_mirrors="	/* followed by the value of -m */
#define POLICY_TAG_ACTIVATION	"cmirror_activation="
#define POLICY_TAG_LOCAL	POLICY_TAG_ACTIVATION "local"
#define POLICY_TAG_EXEMPT	"cmirror_exempt"	/* of an LV that has opted out */
#define POLICY_TAG_ACCEPT	"cmirror_accept="	/* on an LV: KIND; on a VG: KIND:SUBJECT */
#define POLICY_ACCEPTS_ARRAY	POLICY_TAG_ACCEPT "legs-share-array"
#define POLICY_ACCEPTS_PV	POLICY_TAG_ACCEPT "legs-share-pv"
#define POLICY_ACCEPTS_LOG	POLICY_TAG_ACCEPT "log-at-risk"
#define POLICY_ACCEPTS_EXCLUSIVE POLICY_TAG_ACCEPT "exclusive-only"
#define POLICY_TAG_DUE		"cmirror_mirror_due"	/* by 0.4.0: a snapshot awaits leg online */
#define POLICY_SNAPSHOT_WARNING \
	"WARNING: A snapshot is not mirrored: it is lost if the array with its store fails."
#define POLICY_SNAPSHOT_OPT_OUT	"-m0 creates an unmirrored snapshot"
#define POLICY_TAG_SNAPSHOTS	"cmirror_snapshot_mirrors="	/* then yes or no */
#define POLICY_SNAPSHOT_ADVICE	"Snapshots take less room with: cmirrorctl policy %s " \
				"--snapshot-mirrors no"
#define POLICY_TAG_THIN		"cmirror_thin="	/* then yes */
#define POLICY_TAG_POOL		"cmirror_own_pool"	/* on the data of a pool that it has made */
#define POLICY_TAG_COPY		"cmirror_copy_buffers="	/* then yes or no; also of an LV */
#define POLICY_TAG_FENCE	"cmirror_fence_after="	/* then seconds */
#define POLICY_FENCE_MIN_S	20U
#define POLICY_TAG_DEADLINE	"cmirror_io_deadline="	/* then seconds */
#define POLICY_DEADLINE_MIN_S	5U
#define POLICY_SECONDS_MAX	3600U

/* Zero for a VG without a policy. */
struct vg_policy {
	uint32_t mirrors;	/* a new LV gets one leg more than this */
	bool is_local;		/* activation concerns only the node of the command */
	uint32_t fence_after_s;	/* for a node that is cut off from the storage; 0 = never */
	uint32_t io_deadline_s;	/* then a leg that hangs is dropped; 0 = never */
	bool skips_snapshots;	/* they are mirrored only with -m */
	bool is_thin;		/* a new LV is a thin volume in a pool of its own */
	bool may_have_holds;	/* it has a deadline, or has had one */
};

/* 0 if @text is no valid limit. */
uint32_t vg_policy_seconds_parse(const char *text, uint32_t min_s);

/* Ignores other tags and invalid values. Of several numbers, the highest applies. */
void vg_policy_add_tag(struct vg_policy *policy, const char *tag);
/* @tags ends with NULL. */
struct vg_policy vg_policy_of(const char *const *tags);

/* Are writes copied? They are, unless the first such tag in @tags says no. */
bool vg_policy_copies_buffers(const char *const *tags);

/* The default of -m for the snapshot of a mirror. */
static inline uint32_t vg_policy_snapshot_mirrors(struct vg_policy policy)
{
	return policy.skips_snapshots ? 0 : policy.mirrors ?: 1;
}

/* The same for any origin. */
static inline uint32_t vg_policy_store_mirrors(struct vg_policy policy, bool has_mirrored_origin)
{
	return has_mirrored_origin || policy.mirrors ? vg_policy_snapshot_mirrors(policy) : 0;
}

static inline bool vg_policy_is_set(struct vg_policy policy)
{
	return policy.mirrors || policy.is_local;
}

#endif
