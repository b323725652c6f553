/* SPDX-License-Identifier: GPL-2.0-only */
/* Rows of stock lvs and vgs about legs and PVs, with and without PVs as arguments. The static
 * readers are reached by including their files. */
#include "tools/cmlvm/ops/cmlvm_legs.c"
#include "tools/cmlvm/ops/cmlvm_newlegs.c"

#include "test/fuzz/fuzz.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"

static void pvs_check(const struct pvs *pvs)
{
	for (size_t i = 0; i < pvs->count; i++)
		CM_ASSERT(pvs->pv[i].word || !pvs->pv[i].free_count);
}

static void allocation_check(const char *text)
{
	struct allocation found;

	allocator_log_parse(text, &found);
	for (size_t i = 0; i < found.count; i++)
		CM_ASSERT(found.area[i].extent_count && !strchr(found.area[i].pv, '\n'));
	free(found.area);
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

	allocation_check(text);
	for (line = strtok_r(text, "\n", &at); line; line = strtok_r(NULL, "\n", &at)) {
		rows_add(&rows, line);
		pv_row(&pvs, line);
	}
	rows_read(&rows, &lv, &legs);
	CM_ASSERT(legs.lv.count == rows.count);
	pvs_check(&pvs);
	free(pvs.pv);
	args_free(&pvs.words);
	rows_free(&rows);
	legs_free(&legs);
	free(text);
	return 0;
}
