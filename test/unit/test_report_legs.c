/* SPDX-License-Identifier: GPL-2.0-only */
/* Leg states, from cmirrord's keys to every output of cmirrorctl. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/report/advice.h"
#include "lib/report/collect/collect.h"
#include "test/lib/tap.h"
#include "tools/ctl/ctl_check.h"
#include "tools/ctl/ctl_cluster.h"
#include "tools/ctl/ctl_map.h"

/* Two legs with a log copy each, and a third copy. A later leg key overrides an earlier one. */
#define HEALTHY \
	"cmirrord=1;life=7;nodeid=1;quorate=1;;peer=1;name=n1;;peer=2;name=n2;;" \
	"log=LVM-a;name=vg-data;type=clustered-disk;state=active;whole=1;region_size_sect=2048;" \
	"region_count=100;in_sync_count=100;legs_count=3;legs_images=3;legs_logs=7;legs_gen=5;" \
	"legs_live=7;legs_current=7;is_committed=1;legs_since_s=86400 0 0;"
#define FIRST_OUT	"legs_live=6;legs_current=6;legs_returned=1;legs_missed=8 0 0;"
#define FAILED		FIRST_OUT "legs_unreached_by=2 0 0;"
#define OFFLINE		FIRST_OUT "legs_offline=1;"
#define DIVERGED	OFFLINE "legs_diverged=1;legs_untracked=1;"
#define REBUILDING	FIRST_OUT "legs_live=7;"
#define THREE_LEGS	"legs_images=7;"

static struct report report;
static char printed[1 << 16];
static enum plugin_state plugin_state;

static int parse(const char *keys)
{
	struct reply reply = { .count = 0 };
	char text[2048], *rest = text, *value;
	struct cm_errmsg err;
	int r;

	snprintf(text, sizeof(text), HEALTHY "%s;member=1;whole=1;;member=2;whole=1", keys);
	while ((value = strsep(&rest, ";"))) {
		const char *key = strsep(&value, "=");

		reply_add(&reply, key, value ? value : "");
	}
	report_free(&report);
	r = report_parse(&reply, &report, &err);
	reply_free(&reply);
	return r;
}

static struct report_mirror *given(const char *keys)
{
	CM_ASSERT(!parse(keys));
	snprintf(report.mirror->leg[0].disks, REPORT_TEXT_BYTES, "/dev/sda");
	return report.mirror;
}

static void print_all(void)
{
	static struct map map;
	NODE_FACTS_AUTO *facts = node_facts_new();
	struct screen screen = { .out = fmemopen(printed, sizeof(printed), "w"), .columns = 80 };

	print_status(&screen, &report);
	print_events(&screen, &report, 8);
	print_json(screen.out, &report);
	print_cluster_metrics(screen.out, NULL);
	print_metrics(screen.out, &report, &(struct reply){ .count = 0 });
	plugin_state = print_plugin(screen.out, &report);
	map_init(&map, report.mirror, 16, 2);
	map_print(&screen, &map, report.mirror);
	map_print_svg(screen.out, &map, report.mirror);
	volume_facts_take(&facts->volumes, &report);
	EACH_OF(finding, &facts->volumes, finding)
		fprintf(screen.out, "doctor: %s %s: %s -> %s\n", severity_word(finding->severity),
			finding->kind, finding->text, finding->advice);
	CM_ASSERT(!fclose(screen.out));
}

static void shows(const char *text)
{
	const char *name = text + (*text == '\n');

	print_all();
	OK(strstr(printed, text), "shows %.*s", (int)strcspn(name, "\n"), name);
}

