/* SPDX-License-Identifier: GPL-2.0-only */
/* Legs and PVs in a VG's model, with and without PVs as arguments. The static
 * readers are reached by including their files. */
#include "tools/cmlvm/types/mirror/cmlvm_legs.c"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.c"

#include "test/fuzz/fuzz.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"

static void pvs_check(const struct pvs *pvs)
{
	for (size_t i = 0; i < pvs->count; i++)
		CM_ASSERT(pvs->pv[i].word || !pvs->pv[i].free_count);
}

static void allocation_check(const char *text)
{
	struct lvm_allocation area;

	if (lvm_said_allocation(text, &area))
		CM_ASSERT(area.extent_count && *area.pv);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const char *word[] = { "vg/m", "@t1", "/dev/a:0-9" };
	struct opts opts = { .positional = word, .positional_count = size ? 1 + *data % 3 : 1 };
	char *text = fuzz_text(data, size);
	struct vg_lv lv = { .vg = "vg", .lv = "m" };
	struct vg_model *model = vg_model_parse(text, "vg", &(struct cm_errmsg){ "" });
	struct legs legs = { 0 };
	struct pvs pvs = { .legs = &legs, .opts = &opts };

	allocation_check(text);
	if (model) {
		pvs.pv = cmlvm_alloc(model->pvs->count, sizeof(*pvs.pv));
		layout_read(model, &lv, &legs);
		for_each_pv(pv, model)
			pv_add(&pvs, model, pv);
	}
	pvs_check(&pvs);
	free(pvs.pv);
	args_free(&pvs.words);
	vg_model_free(model);
	legs_free(&legs);
	free(text);
	return 0;
}
