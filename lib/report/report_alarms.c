/* SPDX-License-Identifier: GPL-2.0-only */
/* report_alarms.c - the alarms of this node, as part of a report. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/report/report_int.h"

struct collector {
	struct report *report;
	int result;
};

static void collect(void *ctx, const struct alarm *alarm)
{
	struct collector *collector = ctx;
	struct report *report = collector->report;
	struct alarm *all = reallocarray(report->alarm, report->alarm_count + 1, sizeof(*all));

	if (!all) {
		collector->result = -ENOMEM;
		return;
	}
	all[report->alarm_count++] = *alarm;
	report->alarm = all;
}

static int by_lv_and_kind(const void *a, const void *b)
{
	const struct alarm *x = a, *y = b;
	int order = strverscmp(x->lv, y->lv);

	return order ? order : strcmp(x->kind, y->kind);
}

int report_alarms_read(struct report *report)
{
	struct collector collector = { .report = report };

	alarm_each(NULL, collect, &collector);
	if (report->alarm_count)
		qsort(report->alarm, report->alarm_count, sizeof(*report->alarm), by_lv_and_kind);
	return collector.result;
}

const struct alarm *report_alarm_next(const struct report *report, const char *lv,
				      const struct alarm *after)
{
	for (size_t i = after ? (size_t)(after - report->alarm) + 1 : 0; i < report->alarm_count;
	     i++)
		if (!lv || !strcmp(report->alarm[i].lv, lv))
			return &report->alarm[i];
	return NULL;
}

const struct report_mirror *report_alarm_mirror(const struct report *report,
						const struct alarm *alarm)
{
	for (uint32_t i = 0; i < report->mirror_count; i++)
		if (!strcmp(report->mirror[i].name, alarm->lv))
			return &report->mirror[i];
	return NULL;
}
