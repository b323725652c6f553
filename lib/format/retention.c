/* SPDX-License-Identifier: GPL-2.0-only */
/* retention.c - see retention.h. */
#include "lib/format/retention.h"

bool retention_has_ended(const struct retention_evidence *evidence)
{
	if (evidence->is_named)
		return false;
	if (evidence->names_vg)
		return evidence->vg == VG_COMPLETE || evidence->vg == VG_REMOVED;
	/* The loss of a record that rules out no leg can only cause a refusal. */
	return evidence->are_vgs_complete && evidence->is_all_current;
}
