/* SPDX-License-Identifier: GPL-2.0-only */
/* Thin pools in every output of cmirrorctl. */
#include <string.h>

#include "lib/report/pools.h"
#include "test/lib/tap.h"
#include "tools/ctl/ctl.h"

#define MIB (1ULL << 20)

static char printed[1 << 15];

static void given(struct report_pool pool)
{
	const struct report report = { .is_quorate = true, .pool_count = 1, .pool = &pool };
	struct screen screen = { .out = fmemopen(printed, sizeof(printed), "w") };

	print_pools(&screen, &report);
	print_json(screen.out, &report);
	print_metrics(screen.out, &report, &(struct reply){ .count = 0 });
	CM_ASSERT(!fclose(screen.out));
}

static void shows(const char *text)
{
	IS_STR(strstr(printed, text) ? text : printed, text, "%s", text);
}

int main(void)
{
	given((struct report_pool){
		.name = "vg/web", .state = REPORT_POOL_RUNNING, .virtual_bytes = 1024 * MIB,
		.data_bytes = 64 * MIB, .data_used_bytes = 16 * MIB, .metadata_bytes = 20 * MIB,
		.metadata_used_bytes = 2 * MIB });
	shows("25.00%    10.00%  running");
	shows("\"data_bytes\":67108864,\"data_used_bytes\":16777216");
	shows("cmirror_pool_virtual_bytes{pool=\"vg/web\"} 1073741824");
	shows("cmirror_pool_data_used_bytes{pool=\"vg/web\"} 16777216");
	shows("cmirror_pool_state{pool=\"vg/web\",state=\"running\"} 1");
	given((struct report_pool){ .name = "vg/web", .state = REPORT_POOL_STANDBY });
	shows("-  standby");
	shows("\"data_used_bytes\":null");
	OK(!strstr(printed, "cmirror_pool_data_used_bytes{"), "an unknown use has no sample");
	return tap_done();
}
