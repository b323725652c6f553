/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * stale_mark.h - the marks in LVM's metadata that keep plain LVM from a mirror with a stale leg,
 * and the commands that bring them up to date (doc/internals/stale-marks.md).
 *
 * No I/O; allocates.
 */
#ifndef CM_MIRROR_STALE_MARK_H
#define CM_MIRROR_STALE_MARK_H

#include "lib/format/legs.h"
#include "lib/format/legs_status.h"
#include "lib/metadata/vgtext.h"

/* A mirror that runs on this node. */
struct stale_mirror {
	char lv_uuid[MIR_UUID_BYTES];
	struct leg_set set;
	uint32_t stale;		/* legs that have missed writes */
	uint32_t down;		/* of @stale: not being rebuilt */
	uint32_t added;		/* in their first copy; marked only under a mirror policy */
	/* Only a core log has these, because it has no other record. */
	uint32_t offline;	/* of @stale */
	bool has_failed_move;
};

/* What the marks have to say about a mirror in these states. */
void stale_mirror_fill(struct stale_mirror *mirror, const struct cml_legs_status *status);

struct rollback;

struct stale_input {
	const char *vg_name;
	const char *text;			/* from vgcfgbackup on this node */
	const struct vgtext_pvs *pvs;		/* of @text */
	const struct vgtext_pvs *committed;	/* of the text on the disks */
	bool has_older_copy;			/* on a visible PV */
	bool has_torn_commit;			/* that copy has missed only the last commit */
	bool has_rolled_back_copy;		/* one from before the last checkpoint */
	bool may_hide;				/* a visible PV may be flagged as missing */
	bool is_for_activation;			/* of an LV that needs all its PVs */
	bool owns_flags;			/* a command of cmirror may have flagged PVs */
	const struct stale_mirror *running;
	uint32_t running_count;
	/* Further legs to mark in a mirror that does not run here; or NULL. */
	uint32_t (*unvouched)(const struct mir *mir);
	/* As short_lun_legs(); or NULL. */
	uint32_t (*short_legs)(const struct mir *mir);
	/* Finds what an LV has lost to restored PVs; or NULL if there is no sign of any. */
	void (*rollback)(const struct mir *mir, struct rollback *rollback);
};

struct stale_step {
	struct stale_step *next;
	const char *words;	/* an LVM command, with tabs between its words */
	const char *devices;	/* for its --devices */
	const char *message;	/* for the journal once it has run, or NULL */
	const char *lv;		/* if it is an lvchange; those follow each other */
	bool is_hidden;		/* lvchange refuses this LV, so the step needs marks_edit() */
};

struct stale_plan {
	struct stale_step *first;	/* after an interruption, a new plan has the rest */
	bool leaves_marks;
	bool only_recommits;		/* for a torn commit */
	const char *obstacle;		/* why a returned PV awaits the administrator, or NULL */
	const char *lock_args;		/* of the VG; NULL if it is not shared */
	void *mem;
};

bool stale_leg_is_marked(const struct mir *mir, const struct mir_sub *sub);
/* Must all of this leg be compared before it returns, whatever its record says? */
bool stale_leg_needs_comparison(const struct mir *mir, const struct mir_sub *sub);
/* As a mask of mir_legs.h. */
uint32_t stale_legs_marked(const struct mir *mir);
/* Those of them that are offline, if the mirror has a core log. */
uint32_t stale_legs_offline(const struct mir *mir);
/* Could this metadata text contain a mark? */
bool stale_text_has_marks(const char *text);

/*
 * Returns 0; or with @err -ENODEV (this node sees no current leg of some mirror, so its metadata
 * may be outdated), -ENOENT, -EBADMSG or -ENOMEM. Call stale_plan_free() in any case.
 */
int stale_plan_make(const struct stale_input *input, struct stale_plan *plan,
		    struct cm_errmsg *err) CM_MUST_CHECK;
void stale_plan_free(struct stale_plan *plan);

#endif
