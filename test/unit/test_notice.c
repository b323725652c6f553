/* SPDX-License-Identifier: GPL-2.0-only */
/* test_notice.c - the events and rates that cmirrord makes of the core's notices. */
#include <stdio.h>
#include <string.h>

#include "daemons/cmirrord/notice.h"
#include "test/lib/tap.h"

static struct notices notices;
static struct notice_resync resync;
static struct notice_now now = {.ms = 50000, .time_s = 1000, .view_nr = 1};

static void take(enum cmn_notice_kind kind, uint32_t nodeid, uint64_t count, uint64_t oos_count)
{
	struct cmn_effect fx = {.nodeid = nodeid, .notice = {kind, count, oos_count}};

	notice_take(&notices, &resync, "u", &fx, &now);
}

/* Since the last call. */
static const char *events(void)
{
	static uint64_t seen;
	static char text[256];
	int len = 0;

	for (*text = 0; seen < notices.last;) {
		const struct notice_event *event = &notices.event[++seen % NOTICE_EVENTS];

		len += snprintf(text + len, sizeof(text) - (size_t)len, "%s/%u/%s ", event->kind,
				event->nodeid, event->uuid);
	}
	return text;
}

static void test_nodes(void)
{
	const uint32_t members[] = {1, 3};

	take(CMN_NOTICE_DEAD, 3, 0, 0);
	IS_STR(events(), "", "who died before we came");
	take(CMN_NOTICE_GONE, 3, 0, 0);
	take(CMN_NOTICE_GONE, 3, 0, 0);
	take(CMN_NOTICE_DEAD, 3, 0, 0);
	take(CMN_NOTICE_DEAD, 3, 0, 0);
	IS_STR(events(), "node-lost/3/ node-fenced/3/ ", "once, whatever it ran");
	notice_view_ends(&notices, members, 1);
	OK(!notices.fate[0].is_back, "it is away");
	notice_view_ends(&notices, members, 2);
	OK(notices.fate[0].is_back, "and back");
	now.view_nr++;
	take(CMN_NOTICE_GONE, 3, 0, 0);
	take(CMN_NOTICE_DEAD, 3, 0, 0);
	take(CMN_NOTICE_LEG_FAILED, 1, 0, 0);
	take(CMN_NOTICE_LOG_FAILED, 2, 0, 0);
	IS_STR(events(), "node-lost/3/ node-fenced/3/ leg-failed/1/u log-failed/2/u ", "again");
}

static uint64_t rate(uint32_t nodeid)
{
	return notice_bytes_s(&resync, notice_copier_find(&resync, nodeid), 1000, now.ms);
}

static void copy(uint32_t nodeid, unsigned int seconds, uint64_t count)
{
	while (seconds--) {
		take(CMN_NOTICE_GRANTED, nodeid, 0, 9);
		now.ms += 1000;
		take(CMN_NOTICE_COPIED, nodeid, count, 9);
	}
}

static void test_resync(void)
{
	copy(1, 20, 5);
	IS_STR(events(), "resync-started/0/u ", "a resync starts once");
	IS_U64(rate(1), 5000, "its rate");
	now.ms += 900;
	IS_U64(rate(1), 5000, "does not sink while a copy is under way");
	copy(2, 15, 2);
	OK(rate(1) == 0 && rate(2) == 2000, "is that of the last seconds");
	now.ms += 100000;
	OK(rate(2) < 200, "and sinks when nothing comes");
	take(CMN_NOTICE_THROTTLED, 1, 0, 9);
	IS_U64(rate(2), 0, "none in a pause");
	copy(2, 1, 7);
	IS_U64(rate(2), 7000, "which does not count afterwards");
	take(CMN_NOTICE_WHOLE, 1, 0, 0);
	IS_STR(events(), "resync-finished/0/u ", "it has ended while this node was suspended");
	IS_U64(notice_copier_find(&resync, 1)->count, 100, "what a node has copied stays");
	copy(2, 1, 7);
	OK(!notice_copier_find(&resync, 1), "until the next");
}

int main(void)
{
	test_nodes();
	test_resync();
	return tap_done();
}