static void test_states(void)
{
	static const struct {
		const char *keys, *health;
		enum plugin_state plugin;
		const char *text;
	} cases[] = {
		{ "", "in-sync", PLUGIN_OK, "CMIRROR OK - 1 mirror in sync | mirrors=1" },
		{ "is_committed=0;", "in-sync", PLUGIN_OK, "\"commit_waiting\":false" },
		{ "legs_current=5;", "resyncing", PLUGIN_WARNING, "\"degraded\":false" },
		{ REBUILDING, "resyncing", PLUGIN_WARNING, "00:00:00, 8 MiB left" },
		{ FAILED, "leg-failed", PLUGIN_CRITICAL, "has failed, and n2 cannot reach it" },
		{ FIRST_OUT, "leg-failed", PLUGIN_CRITICAL, "has failed, and responds again" },
		{ FAILED "legs_causes=1;", "leg-failed", PLUGIN_CRITICAL, "00 (no-path), 8 MiB" },
		{ FAILED "legs_causes=2;", "leg-failed", PLUGIN_CRITICAL, "with sg_persist" },
		{ FIRST_OUT "legs_causes=3;", "leg-failed", PLUGIN_CRITICAL, "is out of space" },
		{ FIRST_OUT "legs_causes=4;", "leg-failed", PLUGIN_CRITICAL, "cause\":\"medium" },
		{ FIRST_OUT "legs_causes=5;", "leg-failed", PLUGIN_CRITICAL, "responds again" },
		{ FIRST_OUT "legs_causes=99;", "leg-failed", PLUGIN_CRITICAL, "responds again" },
		{ FIRST_OUT "legs_failures=3;", "leg-failed", PLUGIN_CRITICAL, "rejects writes" },
		{ "cut_off_node=2;is_reserved_out=1;", "cut-off", PLUGIN_CRITICAL,
		  "n2 is excluded by a SCSI reservation" },
		{ OFFLINE, "degraded", PLUGIN_WARNING, "cmirrorctl leg online vg/leg_0\n" },
		{ DIVERGED, "leg-failed", PLUGIN_CRITICAL, "leg online --overwrite vg/leg_0\n" },
		{ "legs_live=3;legs_current=3;", "degraded", PLUGIN_WARNING, "log log_2: failed" },
		{ FAILED "cut_off_node=2;", "cut-off", PLUGIN_CRITICAL, "n2 cannot reach any" },
		{ "is_cut_off=1;", "cut-off", PLUGIN_CRITICAL, "n1 cannot reach any" },
		{ FAILED "is_committed=0;commit_waits_for=2;", "leg-failed", PLUGIN_CRITICAL,
		  "run cmirrorctl doctor on n2" },
		{ FAILED "is_committed=0;commit_waits_for=3;", "leg-failed", PLUGIN_CRITICAL,
		  "start cmirrord on node 3, or have it fenced" },
		{ OFFLINE "needs_table=1;", "degraded", PLUGIN_WARNING, "clvmd has yet to reload" },
		{ OFFLINE "unproven=1;", "node-lost", PLUGIN_CRITICAL, "node-lost (and 1 more)" },
		{ "witness_failed=1;", "in-sync", PLUGIN_WARNING, "in its witness file" },
		{ "paused=1;", "in-sync", PLUGIN_WARNING, "the resync is paused |" },
		{ "warning=a|b;", "in-sync", PLUGIN_WARNING, "vg/data: a?b |" },
		{ "legs_count=0;", "in-sync", PLUGIN_OK, "\"log_format\":2" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		IS_STR(report_health_word(given(cases[i].keys)->health), cases[i].health, "%s",
		       cases[i].keys);
		shows(cases[i].text);
		IS_INT(plugin_state, cases[i].plugin, "its exit status");
	}
	IS_INT(parse("legs_images=5;"), -EPROTO, "a gap among the legs");
	IS_INT(parse("legs_count=9;legs_images=511;"), -EPROTO, "too many legs");
	IS_INT(parse("legs_live=1;"), -EPROTO, "a leg that is both failed and current");
	IS_INT(parse("legs_missed=x;"), -EPROTO, "no number");
}

static void test_failed_leg(void)
{
	OK(!report_is_in_sync(given(FAILED ";event=1;kind=leg-changed;uuid=LVM-a;leg=0;"
				    "condition=failed;")), "not in sync, although all regions are");
	shows("leg-failed   99.99%");
	shows("\n    leg 0 /dev/sda: failed since Jan 02 00:00:00, 8 MiB missed, with log copy\n");
	shows("\nleg 0 /dev/sda: failed since");
	shows("8 MiB missed, with log copy</text>");
	shows("vg/data: leg 0: failed\n");
	shows("\"state\":\"failed\",\"since\":86400,\"unreachable_from\":2,"
	      "\"missed_bytes\":8388608,\"full_copy\":false,\"health\":\"write-failed\"");
	shows("cmirror_mirror_leg_failed{mirror=\"vg/data\",leg=\"leg_0\"} 1\n");
	shows("cmirror_mirror_leg_state{mirror=\"vg/data\",leg=\"leg_0\",state=\"failed\"} 1\n");
	shows("_log_copy_state{mirror=\"vg/data\",log_copy=\"log_2\",state=\"failed\"} 0\n");
	shows("'vg/data current_legs'=1;;;0;2 'vg/data missed'=8388608B;;;0\n");
	IS_U64(given(DIVERGED)->leg[0].missed_bytes, 100u << 20, "an untracked leg has missed all");
}

static void test_compared_legs(void)
{
	static const char *const cases[][2] = {
		{ "", "01" }, { FAILED, "1" }, { REBUILDING, "10" }, { THREE_LEGS OFFLINE, "12" },
		{ THREE_LEGS DIVERGED, "12" }, { THREE_LEGS REBUILDING, "102" },
		{ THREE_LEGS REBUILDING "legs_joining=1;", "12" },
	};
	struct report_mirror chosen;

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		char order[LEGS_MAX] = "";

		check_legs_choose(given(cases[i][0]), &chosen);
		for (uint32_t k = 0; k < chosen.leg_count; k++)
			order[k] = (char)('0' + chosen.leg[k].nr);
		IS_STR(order, cases[i][1], "check compares the legs %s", cases[i][1]);
	}
}

