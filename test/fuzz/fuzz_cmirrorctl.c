/* SPDX-License-Identifier: GPL-2.0-only */
/* cmirrord's report as lib/report reads it, and all ways in which cmirrorctl prints it. */
#include <stdlib.h>

#include "test/fuzz/fuzz.h"
#include "tools/ctl/ctl_map.h"

static void report_print(const struct screen *screen, const struct report *report,
			 const struct reply *reply)
{
	static struct map map;

	print_status(screen, report);
	print_stock(screen, report);
	print_events(screen, report, 3);
	print_top(screen, report, report, 1000, NULL);
	(void)print_plugin(screen->out, report);
	print_json(screen->out, report);
	print_metrics(screen->out, report, reply);
	if (!report->mirror_count)
		return;
	map_init(&map, report->mirror, 16, 2);
	map.cell[0] = (struct map_cell){.oos_count = 1};
	map_print(screen, &map, report->mirror);
	map_print_svg(screen->out, &map, report->mirror);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct screen screen = {NULL, true, true, true, 40, 24};
	struct reply reply = { .count = 0 };
	char *text = fuzz_text(data, size);
	struct cm_errmsg err;
	struct report report;

	if (!screen.out)
		screen.out = fopen("/dev/null", "we");
	CM_ASSERT(screen.out);
	fuzz_lines(text, reply_add, &reply);
	print_raw(screen.out, &reply);
	print_raw_json(screen.out, &reply);
	if (!report_parse(&reply, &report, &err)) {
		report_print(&screen, &report, &reply);
		report_free(&report);
	}
	reply_free(&reply);
	free(text);
	return 0;
}
