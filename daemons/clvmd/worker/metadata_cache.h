/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_cache.h - the output of vgcfgbackup for a large VG, kept while it is in use.
 *
 * LVM needs time in proportion to the VG's size, so a read for each mirror would make vgchange -ay
 * quadratic. Both calls read the PVs and block: for the child process of metadata_read().
 */
#ifndef CM_CLVMD_METADATA_CACHE_H
#define CM_CLVMD_METADATA_CACHE_H

/* Returns a text to free(), or NULL if the VG is locked, has changed or lacks a PV. */
char *metadata_cache_get(const char *vg);
/* On any error, nothing is stored. */
void metadata_cache_put(const char *vg, const char *text);

#endif
