/* SPDX-License-Identifier: GPL-2.0-only */
/* test_retention.c - when a node may delete its files of an LV. */
#include "lib/format/retention.h"
#include "test/lib/tap.h"

#define ENDS(...) retention_has_ended(&(struct retention_evidence){ __VA_ARGS__ })

int main(void)
{
	OK(ENDS(.names_vg = true, .vg = VG_COMPLETE), "no PV has the LV, whatever other VGs lack");
	OK(ENDS(.names_vg = true, .vg = VG_REMOVED), "its VG was removed");
	OK(!ENDS(.names_vg = true, .vg = VG_COMPLETE, .is_named = true), "the LV exists");
	OK(!ENDS(.names_vg = true, .vg = VG_INCOMPLETE), "a PV may still have it");
	OK(!ENDS(.names_vg = true, .vg = VG_UNKNOWN, .are_vgs_complete = true),
	   "its VG is exported, or not listed yet");

	OK(ENDS(.are_vgs_complete = true, .is_all_current = true),
	   "a file without a VG, for an LV that no VG has");
	OK(!ENDS(.are_vgs_complete = true, .is_all_current = true, .is_named = true),
	   "but not if one has it");
	OK(!ENDS(.is_all_current = true), "nor while any VG is incomplete");
	OK(!ENDS(.are_vgs_complete = true), "a stale leg may be of a VG that this node never saw");
	return tap_done();
}
