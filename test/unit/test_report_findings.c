/* SPDX-License-Identifier: GPL-2.0-only */
/* Each finding that comes from cmirrord's status, a snapshot or an alarm: its row and its words. */
#include <stdio.h>
#include <string.h>

#include "lib/report/findings.h"
#include "lib/report/snapshots.h"
#include "test/lib/tap.h"

/* Two legs with a log copy each, and a third copy. A later leg key overrides an earlier one. */
#define HEALTHY \
	"cmirrord=1;life=7;nodeid=1;quorate=1;;peer=1;name=n1;;peer=2;name=n2;;" \
	"log=LVM-a;name=vg-data;type=clustered-disk;whole=1;region_size_sect=2048;" \
	"region_count=100;legs_count=3;legs_images=3;legs_logs=7;legs_gen=5;" \
	"legs_live=7;legs_current=7;is_committed=1;"
/* Of these keys, the first counts. */
#define DEFAULTS	"state=active;in_sync_count=100;;member=1;whole=1;;member=2;whole=1"
#define FIRST_OUT	"legs_live=6;legs_current=6;"
#define OFFLINE		FIRST_OUT "legs_offline=1;"

static struct report report;

struct search {
	enum finding_id id;
	unsigned int count, others;
	char said[2048];
};

static void finding_take(void *ctx, const struct report_finding *finding)
{
	struct search *search = ctx;

	search->others += finding->id != search->id;
	if (finding->id == search->id && !search->count++)
		(void)snprintf(search->said, sizeof(search->said), "%s: %s -> %s",
			       finding->lv ?: "node", finding->text, finding->remedy);
}

static void raises(const struct report *from, enum finding_id id, unsigned int others,
		   const char *words)
{
	struct search search = { .id = id };

	report_findings_each(from, finding_take, &search);
	OK(search.count == 1 && search.others == others, "%s once, beside %u: %u and %u",
	   finding_kind(id), others, search.count, search.others);
	IS_STR(strstr(search.said, words) ? words : search.said, words, "%s", words);
}

static struct report_mirror *given(const char *keys)
{
	REPLY_AUTO reply = {};
	char text[2048], *rest = text, *value;

	(void)snprintf(text, sizeof(text), HEALTHY "%s" DEFAULTS, keys);
	while ((value = strsep(&rest, ";"))) {
		const char *key = strsep(&value, "=");

		reply_add(&reply, key, value ?: "");
	}
	report_free(&report);
	CM_ASSERT(!report_parse(&reply, &report, &(struct cm_errmsg){}));
	return report.mirror;
}

static void test_mirrors(void)
{
	static const struct {
		const char *keys;
		enum finding_id id;
		unsigned int others;
		const char *words;
	} cases[] = {
		{ "state=failed;why=no log;", FINDING_IO_HELD, 0, "vg/data: it is failed, and its "
		  "writes wait: no log -> cmirrorctl log has more; when the cause is gone: "
		  "lvchange --refresh vg/data" },
		{ "state=refused;", FINDING_IO_HELD, 0, "it is refused, and its writes wait -> " },
		{ "state=leaving;", FINDING_STOPPED, 0, "stopped -> if this lasts" },
		{ "in_sync_count=9;", FINDING_RESYNCING, 0, "resyncing -> wait" },
		{ "paused=1;", FINDING_PAUSED, 0, "cmirrorctl resync resume" },
		{ "unproven=1;", FINDING_NODE_LOST, 0, "journalctl -u dlm" },
		{ "log_failed=1;", FINDING_LOG_FAILED, 0, "lvconvert --repair vg/data" },
		{ "is_cut_off=1;", FINDING_CUT_OFF, 0, "restore the storage paths of n1" },
		{ FIRST_OUT "legs_unreached_by=2;", FINDING_LEG_FAILED, 0, "n2 cannot reach it" },
		{ FIRST_OUT "legs_causes=3;", FINDING_LEG_REFUSED, 0, "add space" },
		{ "legs_live=3;legs_current=3;", FINDING_LOG_COPY_FAILED, 0, "log log_2 has" },
		{ OFFLINE, FINDING_LEG_OFFLINE, 0, "cmirrorctl leg online vg/leg_0" },
		{ OFFLINE "legs_diverged=1;", FINDING_LEG_DIVERGED, 0, "--overwrite vg/leg_0" },
		{ FIRST_OUT "is_committed=0;commit_waits_for=2;", FINDING_COMMIT_WAITING, 1,
		  "run cmirrorctl doctor on n2" },
		{ OFFLINE "needs_table=1;", FINDING_RELOAD_WAITING, 1, "systemctl status clvmd" },
		{ "witness_failed=1;", FINDING_WITNESS, 0, "fix its local disk" },
		{ "warning=odd;", FINDING_WARNING, 0, "vg/data: odd -> " },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		(void)given(cases[i].keys);
		raises(&report, cases[i].id, cases[i].others, cases[i].words);
	}
	given("")->leg[1].slow_write_us = 80000;
	raises(&report, FINDING_LEG_SLOW, 0, "its writes take 80 ms");
	report_free(&report);
}

