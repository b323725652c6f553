/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_set.h - snapshots of several LVs that were taken at one instant.
 *
 * Each member has two tags. The first names the set, with its VG, because a tag on LVM's command
 * line selects LVs of all VGs. The second gives the number of members at the creation, so that the
 * removal of one shows. No I/O.
 */
#ifndef CM_SNAPSHOT_SET_H
#define CM_SNAPSHOT_SET_H

#include "lib/metadata/vg_model.h"

#define SNAPSHOT_SET_TAG	"cmirror_set="
#define SNAPSHOT_SET_SIZE_TAG	"cmirror_set_size="
#define SNAPSHOT_SET_ID_BYTES	256U

struct snapshot_set_tags {
	char name[sizeof(SNAPSHOT_SET_TAG) + SNAPSHOT_SET_ID_BYTES];
	char size[sizeof(SNAPSHOT_SET_SIZE_TAG) + 10];
};

struct snapshot_set {
	char id[SNAPSHOT_SET_ID_BYTES];	/* VG/NAME, with the VG's name at the creation */
	uint32_t size;			/* at the creation; 0 if that tag is gone */
	uint32_t count;			/* now */
};

struct snapshot_set_tags snapshot_set_tags(const char *vg, const char *name, uint32_t size);
bool snapshot_set_exists(const struct vg_model *model, const char *name);
/* False unless @lv is a snapshot in a set. */
bool snapshot_set_find(const struct vg_model *model, const char *lv, struct snapshot_set *set);
bool snapshot_set_holds(const struct vg_model *model, const struct snapshot_set *set,
			const char *lv);

#endif
