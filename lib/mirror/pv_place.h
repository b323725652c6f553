/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_place.h - what decides whether a PV may get extents: its failure domain, and its state.
 *
 * Creation, extension, conversion, repair and moves all take these facts from pv_place_read(). A PV
 * is in its declared domain; or else, as a preference, in the array that it reports; or else alone.
 * Pure.
 */
#ifndef CM_MIRROR_PV_PLACE_H
#define CM_MIRROR_PV_PLACE_H

#include "lib/metadata/mir_sub.h"
#include "lib/mirror/pv_arrays.h"

struct pv_place {
	const char *uuid, *device;
	const char **tags;
	const char *domain;	/* the pointer @uuid if none is declared */
	const char *array;	/* @domain, or the reported array where that stands in for it */
	bool is_allocatable;
	bool is_missing, is_offline;	/* so it may only get legs that are out of use */
};

/*
 * Reads the section @pv of a VG with @vg_tags. @arrays may be NULL. The strings are in src->mem, or
 * in @arrays. Returns 0 or -ENOMEM.
 */
int pv_place_read(struct mir_src *src, const struct dm_config_node *pv, const char *const *vg_tags,
		  const struct pv_arrays *arrays, struct pv_place *place) CM_MUST_CHECK;

/* Can legs on these two fail together? A PV with the tags of two domains fails with each. */
bool pv_places_are_shared(const struct pv_place *one, const struct pv_place *other,
			  const char *const *vg_tags, bool counts_arrays);

#endif
