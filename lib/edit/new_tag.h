/* SPDX-License-Identifier: GPL-2.0-only */
/* new_tag.h - the last commit of lvcreate, which changes three lines of LVM's text at most. */
#ifndef CM_EDIT_NEW_TAG_H
#define CM_EDIT_NEW_TAG_H

#include <stdbool.h>

/*
 * Returns the next version of @text, which comes from a PV, without MIR_TAG_NEW on the LV with the
 * dashed @lv_uuid. free() it. NULL if the text does not have the expected form, or without memory.
 */
char *new_tag_remove(const char *text, const char *lv_uuid, bool skips_autoactivation);

#endif
