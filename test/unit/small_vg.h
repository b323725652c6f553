/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * small_vg.h - a VG "v" with one character for each extent, for tests of placement.
 *
 * Its picture has a word for each PV, such as "A-:xx..00a". Before the colon, A to C are declared
 * failure domains, p to r are reported arrays, "-" means offline and "!" unallocatable. After it,
 * "." is a free extent and "x" belongs to another LV. Digits are the legs of the LV "m", which is
 * linear if it has only one. The letters from "a" on are its log, or the copies of that.
 * The segments of an LV are in the order of the picture.
 */
#ifndef CM_TEST_SMALL_VG_H
#define CM_TEST_SMALL_VG_H

#include <stdint.h>
#include <stdio.h>

#include "test/lib/random.h"

enum { SMALL_PVS_MAX = 6, SMALL_EXTENTS_MAX = 16, SMALL_LEGS_MAX = 3, SMALL_REGION_SECT = 128 };

struct small_pv {
	char extent[SMALL_EXTENTS_MAX + 1];
	char domain, array;	/* or 0 */
	bool is_offline, is_closed;
};

struct small_vg {
	struct small_pv pv[SMALL_PVS_MAX];
	int pv_count;
	int log_extents;	/* that a log needs, 1 to 3; this selects the extent size */
};

#define for_each_small_pv(at, vg) \
	for (typeof(&(vg)->pv[0]) (at) = (vg)->pv; (at) < (vg)->pv + (vg)->pv_count; (at)++)

/* The device names in the metadata. */
extern const char *small_pv_path[SMALL_PVS_MAX];

struct small_vg small_vg_parse(const char *picture, int log_extents);
void small_vg_print(const struct small_vg *vg, FILE *out);

/* These count the extents of @owner. */
int small_pv_count(const struct small_pv *pv, char owner);
int small_vg_count(const struct small_vg *vg, char owner);
int small_vg_legs(const struct small_vg *vg);
int small_vg_logs(const struct small_vg *vg);
/* Do these two fail together? */
bool small_pvs_are_shared(const struct small_pv *one, const struct small_pv *other, bool by_array);

/* Returns the metadata, in which "m" has @tags: quoted words with commas. free() it. */
char *small_vg_text(const struct small_vg *vg, const char *tags);
/*
 * Sets the extents of @vg from the metadata @text. The stripes of "m" count as its legs. Returns
 * false if an extent is used twice, or lies outside its PV.
 */
bool small_vg_read(struct small_vg *vg, const char *text);

/* Returns a VG without "m". */
struct small_vg small_vg_random(uint64_t *state, int pv_count);
/* Adds "m", with its legs in separate domains. Returns false if chance leaves no room for it. */
bool small_vg_add_random_lv(struct small_vg *vg, uint64_t *state, int legs, int extents, int logs);

#endif
