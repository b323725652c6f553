/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_pools.c - the table of thin pools in status. */
#include <string.h>
#include <sys/param.h>

#include "lib/report/pools.h"
#include "tools/ctl/ctl.h"

static void share_print(FILE *out, uint64_t part, uint64_t whole)
{
	if (whole)
		(void)fprintf(out, "  %7.2f%%", 100.0 * (double)part / (double)whole);
	else
		(void)fprintf(out, "  %8s", "-");
}

static void row_print(const struct screen *screen, const struct report_pool *pool, int width)
{
	bool is_well = pool->state == REPORT_POOL_RUNNING || pool->state == REPORT_POOL_STANDBY;

	(void)fprintf(screen->out, "%-*s  %8s  %8s", width, pool->name,
		      size_text(pool->virtual_bytes).text,
		      pool->data_bytes ? size_text(pool->data_bytes).text : "-");
	share_print(screen->out, pool->data_used_bytes, pool->data_bytes);
	share_print(screen->out, pool->metadata_used_bytes, pool->metadata_bytes);
	screen_ink(screen, is_well ? INK_GOOD : INK_BAD, "  %s",
		   report_pool_state_word(pool->state));
	(void)fputc('\n', screen->out);
}

void print_pools(const struct screen *screen, const struct report *report)
{
	int width = (int)strlen("THIN POOL");

	if (!report->pool_count)
		return;
	REPORT_EACH_POOL(pool, report)
		width = MAX(width, (int)strlen(pool->name));
	(void)fputc('\n', screen->out);
	screen_ink(screen, INK_HEAD, "%-*s  %8s  %8s  %8s  %8s  STATE", width, "THIN POOL",
		   "VOLUMES", "SIZE", "USED", "METADATA");
	(void)fputc('\n', screen->out);
	REPORT_EACH_POOL(pool, report)
		row_print(screen, pool, width);
}
