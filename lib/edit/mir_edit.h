/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mir_edit.h - metadata text of a volume group, changed: ordinary LVs become legs of a mirror, or
 * its log, and legs leave it.
 *
 * Why not `lvconvert -m+N`: with a disk log it stacks a temporary mirror (NAME_mimagetmp_N) into
 * the metadata, to be collapsed when the new legs are in sync. We keep one flat list of legs and
 * know by the log what is in sync. So:
 *
 *	lvcreate -an -Zn -Wn --addtag cmirror_new	one per new part: LVM finds the extents
 *	vgcfgbackup, mir_edit_adopt(), vgcfgrestore	all of them are parts in one commit
 *
 * Why not `lvconvert --mirrorlog disk`: it commits a log whose extents hold what was there before,
 * maybe the clean log of another mirror. Who dies before the log is written leaves one that is
 * believed, and legs without data count as in sync (hazard L17). An ordinary LV can be written
 * first.
 *
 * vgcfgrestore (2.03.16, tried) takes the text whatever has been committed since, without a word:
 * that is undone, and the seqno of the VG becomes that of the text + 1, even if it was higher. So
 * the VG lock must be held from vgcfgbackup to vgcfgrestore.
 *
 * Pure but for malloc, and the id of a new LV, by getrandom(2). Any thread.
 */
#ifndef CM_MIRROR_MIR_EDIT_H
#define CM_MIRROR_MIR_EDIT_H

#include <stdbool.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

/*
 * Make the LVs @leg_lv further legs of the mirror @lv_name, behind those that it has, and @log_lv
 * its log.
 *
 * @text          of @vg_name, as for mir_from_text()
 * @leg_lv        @leg_lv_count names, none only with @log_lv: visible, linear or striped, as long
 *                as the mirror, inactive everywhere (which the text does not tell), and tagged
 *                MIR_TAG_NEW, for the resync will overwrite what is in them. Whether they share a
 *                physical volume with another leg is not looked at.
 * @log_lv        NULL: the mirror keeps the log that it has, or has none. Else this LV, like a new
 *                leg, but linear, writable and of any length. It takes the place of the log that
 *                the mirror has, whose extents are free then.
 *                Whether a log has room in it is not looked at; what is in it counts as the log
 *                from the commit on, so it must have been written.
 * @out           the new text, without the comments; free() it
 *
 * A new leg gets the next free name LV_mimage_N, the status and flags of the last leg, and keeps
 * its id, segments and time of creation; so does the log, LV_mlog. All else in the text stays. The
 * result is what stock LVM writes for a mirror created so. The new parts have no locks of lvmlockd
 * any more: with dlm there is nothing to free; a sanlock lease would be lost, therefore a VG with
 * sanlock is refused.
 *
 * Returns 0, or with one line in @err:
 *   -ENOENT    no such VG, mirror, leg or log in the text
 *   -EBADMSG   the text is no metadata, or contradicts itself
 *   -ENOTSUP   not a mirror that we activate, or a VG with sanlock; a part that is no ordinary LV;
 *              a log with stripes, or read-only
 *   -EEXIST    @log_lv, and another LV has the name of a log
 *   -EPERM     a part without the tag
 *   -EBUSY     a part that another LV is made of or belongs to (a snapshot, its origin)
 *   -EINVAL    a leg of another length
 *   -E2BIG     more than MIR_LEGS_MAX legs
 *   -ENOMEM
 */
