/* SPDX-License-Identifier: GPL-2.0-only */
/* log_size.h - choose a region size and a log size that fit a mirror. Pure. */
#ifndef CM_MIRROR_LOG_SIZE_H
#define CM_MIRROR_LOG_SIZE_H

#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"
#include "lib/edit/mir_edit.h"

/* Bounds each node's bitmaps, and lets a mirror grow fourfold with the same regions. */
#define LOG_SIZE_REGIONS_PREFERRED (1U << 22)

/* @region_sect, doubled until a mirror of @len_sect has no more than the preferred regions. */
uint32_t log_size_region(uint64_t len_sect, uint32_t region_sect);
/* The same, doubled further until a log of @log_sect is enough. 0 if no region size helps. */
uint32_t log_size_region_within(uint64_t len_sect, uint32_t region_sect, uint64_t log_sect);
/* Adds extents to *@log_sect until the log is large enough. 0, or as disk_geom_init(). */
int log_size_grow(uint64_t len_sect, uint32_t region_sect, uint64_t extent_sect, uint64_t *log_sect,
		  struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Enlarge the single log of a new mirror on its PV, within the ranges of @request. Its contents are
 * lost. Results as in mir_edit.h; -EALREADY if it is large enough, -ENOSPC if there is no room.
 */
int log_size_enlarge(const char *text, const char *vg_name, const char *lv_name,
		     const struct log_request *request, char **out,
		     struct cm_errmsg *err) CM_MUST_CHECK;

#endif
