/* SPDX-License-Identifier: GPL-2.0-only */
/* shadow_text.h - the metadata texts of shadow_vg.h. No I/O; allocates. */
#ifndef CM_MIRROR_SHADOW_TEXT_H
#define CM_MIRROR_SHADOW_TEXT_H

#include "lib/metadata/vgtext.h"

/*
 * Moves @text from one VG to another with as many PVs: the VG's UUID, and the UUID, device name,
 * status and flags of each PV, become those of @to. free() *@out.
 * Returns 0; -ESTALE if @text does not have exactly the PVs of @from; or -ENOMEM. With @err.
 */
int shadow_text_move(const char *text, const struct vgtext_pvs *from, const struct vgtext_pvs *to,
		     char **out, struct cm_errmsg *err) CM_MUST_CHECK;

/* For an edit: flags the offline PVs as missing. Its commit through the shadow undoes that. */
int shadow_text_hide_offline(const char *text, const char *vg_name, char **out,
			     struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Checks what a command has allocated on the absent ones of @pvs. Those may only extend a leg that
 * is absent already, or hold sub-LVs of a new mirror that also has a present leg.
 * Returns 0, or -ENOSPC or -EBADMSG with @err.
 */
int shadow_text_check(const char *before, const char *after, const char *vg_name,
		      const struct vgtext_pvs *pvs, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Gives *@text, a result of shadow_text_move(), the setting for persistent reservations that the
 * committed text @source has. LVM would look for them on the loop devices. 0 or -ENOMEM.
 */
int shadow_text_set_reservation(char **text, const char *source) CM_MUST_CHECK;

/* Replaces *@text, whose VG lacks @tag, and keeps its layout. 0, -EBADMSG or -ENOMEM. */
int shadow_text_add_vg_tag(char **text, const char *tag) CM_MUST_CHECK;

/* The same for the limit of LVs. 0, -ENOMEM, or -EBADMSG if one of the texts has none. */
#define SHADOW_NO_LV_LIMIT "\nmax_lv = 0"
int shadow_text_set_lv_limit(char **text, const char *source) CM_MUST_CHECK;

#endif
