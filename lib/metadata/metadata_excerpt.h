/* SPDX-License-Identifier: GPL-2.0-only */
/* metadata_excerpt.h - cuts one LV out of a large VG, which is much faster than parsing it all. */
#ifndef CM_METADATA_EXCERPT_H
#define CM_METADATA_EXCERPT_H

/*
 * Returns @text without the LVs that have nothing to do with @lv, to free(); NULL without memory.
 * It keeps the LVs that are named after @lv or one of its snapshots, and all that refer to those.
 * If a sub-LV has another name, mir_from_text() fails on the result, and needs the whole text.
 * Only the unindented text of a metadata area is reduced.
 */
char *metadata_excerpt(const char *text, const char *lv);

#endif