static void test_node(void)
{
	raises(&(struct report){}, FINDING_NO_QUORUM, 0, "node: this node has no quorum -> start");
	raises(&(struct report){ .is_quorate = true, .orphan_count = 2 }, FINDING_NOT_RECONNECTED,
	       0, "node: mirrors not reconnected to cmirrord: 2 -> if this lasts");
	raises(&(struct report){ .is_quorate = true, .lacks_clvmd = true }, FINDING_DAEMON_DOWN, 0,
	       "systemctl start clvmd");
}

static void test_snapshots(void)
{
	static const struct {
		enum finding_id id;
		const char *words;
	} cases[SNAPSHOT_HEALTH_COUNT] = {
		[SNAPSHOT_HEALTH_FILLING] = { FINDING_SNAPSHOT_FILLING, "+50%LV vg/snap" },
		[SNAPSHOT_HEALTH_NO_SERVER] = { FINDING_SNAPSHOT_NO_SERVER, "no connection" },
		[SNAPSHOT_HEALTH_STORE_FAILED] = { FINDING_SNAPSHOT_STORE_FAILED, "of vg/snap" },
		[SNAPSHOT_HEALTH_INVALID] = { FINDING_SNAPSHOT_INVALID, "lvremove vg/snap" },
		[SNAPSHOT_HEALTH_UNKNOWN] = { FINDING_SNAPSHOT_UNKNOWN, "restart csnapd" },
	};
	struct report_snapshot snapshot = { .name = "vg/snap", .origin = "vg/data" };
	const struct report from = { .is_quorate = true, .snapshot_count = 1,
				     .snapshot = &snapshot };

	for (size_t health = SNAPSHOT_HEALTH_FILLING; health < SNAPSHOT_HEALTH_COUNT; health++) {
		snapshot.health = health;
		raises(&from, cases[health].id, 0, cases[health].words);
	}
}

static void test_alarms(void)
{
	static const struct {
		const char *kind;
		enum finding_id id;
	} cases[] = {
		{ ALARM_TABLE_MISMATCH, FINDING_TABLE_MISMATCH },
		{ ALARM_IO_HUNG, FINDING_IO_HUNG },
		{ ALARM_IO_HELD, FINDING_IO_HELD },
		{ ALARM_REDUNDANCY_LOST, FINDING_REDUNDANCY_LOST },
		{ ALARM_UNREADABLE, FINDING_UNREADABLE },
		{ ALARM_SCRUB, FINDING_SCRUB },
		{ ALARM_SNAPSHOT_SUSPECT, FINDING_SNAPSHOT_SUSPECT },
		{ ALARM_POOL_SPACE, FINDING_POOL_SPACE },
		{ ALARM_POOL_FULL, FINDING_POOL_FULL },
		{ ALARM_POOL_CONTENDED, FINDING_POOL_CONTENDED },
		{ ALARM_POOL_FAILED, FINDING_POOL_FAILED },
		{ ALARM_PLAIN_LVM, FINDING_PLAIN_LVM },
		{ ALARM_INACTIVE_STALE, FINDING_INACTIVE_STALE },
		{ ALARM_METADATA_FORKED, FINDING_METADATA_FORKED },
		{ ALARM_DUPLICATE_PV, FINDING_DUPLICATE_PV },
		{ ALARM_LATE_WRITES, FINDING_LATE_WRITES },
		{ ALARM_NO_DEADLINE, FINDING_NO_DEADLINE },
		{ "of-a-later-release", FINDING_WARNING },
	};
	struct alarm alarm = { .lv = "vg/data", .text = "the fact", .remedy = "the remedy" };
	const struct report from = { .is_quorate = true, .alarm_count = 1, .alarm = &alarm };

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		(void)snprintf(alarm.kind, sizeof(alarm.kind), "%s", cases[i].kind);
		raises(&from, cases[i].id, 0, "vg/data: the fact -> the remedy");
	}
}

int main(void)
{
	test_mirrors();
	test_node();
	test_snapshots();
	test_alarms();
	return tap_done();
}
