/* SPDX-License-Identifier: GPL-2.0-only */
/* scrub_legs.h - what a mirror's scrub record knows about its legs. */
#ifndef CM_SCRUB_LEGS_H
#define CM_SCRUB_LEGS_H

#include "lib/daemon/scrub_record.h"
#include "lib/metadata/mir.h"

/* scrub_legs_set() with the legs of @mir, whatever their order. */
void scrub_legs_update(struct scrub_state *state, const struct mir *mir);
/*
 * Stores that the legs were never synchronized, unless the record has a state already. The other
 * nodes get it within an hour, or with the first request for a scrub.
 */
void scrub_legs_store_nosync(const struct mir *mir);
/* Likewise, that a full resync has been requested since. */
void scrub_legs_store_resync(const struct mir *mir);

#endif
