/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/merge_state.h"

#include <inttypes.h>
#include <string.h>

#include "lib/mirror/store_read.h"

bool merge_tag_make(const struct mir_snapshot *snapshot, char tag[MERGE_TAG_BYTES])
{
	bool has_begun;
	int64_t count = store_exceptions(store_source(snapshot), snapshot->chunk_sect, &has_begun);

	(void)snprintf(tag, MERGE_TAG_BYTES, MERGE_TAG "%" PRId64, count);
	return !count || (count > 0 && !has_begun);
}

bool merge_may_be_half_done(const struct vg_model *model, const struct mir *mir)
{
	char tag[MERGE_TAG_BYTES];

	if (!mir->merging || mir->merging->has_broken_merge)	/* that is reported already */
		return false;
	return !merge_tag_make(mir->merging, tag) ||
	       (strcmp(tag, MERGE_TAG "0") != 0 &&
		!lv_has_tag(vg_model_lv(model, mir->merging->store.lv_name), tag));
}
