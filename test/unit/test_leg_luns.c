/* SPDX-License-Identifier: GPL-2.0-only */
/* The sectors at which the module tests the PVs of a leg. */
#include "lib/activate/leg_luns.h"
#include "test/lib/tap.h"

int main(void)
{
	struct mir_area linear = { .pv_uuid = "a" };
	struct mir_area stripes[] = { { .pv_uuid = "b" }, { .pv_uuid = "a" }, { .pv_uuid = "c" } };
	struct mir_seg segs[] = { { 0, 1000, 0, 1, &linear }, { 1000, 3000, 100, 3, stripes } };
	struct mir_area again[] = { { .pv_uuid = "a" }, { .pv_uuid = "a" } };
	struct mir_seg pieces[] = {
		{ 0, 10, 0, 1, &linear }, { 10, 20, 0, 1, &again[0] },
		{ 30, 10, 0, 1, stripes }, { 40, 10, 0, 1, &again[1] },
	};
	struct mir_sub sub = { .seg_count = 2, .seg = segs };
	char text[64];

	leg_luns_print(&sub, text, sizeof(text));
	IS_STR(text, " 0,999 1000,3799 1200,3999", "each PV is named once, within its stripe");
	leg_luns_print(&sub, text, 26);
	IS_STR(text, " 0,999 1000,3799", "a long list ends with a whole PV");

	sub = (struct mir_sub){ .seg_count = 4, .seg = pieces };
	leg_luns_print(&sub, text, sizeof(text));
	IS_STR(text, " 0,29 30,39", "a PV's range spans its segments up to those of another");
	return tap_done();
}
