/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * leg_compare.h - compares the parts of a leg that lie on PVs without its log copy. Nothing else
 * shows that such a PV was restored from an array snapshot. With STALE_TAG_COMPARE, the whole leg
 * counts as such a part.
 */
#ifndef CM_MIRROR_LEG_COMPARE_H
#define CM_MIRROR_LEG_COMPARE_H

#include "lib/metadata/mir.h"

#define LEG_COMPARE_BYTES (1u << 20)

/* The UUID of the PV with the leg's record, which lies at the end of its log copy; or "". */
const char *leg_record_pv(const struct mir *mir, uint32_t nr);
/* The first region from @from on with such a part of leg @nr, or UINT64_MAX. Pure. */
uint64_t leg_compare_next(const struct mir *mir, uint32_t nr, uint64_t from);
/* The legs that have such parts. Pure. */
uint32_t leg_compare_needed(const struct mir *mir);
/* The legs of a mirrored log that have such parts on a PV without a device. */
uint32_t leg_compare_absent(const struct mir *mir);

/*
 * Reads a region of the legs @nr and @source from their PVs, as sub_read() does, into @buf of twice
 * LEG_COMPARE_BYTES. Returns 1 if it has to be copied, 0 if not, or -ENODEV.
 */
int leg_compare_region(const struct mir *mir, uint32_t nr, uint32_t source, uint64_t region_nr,
		       uint8_t *buf) CM_MUST_CHECK;

#endif
