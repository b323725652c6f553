/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_cached.h - answers simple queries from lib/metadata/metadata_cache.h.
 *
 * Each LVM run scans all devices and parses the whole VG. LVM still answers if the command selects
 * devices or settings, and for anything but a healthy shared VG and its ordinary mirrors.
 */
#ifndef CM_CMLVM_CACHED_H
#define CM_CMLVM_CACHED_H

#include "tools/cmlvm/cli/cmlvm_opts.h"

/* As metadata_cache_get(). */
char *cached_text(const char *vg, const char *lv, const struct opts *opts);
/* As vg_report() for "vgs VG" or "lvs VG/LV". Returns false, without any row, if LVM has to run. */
bool cached_report(const char *command, const char *fields, const char *target,
		   const struct opts *opts, void (*row)(void *ctx, const char *line), void *ctx);

#endif
