/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_type.h - what each type of LV supplies to the graph of a VG (doc/internals/lv-types.md).
 *
 * The graph learns from here the names of LVM's segment types, and the keys with which their
 * segments refer to other LVs. The tables are constant.
 */
#ifndef CM_LV_TYPE_H
#define CM_LV_TYPE_H

#include <stdint.h>

/* What an LV is to its parent. */
enum lv_role {
	LV_ROLE_NONE,		/* It has no parent. */
	LV_ROLE_LEG,		/* It is one complete copy of a mirror, or of a mirrored log. */
	LV_ROLE_LOG,
	LV_ROLE_SNAPSHOT,	/* It is the LV with which LVM ties a store to this origin. */
	LV_ROLE_STORE,		/* It has the extents and the name of that snapshot. */
	LV_ROLE_LAYERED,	/* Its parent is a cache or a similar layer on its data. */
	LV_ROLE_PART,		/* It is any other LV that belongs to its parent alone. */
};

/* A key of a segment that names PVs or other LVs. */
struct lv_link {
	const char *key;
	enum lv_role role;	/* LV_ROLE_NONE if several LVs can share what it names */
	bool names_parent;	/* Then the role is that of the LV with the segment. */
	bool is_needed;		/* The data is lost with what it names, redundancy aside. */
};

/* The images of a segment form sets. Each must keep all but @spare of its images. */
struct lv_redundancy {
	uint32_t set_size;
	uint32_t spare;		/* With LV_SPARE_ALL_BUT_ONE, any one image suffices. */
};
#define LV_SPARE_ALL_BUT_ONE UINT32_MAX

struct lv_type {
	const char *segment_type;	/* A final "*" stands for any rest. */
	const struct lv_link *links;	/* The last has no key. */
	/* For a type whose first link lists pairs of a metadata LV and an image; else NULL. */
	const struct lv_redundancy *redundancy;
};

/* These are the types that clvmd runs. The first includes striped LVs. */
extern const struct lv_type lv_type_linear, lv_type_mirror, lv_type_snapshot;
/* These are the types of thin_pool.h. */
extern const struct lv_type lv_type_thin_pool, lv_type_thin;
/* An LV that has given up its extents, as a leg does before plain LVM removes it. */
extern const struct lv_type lv_type_error;

/* The result is never NULL: an unknown type refers to nothing. */
const struct lv_type *lv_type_find(const char *segment_type);

#endif