int mir_edit_adopt(const char *text, const char *vg_name, const char *lv_name,
		   const char *const *leg_lv, uint32_t leg_lv_count, const char *log_lv,
		   char **out, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * The linear or striped LV @lv_name becomes a mirror with regions of @region_sect sectors, a core
 * log, and one leg: its extents. *@out is for mir_edit_adopt(), so that one commit does it all.
 *
 * Returns 0, or with one line in @err:
 *   -ENOENT, -EBADMSG, -ENOTSUP, -ENOMEM   as above
 *   -EBUSY     it is a mirror, or hidden, or another LV uses it
 *   -EEXIST    an LV has the name of that leg
 *   -EINVAL    as mir_edit_regions()
 *   -EAGAIN    the kernel has no random numbers yet
 */
int mir_edit_wrap(const char *text, const char *vg_name, const char *lv_name, uint32_t region_sect,
		  char **out, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Legs leave the mirror @lv_name. When one is left, @lv_name is linear, or whatever that leg was.
 *
 * Why not `lvconvert -m-N PV`, nor `--splitmirrors`: both want to see first that all is in sync,
 * and see only a mirror that they have activated themselves. Here the caller sees to that. And
 * stock lvm takes a part out in one commit and removes it in another: who dies between the two
 * leaves an LV with a name that the mirror needs again.
 *
 * @leg_lv        1 or more names of legs, fewer than there are. Or, without @new_lv, that of the
 *                log alone: the mirror has a core log then. A leg takes its copy of a mirrored
 *                log along; without @new_lv, copies can also be named
 * @new_lv        NULL: the extents are free. Else the LV that they become: one leg an ordinary
 *                one, with the id that it has; several a mirror with a core log, in the order of
 *                @leg_lv
 * @out           as above
 *
 * Returns 0, or with one line in @err:
 *   -ENOENT    no such VG or mirror in the text, or no such leg
 *   -EBADMSG, -ENOTSUP, -ENOMEM   as above
 *   -EINVAL    the last leg; or @new_lv is no name for an LV
 *   -EEXIST    an LV has the name @new_lv, or a leg of it cannot have its own
 *   -EAGAIN    the kernel has no random numbers yet
 */
int mir_edit_leave(const char *text, const char *vg_name, const char *lv_name,
		   const char *const *leg_lv, uint32_t leg_lv_count, const char *new_lv,
		   char **out, struct cm_errmsg *err) CM_MUST_CHECK;

struct log_request {
	const char *const *pv;	/* that the user has named: "DEVICE[:RANGE]..." as in the text */
	uint32_t pv_count;
	uint32_t min_extents;	/* of a copy, to make room for a larger mirror */
	/* Not 0: only the legs from this number on get a new copy, and the log keeps its id. */
	uint32_t old_leg_count;
	bool is_new;		/* the present log was only just allocated */
};

/*
 * Give the mirror a mirrored log with a copy on a PV of each leg, in the order of the legs. LVM's
 * allocator cannot do that. A named PV without a leg gets one further copy; if no PVs are named, a
 * separate log PV keeps its copy, unless request->is_new. Old copies keep their extents where they
 * fit. The caller writes the new ones before the commit.
 *
 * Returns 0, or with one line in @err:
 *   -ENOENT, -EBADMSG, -ENOTSUP, -EEXIST, -EAGAIN, -ENOMEM   as above
 *   -ENOSPC, -ENAMETOOLONG   no room for a copy, or for its name
 *   -EALREADY                nothing would change
 *   CM_E_DISK_GEOMETRY       too many regions
 */
int mir_edit_log_copies(const char *text, const char *vg_name, const char *lv_name,
			const struct log_request *request, char **out,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* Gives a mirror with a core log a disk log beside its last leg. -ENOSPC, without a message. */
int mir_edit_single_log(const char *text, const char *vg_name, const char *lv_name,
			const struct log_request *request, char **out,
			struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * The mirror @lv_name has regions of @region_sect sectors from now on. Its log on disk counts in
 * regions and does not say how large they are: the caller writes it anew (log_init.h), and sees
 * first that it has room.
 *
 * Returns 0, or with one line in @err:
 *   -ENOENT    no such VG or mirror in the text
 *   -EBADMSG, -ENOTSUP, -ENOMEM   as above
 *   -EINVAL    no power of two, smaller than a page, larger than the mirror, or so small that
 *              there are too many
 *   -EALREADY  they are so large
 */
int mir_edit_regions(const char *text, const char *vg_name, const char *lv_name,
		     uint32_t region_sect, char **out, struct cm_errmsg *err) CM_MUST_CHECK;

/* Records that the mirror should have @legs legs (redundancy.h). Errors as above. */
int mir_edit_legs_wanted(const char *text, const char *vg_name, const char *lv_name, uint32_t legs,
			 char **out, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Puts the legs of the mask @legs before the others, and their log copies likewise. Names, ids and
 * extents stay. The caller checks that they are current. Errors as above.
 */
int mir_edit_legs_first(const char *text, const char *vg_name, const char *lv_name, uint32_t legs,
			char **out, struct cm_errmsg *err) CM_MUST_CHECK;

/* Bars activation until the log is written anew; the first leg loses its stale mark. */
int mir_edit_for_resync(const char *text, const char *vg_name, const char *lv_name, char **out,
			struct cm_errmsg *err) CM_MUST_CHECK;

/* Adds stale marks for the data legs of the mask @legs. clvmd adds the other marks. */
int mir_edit_mark_stale(const char *text, const char *vg_name, const char *lv_name, uint32_t legs,
			char **out, struct cm_errmsg *err) CM_MUST_CHECK;

/* Makes a present leg the first one, and tags the absent ones as stale. For a new mirror only. */
int mir_edit_present_first(const char *text, const char *vg_name, const char *lv_name, char **out,
			   struct cm_errmsg *err) CM_MUST_CHECK;

struct lv_word {
	const char *list, *word;	/* in "tags" or "flags"; a NULL list ends an array */
	bool is_wanted;
};

/* Adds or removes @words of a mirror or a linear LV. */
int mir_edit_lv_words(const char *text, const char *vg_name, const char *lv_name,
		      const struct lv_word *words, char **out, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
