/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_geometry.h - the region size and log size of a new mirror.
 *
 * LVM sizes a log for one bitmap, and a cluster log has one for each node. Unless -R is given, a
 * large mirror also gets larger regions than LVM's default (lib/edit/log_size.h).
 */
#ifndef CMLVM_GEOMETRY_H
#define CMLVM_GEOMETRY_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* The region size of -R, or of the loaded settings. 0 if -R is no size. */
uint64_t geometry_region_bytes(const struct opts *opts);

/* For an lvcreate that plain LVM runs alone: append a -R if LVM's log would be too small. */
void geometry_emit_region(const char *vg, const struct opts *opts, struct args *words);

#endif
