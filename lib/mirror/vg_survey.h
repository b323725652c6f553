/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vg_survey.h - a VG measured against its policy: the space left for mirrors, and the LVs that
 * would not survive the loss of a failure domain. Pure, and linear in the number of LVs.
 */
#ifndef CM_MIRROR_VG_SURVEY_H
#define CM_MIRROR_VG_SURVEY_H

#include <libdevmapper.h>

#include "base/assert.h"
#include "base/err.h"
#include "lib/mirror/vg_policy.h"

enum policy_state {
	POLICY_MET,
	POLICY_EXEMPT,
	POLICY_SNAPSHOT,	/* an unmirrored store */
	POLICY_UNMIRRORED,	/* this and the following states violate a policy */
	POLICY_FEW_LEGS,
	POLICY_SINGLE_LOG,	/* or a core log */
	POLICY_SHARED_DOMAIN,
	POLICY_SYNCHRONIZING,	/* only the log tells, so this is for callers to set */
	POLICY_OTHER_TYPE,
};

struct survey_lv {
	const char *name;
	uint32_t legs;
	enum policy_state state;
	bool needs_mirror;	/* a valid snapshot lacks the mirror that a new one would get */
};

struct survey_domain {
	const char *name;	/* a PV tag, or the UUID of a PV */
	const char *device;	/* of that PV; NULL for a declared domain */
	uint64_t free_extents;	/* also on missing PVs, where a new mirror can have a leg */
	bool has_missing_pv;
};

/* A VG without a mirror policy is measured against two legs, but has no violations. */
struct vg_survey {
	struct vg_policy policy;
	const char **tag;		/* of the VG, then NULL */
	bool has_dlm_locks;
	uint64_t extent_bytes, extent_count, free_extents;
	uint64_t mirror_free_bytes;	/* the sum of the sizes of all mirrors that still fit */
	uint32_t used_percent;		/* without free space that no mirror can use */
	uint32_t domain_count, lv_count, violation_count;
	struct survey_domain *domain;	/* the one with the most free space first */
	struct survey_lv *lv;		/* the visible ones */
	struct dm_pool *mem;
};

/* 0, -ENOENT, -EBADMSG or -ENOMEM. The result does not refer to its source. */
int vg_survey_from_tree(const struct dm_config_tree *tree, const char *vg_name,
			struct vg_survey *survey, struct cm_errmsg *err) CM_MUST_CHECK;
/* Also takes a survey that is zero. */
void vg_survey_free(struct vg_survey *survey);

/* The extents of the largest new mirror whose @legs each lie in one domain, with a log copy. */
uint64_t vg_survey_largest(const struct vg_survey *survey, uint32_t legs);

/* As in the JSON of cmirrorctl policy. */
const char *policy_state_name(enum policy_state state);

static inline bool policy_state_violates(enum policy_state state)
{
	return state >= POLICY_UNMIRRORED;
}

#endif
