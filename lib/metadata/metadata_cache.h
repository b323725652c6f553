/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_cache.h - reads the metadata of a healthy shared VG without running LVM.
 *
 * Only LVM can say which device is a PV. Its answer is kept in /run, like its own hints, until its
 * configuration or the node's set of disks changes. Each use checks the label and the metadata
 * headers of every PV, and reads the text again if they have changed.
 *
 * The functions take no lock, and block for as long as a PV does.
 */
#ifndef CM_METADATA_CACHE_H
#define CM_METADATA_CACHE_H

#include <stdint.h>

/*
 * Returns the text with this node's device names, to free(). With @lv, it may be reduced to
 * metadata_excerpt(). NULL means that LVM has to read the VG, as when a PV is missing or differs.
 */
char *metadata_cache_get(const char *vg, const char *lv);
/* Do all PVs still hold the text that was last returned, and does it have @seqno? */
bool metadata_cache_is_current(const char *vg, uint64_t seqno);

/* A hash of what LVM's choice of devices depends on. Take it before LVM runs. */
uint64_t metadata_cache_setup(void);
/* @text is from a vgcfgbackup with the node's usual devices. On any error, nothing is stored. */
void metadata_cache_put(const char *vg, const char *text, uint64_t setup);

#endif
