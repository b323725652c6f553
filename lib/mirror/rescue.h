/* SPDX-License-Identifier: GPL-2.0-only */
/* rescue.h - the best copy of each LV on the disks that remain, without any node's witness. */
#ifndef CM_RESCUE_H
#define CM_RESCUE_H

#include "lib/metadata/metadata_copies.h"
#include "lib/metadata/vg_model.h"

/* The later the worse. */
enum rescue_state {
	RESCUE_CURRENT,
	RESCUE_UNKNOWN,		/* another disk may have newer data */
	RESCUE_STALE,		/* it lacks writes, and may be a mix of old and new data */
	RESCUE_LOST,
	RESCUE_OTHER_TYPE,	/* only LVM can tell */
};

struct rescue_lv {
	struct rescue_lv *next;
	const char *name, *why;
	enum rescue_state state;
	const struct mir_sub *copy;		/* a leg, or its own extents; NULL if it is lost */
	const struct mir_sub *remnant;		/* of a lost mirror: the leg to keep */
	bool needs_choice;			/* between diverged legs */
	struct mir *mir;			/* unless it is a snapshot or of another type */
	const struct mir_snapshot *snapshot;
	const struct rescue_lv *origin, *merging;
	bool is_empty;				/* a store without exceptions */
};

/*
 * Lists the LVs, each origin before its snapshots. @from: PVs whose legs win, or NULL. Reads the
 * disks, and writes nothing. The list lives in @model; NULL with *@result 0 if there is no LV.
 */
struct rescue_lv *rescue_survey(const struct vg_model *model, const struct metadata_copies *copies,
				const char *from, int *result);
void rescue_free(struct rescue_lv *lvs);
const char *rescue_state_word(enum rescue_state state);

#endif