static void test_obstacles(void)
{
	static const struct {
		const char *keys;
		uint32_t legs;
		enum leg_request request;
		const char *text;
	} cases[] = {
		{ "", 5, LEG_REQUEST_OFFLINE, "allowed" },
		{ FAILED, 1, LEG_REQUEST_OFFLINE, "allowed" },
		{ "", 3, LEG_REQUEST_OFFLINE, "no current leg" },
		{ REBUILDING, 2, LEG_REQUEST_OFFLINE, "no current leg" },
		{ "legs_logs=4;", 5, LEG_REQUEST_OFFLINE, "no current log" },
		{ "legs_gen=0;", 1, LEG_REQUEST_OFFLINE, "try again" },
		{ "unproven=1;", 1, LEG_REQUEST_OFFLINE, "nor fenced" },
		{ OFFLINE, 1, LEG_REQUEST_ONLINE, "allowed" },
		{ DIVERGED, 1, LEG_REQUEST_ONLINE, "add --overwrite" },
		{ DIVERGED, 1, LEG_REQUEST_OVERWRITE, "allowed" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		const char *text = leg_change_obstacle(given(cases[i].keys), cases[i].legs,
						       cases[i].request);

		OK(strstr(text ? text : "allowed", cases[i].text), "request %zu: %s", i,
		   cases[i].text);
	}
}

static void test_alert_rules(void)
{
	FILE *rules = fopen(CM_TOP_SRCDIR "/scripts/hooks/prometheus-alerts.yml", "re");
	char line[256], family[256];
	unsigned int count = 0;

	given("");
	while (rules && fgets(line, sizeof(line), rules))
		for (const char *at = line; (at = strstr(at, "cmirror_")); at++, count++) {
			snprintf(family, sizeof(family), "TYPE %.*s ", (int)strcspn(at, " {"), at);
			shows(family);
		}
	OK(count >= 9 && !fclose(rules), "the alert rules use only those metrics");
}

static bool warns_of_reads(uint64_t read_us, bool is_newly_slow)
{
	struct report_mirror *mirror = given("");
	struct advice_list list;

	mirror->leg[0].is_slow = true;
	mirror->leg[0].is_newly_slow = is_newly_slow;
	mirror->leg[0].recent_read_us = read_us;
	mirror->leg[1].recent_read_us = 100;
	advice_collect(&report, mirror, &list);
	return list.count == 1 && list.at[0].id == FINDING_LEG_SLOW;
}

static void test_slow_leg(void)
{
	OK(!warns_of_reads(4000, false), "a leg that reads in 4 ms is no problem");
	OK(warns_of_reads(6000, false), "6 ms are, if they last");
	OK(!warns_of_reads(6000, true), "but not for a moment");
	OK(warns_of_reads(40000, true), "40 ms are at once");
}

int main(void)
{
	CM_ASSERT(!setenv("TZ", "UTC", 1));
	test_states();
	test_failed_leg();
	test_compared_legs();
	test_obstacles();
	test_slow_leg();
	test_alert_rules();
	report_free(&report);
	return tap_done();
}
