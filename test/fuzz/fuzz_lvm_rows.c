/* SPDX-License-Identifier: GPL-2.0-only */
/* Rows that stock vgs and lvs report, and a mirror's status line. The static readers are reached by
 * including their file. */
#include "tools/cmlvm/cli/cmlvm_vg.c"

#include "test/fuzz/fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = fuzz_text(data, size), *line, *at;
	struct vg_lvs lvs = { NULL, 0 };
	uint64_t done, all;

	for (line = strtok_r(text, "\n", &at); line; line = strtok_r(NULL, "\n", &at)) {
		line_take(&(struct row_reader){ LV_FIELDS, lv_row, &lvs }, line);
		CM_ASSERT(!status_read(line, &done, &all) || done <= all);
	}
	for (size_t i = 0; i < lvs.count; i++) {
		const struct vg_lv *lv = &lvs.lv[i];

		CM_ASSERT(memchr(lv->vg, 0, sizeof(lv->vg)) && memchr(lv->lv, 0, sizeof(lv->lv)));
		CM_ASSERT(memchr(lv->dm_name, 0, sizeof(lv->dm_name)) &&
			  memchr(lv->lock_name, 0, sizeof(lv->lock_name)));
		CM_ASSERT(lv->policy.mirrors < MIR_LEGS_MAX);
		CM_ASSERT(!vg_lv_is_ours(lv) || vg_lvs_hold_ours(&lvs));
	}
	vg_lvs_free(&lvs);
	free(text);
	return 0;
}
