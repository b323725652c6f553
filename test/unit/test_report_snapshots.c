/* SPDX-License-Identifier: GPL-2.0-only */
/* Snapshots, from csnapd's status to every output of cmirrorctl. */
#include <string.h>

#include "lib/report/snapshots.h"
#include "test/lib/tap.h"
#include "tools/ctl/ctl.h"

static const struct csnapd_status healthy = {
	.store = { .id = "id", .vg = "vg", .lv = "snap", .origin = "data", .chunk_sect = 8,
		   .origin_sect = 8192 },
	.server = 2, .server_name = "n\"2\n", .is_connected = true, .member_count = 2,
	.member = { 1, 2 }, .store_chunks = 1000, .used_chunks = 799,
};
static struct report_snapshot snapshot;
static char printed[1 << 15];

static void given(const struct csnapd_status *status, const char *health, enum plugin_state state)
{
	const struct report report = {
		.is_quorate = true, .snapshot_count = 1, .snapshot = &snapshot,
	};
	struct screen screen = { .out = fmemopen(printed, sizeof(printed), "w") };

	report_snapshot_fill(&snapshot, status);
	IS_STR(report_snapshot_health_word(snapshot.health), health, "%s", health);
	IS_INT(print_plugin(screen.out, &report), state, "its exit status");
	print_snapshots(&screen, &report);
	print_json(screen.out, &report);
	print_metrics(screen.out, &report, &(struct reply){ .count = 0 });
	CM_ASSERT(!fclose(screen.out));
}

static void shows(const char *text)
{
	IS_STR(strstr(printed, text) ? text : printed, text, "%s", text);
}

static void test_usage(void)
{
	struct csnapd_status status = healthy;

	given(&status, "ok", PLUGIN_OK);
	shows("79.90%  ok      n\"2?");
	shows("\"server\":2,\"server_name\":\"n\\\"2?\"");
	shows("\"nodes\":[1,2]");
	shows("cmirror_snapshot_used_bytes{snapshot=\"vg/snap\",origin=\"vg/data\"} 3272704");
	status.used_chunks = 800;
	given(&status, "filling", PLUGIN_WARNING);
	shows("-> lvextend -l +50%LV vg/snap");
	/* The header, 1024 chunks, four full metadata areas and an empty one. */
	status.used_chunks = status.store_chunks = 1030;
	given(&status, "ok", PLUGIN_OK);
	status.used_chunks = status.store_chunks = 1029;
	given(&status, "filling", PLUGIN_WARNING);
	IS_INT(report_snapshot_fill_level(&snapshot), 95, "the last level");
	status.is_full = true;
	given(&status, "filling", PLUGIN_WARNING);
	shows("writes to vg/data wait for its extension");
}

static void test_failures(void)
{
	struct csnapd_status status = healthy;

	status.is_connected = false;
	status.store_chunks = 0;
	status.is_starting = true;
	given(&status, "ok", PLUGIN_OK);
	status.is_starting = false;
	given(&status, "no-server", PLUGIN_CRITICAL);
	shows("\"used_percent\":null");
	status.is_hung = true;
	given(&status, "store-failed", PLUGIN_CRITICAL);
	shows("writes to vg/data may wait");
	status.health = SNAP_INVALID;
	status.cause = SNAP_CAUSE_FULL;
	given(&status, "invalid", PLUGIN_CRITICAL);
	shows("\"cause\":\"full\"");
}

static void test_mirror_names(void)
{
	static const char *const cases[][2] = {
		{ "vg-data-real", "vg/data" }, { "vg-real", "vg/real" },
		{ "vg-a--real", "vg/a-real" }, { "v--g-a---real", "v-g/a-" },
	};
	char name[32];

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		report_lv_name(cases[i][0], name);
		IS_STR(name, cases[i][1], "%s", cases[i][0]);
	}
}

int main(void)
{
	test_usage();
	test_failures();
	test_mirror_names();
	return tap_done();
}
