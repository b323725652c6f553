/* SPDX-License-Identifier: GPL-2.0-only */
/* Which regions of a leg lie on a PV without its leg record. */
#include "lib/mirror/leg_compare.h"
#include "test/lib/tap.h"

static struct mir_area pv[] = { { .pv_uuid = "a" }, { .pv_uuid = "c" }, { .pv_uuid = "b" } };

/* In regions of 100 sectors: on a, on c from 2.5, on a from 4.5, striped over both from 8. */
static struct mir_seg spread[] = {
	{ 0, 250, 0, 1, &pv[0] }, { 250, 200, 0, 1, &pv[1] }, { 450, 350, 0, 1, &pv[0] },
	{ 800, 150, 8, 2, &pv[0] },
};

static struct mir_seg whole = { 0, 950, 0, 1, &pv[2] };

int main(void)
{
	struct mir mir = {
		.len_sect = 950, .region_size_sect = 100, .leg_count = 2, .log_count = 2,
		.leg = { { .seg_count = 4, .seg = spread }, { .seg_count = 1, .seg = &whole } },
		.log_copy = { { .seg_count = 1, .seg = &whole },
			      { .seg_count = 1, .seg = spread } },
	};

	IS_U64(leg_compare_next(&mir, 1, 0), UINT64_MAX, "a leg beside its log copy has none");
	IS_U64(leg_compare_next(&mir, 0, 0), 2, "a region that ends on another PV");
	IS_U64(leg_compare_next(&mir, 0, 4), 4, "one that begins there");
	IS_U64(leg_compare_next(&mir, 0, 5), 8, "one stripe there is enough");
	IS_U64(leg_compare_next(&mir, 0, 9), 9, "the short last region");
	IS_U64(leg_compare_next(&mir, 0, 10), UINT64_MAX, "none beyond the end");
	mir.leg[1].uuid[0] = 'x';
	mir.tag = (const char *[]){ STALE_TAG_COMPARE "x", NULL };
	IS_U64(leg_compare_next(&mir, 1, 3), 3, "every region of a leg whose LUN was short");
	IS_U64(leg_compare_next(&mir, 0, 0), 2, "but not of the other leg");
	mir.tag = NULL;
	mir.log_copy[1].seg_count = 2;
	IS_U64(leg_compare_next(&mir, 0, 0), 0, "the last PV of a log copy has the record");
	mir.log_count = 1;
	IS_U64(leg_compare_next(&mir, 1, 0), 0, "a single log vouches for no leg");
	IS_U64(leg_compare_next(&mir, 2, 0), UINT64_MAX, "and has no data itself");
	return tap_done();
}
