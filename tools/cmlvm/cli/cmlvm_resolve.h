/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_resolve.h - the meaning of a VG, LV, PV or size argument, in every spelling that LVM takes.
 *
 * No other file takes such an argument apart. Where LVM can answer, ask it instead: change_find()
 * and vg_lvs_find() look up existing LVs. These functions print nothing. If one rejects a word,
 * LVM rejects it too, and has the message for it.
 */
#ifndef CMLVM_RESOLVE_H
#define CMLVM_RESOLVE_H

#include <stdint.h>

#include "lib/metadata/vg_model.h"
#include "tools/cmlvm/cli/cmlvm_args.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

struct lv_path {
	char vg[VG_NAME_MAX], lv[VG_NAME_MAX];
};

/* "vg", "/dev/vg" or "/dev/mapper/vg". With a NULL @word, the value of LVM_VG_NAME. */
bool resolve_vg(const char *word, char vg[VG_NAME_MAX]);
/*
 * "vg/lv", "/dev/vg/lv", "/dev/mapper/vg-lv" or "lv". The LV need not exist. If @vg is not NULL,
 * the LV must be in that VG. Otherwise a bare name is in LVM_VG_NAME.
 */
bool resolve_lv(const char *word, const char *vg, struct lv_path *path);

/* Do the two paths name the same device? */
bool resolve_is_same_device(const char *a, const char *b);
/*
 * Does @word ("@tag", or a device path with optional extent ranges) select the PV that LVM reports
 * with this pv_name and these pv_tags?
 */
bool resolve_pv_matches(const char *word, const char *pv_name, const char *pv_tags);
/* An argument after the first that selects no PV of the VG, or NULL. */
const char *resolve_unknown_pv(const struct vg_model *model, const struct opts *opts);

/* The extent ranges of @word, as in ":0-9:20+5", or "". Points into @word. */
const char *resolve_pv_ranges(const char *word);
/* Append the PV argument for @device and @ranges, escaped and valid in any working directory. */
void resolve_pv_emit(const char *device, const char *ranges, struct args *words);
/* Append @word so that it keeps its meaning in clvmd. */
void resolve_pv_forward(const char *word, struct args *words);

/*
 * A size such as "1.5g", "+4MiB" or "8s", rounded down to sectors. @unit applies if @word has none.
 * A sign is skipped. Use LVM's --test for percentages and for the rounding to extents.
 */
bool resolve_size(const char *word, char unit, uint64_t *bytes);
/* The extents of --size or --extents, rounded up. 0 if absent, negative, invalid or in percent. */
uint64_t resolve_extents(const struct opts *opts, uint64_t extent_bytes);
/* Append @word with "." for the decimal point of the user's locale, which clvmd does not share. */
void resolve_size_forward(const char *word, struct args *words);

/* Append the value of a --config as one line without comments, so that settings can be added. */
void resolve_config_forward(const char *text, struct args *words);

#endif
