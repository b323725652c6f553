/* SPDX-License-Identifier: GPL-2.0-only */
/* Rows of stock lvs and vgs about legs and PVs, with and without PVs as arguments. The static
 * readers are reached by including their files. */
#include "tools/cmlvm_legs.c"
#include "tools/cmlvm_newlegs.c"

#include "test/fuzz/fuzz.h"

static void pvs_check(struct pvs *pvs, uint64_t extent_count)
{
	struct args words = ARGS_EMPTY;
	uint64_t lacking;

	for (size_t i = 0; i < pvs->count; i++) {
		CM_ASSERT(memchr(pvs->pv[i].name, 0, sizeof(pvs->pv[i].name)));
		if (!pvs->pv[i].word)
			pvs->pv[i].word = pvs->pv[i].name;
	}
	lacking = newlegs_pvs_choose(pvs->pv, pvs->count, extent_count, &words);
	CM_ASSERT(lacking <= extent_count && !lacking == (words.count > 0 || !extent_count));
	args_free(&words);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const char *word[] = { "vg/m", "@t1", "/dev/a:0-9" };
	struct opts opts = { .positional = word, .positional_count = size ? 1 + *data % 3 : 1 };
	char *text = fuzz_text(data, size), *line, *at;
	struct vg_lv lv = { .vg = "vg", .lv = "m" };
	bool found[3] = { false };
	struct rows rows = { NULL, 0 };
	struct legs legs = { 0 };
	struct pvs pvs = { .legs = &legs, .opts = &opts, .found = found };

	for (line = strtok_r(text, "\n", &at); line; line = strtok_r(NULL, "\n", &at)) {
		rows_add(&rows, line);
		pv_row(&pvs, line);
	}
	rows_read(&rows, &lv, &legs);
	CM_ASSERT(legs.lv.count == rows.count);
	pvs_check(&pvs, 1 + legs.extent_count / 2);
	free(pvs.pv);
	args_free(&pvs.words);
	rows_free(&rows);
	legs_free(&legs);
	free(text);
	return 0;
}
