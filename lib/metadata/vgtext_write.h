/* SPDX-License-Identifier: GPL-2.0-only */
/* vgtext_write.h - writes a text to metadata areas, in the format that vgtext.h describes. */
#ifndef CM_MIRROR_VGTEXT_WRITE_H
#define CM_MIRROR_VGTEXT_WRITE_H

#include "lib/metadata/vgtext.h"

/*
 * Commits @text to every used or damaged area on the visible PVs. The caller holds the VG lock. As
 * in LVM, the text first goes behind the committed one on all PVs, and then one sector switches
 * each area over. An interruption leaves the old or the new text in each. Flagged and offline PVs
 * come last. They keep the old text if they fail, or are slow.
 *
 * Returns 0 if a PV has committed it, or with @err -ENOSPC or errors of vgtext_read(), pwrite().
 */
int vgtext_write(const struct vgtext_pvs *pvs, const char *text,
		 struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * The same in two steps, under one hold of the lock. If the first returns VGTEXT_WRITE_UNFINISHED,
 * the commit stands, and the second gives the newest text to the flagged and offline PVs.
 */
#define VGTEXT_WRITE_UNFINISHED 1
int vgtext_write_start(const struct vgtext_pvs *pvs, const char *text,
		       struct cm_errmsg *err) CM_MUST_CHECK;
void vgtext_write_finish(const struct vgtext_pvs *pvs, const char *text);

/*
 * Makes the file @fd of @len_bytes a PV with the dashed @uuid. With a @text, the rest of the file
 * is a metadata area that holds it. Returns 0, -ENOSPC or an error of pwrite().
 */
int vgtext_format(int fd, uint64_t len_bytes, const char *uuid, const char *text) CM_MUST_CHECK;

#endif
