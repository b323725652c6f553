/* SPDX-License-Identifier: GPL-2.0-only */
/* test_store_layer.c - a mirrored store in the metadata: made, read, marked and unmirrored. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/mir_store.h"
#include "lib/metadata/store_layer.h"
#include "lib/mirror/mir_legs.h"
#include "lib/mirror/stale_mark.h"
#include "test/lib/tap.h"

#define UUID(c)	"000000-0000-0000-0000-0000-0000-00000" c
#define PV(n)	"pv" n " { id='" UUID(n) "' device='/" n "' status=['ALLOCATABLE'] " \
		"pe_start=2048 pe_count=9 }\n"
#define LV(name, c, status, segment) name " { id='" UUID(c) "' status=['READ','WRITE'" status \
	"] flags=[] segment_count=1 segment1 { start_extent=0 extent_count=2 " segment " } }\n"
#define ON_PV0(extent) "type='striped' stripe_count=1 stripes=['pv0'," extent "]"

static const char plain[] = "vg { id='" UUID("V") "' seqno=1 extent_size=8192\n"
	"physical_volumes { " PV("0") PV("1") "} logical_volumes {\n"
	LV("o", "O", ",'VISIBLE'", ON_PV0("0")) LV("s", "S", "", ON_PV0("2"))
	LV("snapshot0", "L", ",'VISIBLE'", "type='snapshot' chunk_size=8 origin='o' cow_store='s'")
	"} }\n";
static struct cm_errmsg err;

static void test_stale(const char *text, const struct mir *store)
{
	struct stale_mirror running = { .lv_uuid = UUID("S"), .stale = 2 };
	struct stale_plan plan = { .mem = NULL };
	bool is_skipped = false, is_tagged = false;
	struct vgtext_pvs *pvs = NULL;
	struct mir_legs legs;

	mir_legs_get(store, &legs);
	running.set = legs.set;
	IS_INT(vgtext_pvs_from_text(text, "vg", &pvs, &err) ?:
	       stale_plan_make(&(struct stale_input){
			.vg_name = "vg", .text = text, .pvs = pvs, .committed = pvs,
			.running = &running, .running_count = 1 }, &plan, &err), 0, "a stale leg");
	for (const struct stale_step *step = plan.first; step; step = step->next) {
		is_skipped |= strstr(step->words, "-ky") && strstr(step->words, "vg/o");
		is_tagged |= strstr(step->words, STALE_TAG_LEG) && strstr(step->words, "vg/s");
	}
	OK(is_tagged, "is marked on the snapshot");
	OK(is_skipped, "and plain LVM skips the origin");
	stale_plan_free(&plan);
	vgtext_pvs_free(pvs);
}

static void test_unmirror(const char *text)
{
	const char *leg = "s_mimage_0";
	char *single = NULL;

	IS_INT(mir_edit_leave(text, "vg", "s", &leg, 1, NULL, &single, &err), 0, "a leg leaves");
	OK(single && !strstr(single, "s_m"), "with the layer and the log");
	free(single);
}

int main(void)
{
	const struct spread_request anywhere = { .offline = NULL };
	const struct mir *store;
	struct mir *origin = NULL;
	char *text = NULL;

	IS_INT(mir_edit_store(plain, "vg", "s", 3, anywhere, &text, &err), -ENOSPC, "three legs");
	IS_INT(mir_edit_store(plain, "vg", "s", 2, anywhere, &text, &err) ?:
	       mir_any_from_text(text, "vg", "o", &origin, &err), 0, "two legs");
	store = origin ? origin->snapshot->mirror : NULL;
	OK(store && store->leg_count == 2 && store->log_count == 2, "each has a log copy");
	if (store) {
		IS_STR(store->lv_uuid, UUID("S"), "the mirror has the snapshot's UUID");
		IS_STR(store->top_name, "o", "and starts with its origin");
		OK(strstr(text, "s_mimage {"), "on disk it is a hidden LV");
		OK(!store_layers_have_orphan(text), "which is in use");
		test_stale(text, store);
		test_unmirror(text);
	}
	mir_free(origin);
	free(text);
	return tap_done();
}
