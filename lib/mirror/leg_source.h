/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * leg_source.h - which legs may become the source of a copy. The kernel and plain LVM
 * both copy from the first current leg, so a source is chosen by reordering the legs.
 * Masks are of mir->leg. Reads no device.
 */
#ifndef CM_MIRROR_LEG_SOURCE_H
#define CM_MIRROR_LEG_SOURCE_H

#include "lib/mirror/leg_view.h"

/* The number of the only leg on @pv (pv_match.h), or -EINVAL with @err. */
int leg_source_find(const struct mir *mir, const char *pv, struct cm_errmsg *err) CM_MUST_CHECK;
/* The legs of @names, which has tabs between them. 0 if one is not a leg. */
uint32_t leg_source_parse(const struct mir *mir, const char *names);

/* The legs that are present and not known to be stale. */
uint32_t leg_source_candidates(const struct mir *mir, const struct leg_view *view);
/* May @legs go first? 0, or -EUCLEAN with @err. Without leg records, the mirror must be in sync. */
int leg_source_check(const struct mir *mir, const struct leg_view *view, uint32_t legs,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* The @candidates that must go first so that none of @leaving precedes them; 0 if none does. */
uint32_t leg_source_staying(uint32_t candidates, uint32_t leaving);

#endif
