/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vgtext.h - the newest committed metadata of a volume group, from its physical volumes.
 *
 * For the time in which a mirror is suspended on all nodes and one of them has just committed new
 * metadata: a few direct reads instead of an lvm command. Nothing is locked and nothing written.
 *
 * Source of the format: LVM2's lib/format_text/layout.h, format-text.c and lib/misc/crc.c. A
 * metadata area begins with a header of one sector, little endian:
 *
 *     0  4  checksum of the other 508 bytes     24  8  where the area begins on the device
 *     4 16  " LVM2 x[5A%r0N*>"                  32  8  its length with this header
 *    20  4  version, 1                          40 24  the committed text, 64 24 one being written
 *
 * A text is described by 8 bytes with its place in the area, 8 with its length (a NUL at its end
 * counts), 4 with its checksum, 4 with flags (1: the area is not in use). What does not fit before
 * the end of the area goes on behind the header. Checksums are CRC-32 with the reflected polynomial
 * 0xedb88320, from 0xf597a6cf on, not inverted at the end.
 *
 * One thread per object. Allocates; blocks as long as the devices do.
 */
#ifndef CM_MIRROR_VGTEXT_H
#define CM_MIRROR_VGTEXT_H

#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"
#include "lib/metadata/mir.h"

#define VGTEXT_BYTES_MAX	(64u << 20)	/* of a text with the NUL that is added here */

#define VGTEXT_TAG_OFFLINE	"cmirror_offline"	/* on a PV */

/* Where this node finds the physical volumes of a volume group. */
struct vgtext_pv {
	const char *uuid;	/* dashed */
	const char *path;	/* "[unknown]" or the like: missing here */
	bool is_flagged;	/* MISSING, says the text */
	uint64_t start_sect, end_sect;	/* of its extents on the device */
	bool is_allocatable;
	bool is_offline;	/* by cmirrorctl leg offline */
};

/* Does LVM treat it as missing? */
static inline bool vgtext_pv_is_absent(const struct vgtext_pv *pv)
{
	return pv->is_flagged || *pv->path != '/';
}

/* Any other PV may only get extents for legs that are out of use. */
static inline bool vgtext_pv_is_in_service(const struct vgtext_pv *pv)
{
	return !vgtext_pv_is_absent(pv) && !pv->is_offline;
}

struct vgtext_pvs {
	const char *vg_uuid;	/* dashed */
	uint32_t count;
	struct vgtext_pv *pv;
	uint64_t extent_sect;
	bool has_lv_limit;	/* vgchange --logicalvolume */
	const char *layered;	/* store_layers_list(), or NULL */
	const char *merging;	/* store_merges_list(), or NULL */
	void *mem;		/* everything above lives here */
};

/*
 * Take the list from @text, which `lvm vgcfgbackup` has written on this node: only there are the
 * paths this node's own.
 *
 * Returns 0 and *out (vgtext_pvs_free()), or with @err: -ENOENT (no VG @vg_name in the text),
 * -EBADMSG (no metadata; or names the field), -ENOMEM.
 */
int vgtext_pvs_from_text(const char *text, const char *vg_name, struct vgtext_pvs **out,
			 struct cm_errmsg *err) CM_MUST_CHECK;
void vgtext_pvs_free(struct vgtext_pvs *pvs);
/* A hash of their UUIDs and sizes, which is the same on every node. */
uint64_t vgtext_pvs_hash(const struct vgtext_pvs *pvs);
/* The path of one of them, which lives as long as @pvs; NULL: there is none with @uuid. */
const char *vgtext_pvs_path(const struct vgtext_pvs *pvs, const char *uuid);

/*
 * Read the text with the highest seqno that is whole and belongs to VG @vg_name with the id
 * @vg_uuid (dashed). Physical volumes without a metadata area in use are passed over, and so are
 * those that are missing or that cannot be read, as long as one good text is found. Then the newest
 * may have been on one of them: whoever knows which seqno was committed compares it.
 *
 * @vg_uuid  or NULL for any id
 * @text   free() it. The paths in it are those of the node that committed it: vgtext_place().
 * @seqno  of the text
 *
 * Returns 0, or with @err what was wrong with the first area or device that should have had a text:
 *   CM_E_LVM_NO_TEXT    with none: nowhere is there an area in use
 *   CM_E_LVM_AREA       the area lies outside its device, or is too small for a header and a text
 *   CM_E_LVM_AREA_CSUM, CM_E_LVM_AREA_KIND      the header
 *   CM_E_LVM_TEXT_SIZE  the text lies outside its area, or is longer than VGTEXT_BYTES_MAX
 *   CM_E_LVM_TEXT_CSUM  the text is torn, or was overwritten while it was read: try again
 *   CM_E_LVM_TEXT       the text is whole, and no metadata, or a VG without id or seqno
 *   CM_E_LVM_OTHER_VG   another name or id
 *   CM_E_LVM_LABEL      the label does not say where the areas are
 *   -ENODEV, -ESTALE    as pvdev_open()
 *   -ENOMEM, -ENODATA (the device ends too early), or errno of reading
 */
int vgtext_read(const struct vgtext_pvs *pvs, const char *vg_name, const char *vg_uuid, char **text,
		uint64_t *seqno, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for a text with any name, which is replaced by @vg_name. NULL after an error. */
char *vgtext_read_renamed(const struct vgtext_pvs *pvs, const char *vg_name, const char *vg_uuid,
			  uint64_t *seqno);

/* Identifies the text on @pv by the headers alone; 0 if it has no area in use. Errors as above. */
int vgtext_stamp(const struct vgtext_pv *pv, uint64_t *stamp) CM_MUST_CHECK;
/* Has it an area in use but no text, as after pvcreate? */
bool vgtext_pv_is_new(const struct vgtext_pv *pv);

struct vgtext_room {
	uint64_t area_bytes, text_bytes;
};

/* The smallest area in use and the longest text, by the headers that can be read; or zeros. */
struct vgtext_room vgtext_room(const struct vgtext_pvs *pvs);

/* Does @error of a read mean that a header or its text fails its checksum? */
bool vgtext_is_damage(int error);

struct vgtext_survey {
	bool has_damage;
	bool has_older;		/* some area: lvm commits disk by disk, and may die in between */
	bool lacks_path;	/* to a physical volume that the newest text does not miss */
};

/* Read the same, and say how the disks stand to that text. Errors of both functions above. */
int vgtext_survey(const struct vgtext_pvs *pvs, const char *vg_name, const char *vg_uuid,
		  struct vgtext_survey *survey, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Give every area of @mir, made from a text of vgtext_read(), this node's path by the uuid of its
 * physical volume. One that is missing here becomes so in @mir (mir_check_complete()); one that the
 * text itself says is missing stays so.
 *
 * Returns 0; -ENODEV with @err naming a physical volume that is not in @pvs; -ENOMEM. After an
 * error some areas have their new path: @mir is good for nothing but mir_free().
 */
int vgtext_place(struct mir *mir, const struct vgtext_pvs *pvs, struct cm_errmsg *err)
	CM_MUST_CHECK;

#endif
