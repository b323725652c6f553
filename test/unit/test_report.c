/* SPDX-License-Identifier: GPL-2.0-only */
/* test_report.c - lib/report reads what cmirrord says, and cmirrorctl prints it. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "test/lib/tap.h"
#include "tools/ctl/ctl_map.h"

static char *file_text(const char *path)
{
	FILE *file = fopen(path, "re");
	char *text = NULL;
	size_t size = 0;

	CM_ASSERT(file && getdelim(&text, &size, 0, file) > 0 && !fclose(file));
	return text;
}

/* The sample, with @by in place of the first line that is @line. */
static int parse(const char *line, const char *by, struct report *report)
{
	char *text = file_text(CM_TOP_SRCDIR "/test/unit/data/report.txt"), *rest = text, *key;
	struct reply reply = {.count = 0};
	struct cm_errmsg err;
	char pair[128], *value;
	int r;

	while ((key = strsep(&rest, "\n"))) {
		bool is_it = line && !strcmp(key, line);

		snprintf(pair, sizeof(pair), "%s", is_it ? by : key);
		line = is_it ? NULL : line;
		value = pair;
		key = strsep(&value, "=");
		reply_add(&reply, key, value ? value : "");
	}
	CM_ASSERT(!line);
	r = report_parse(&reply, report, &err);
	reply_free(&reply);
	free(text);
	return r;
}

static void test_sample(void)
{
	const struct report_mirror *mirror;
	struct report report;

	if (!IS_INT(parse(NULL, NULL, &report), 0, "the sample"))
		return;
	mirror = &report.mirror[1];
	IS_STR(report.mirror[0].name, "v-g/m9", "m9 comes before m10");
	IS_STR(report.mirror[0].warning[1], "two", "both warnings");
	OK(report.node[0].nodeid == 1 && mirror->member[0].nodeid == 1 &&
	   mirror->claim[0].first == 8, "nodes, members and claims are in order");
	IS_INT(report.node[2].state, REPORT_NODE_FENCED, "a fenced node");
	OK(report_sync_percent(mirror) == 99.99, "99.997 %% is not 100");
	IS_U64(mirror->copy_bytes_s, 4000, "the rate is that of all");
	IS_U64(mirror->left_s, 263, "time left, rounded up");
	IS_U64(report_left_bytes(&report.mirror[0]), 0, "nothing is said of one that joins");
	IS_INT(report.mirror[0].health, REPORT_HEALTH_STOPPED, "which is stopped");
	report_free(&report);
	IS_INT(parse("name=n2", "name=\033[2J\303", &report), 0, "a hostile name");
	IS_STR(report.node[1].name, "?[2J?", "steers no terminal");
	report_free(&report);
	CM_ASSERT(!parse("protocol_min=1", "client=connector", &report));
	IS_INT(report.node[1].client, REPORT_CLIENT_MODULE, "a module that was loaded later");
	report_free(&report);
	IS_INT(parse("kind=node-fenced", "kind=later", &report), 0, "an event of a later release");
	IS_U64(report.event_count, 1, "is left out");
	report_free(&report);
}

static void test_health(void)
{
	static const char *const cases[][3] = {
		{"paused=0", "paused=0", "resyncing"},
		{"in_sync_count=29999", "in_sync_count=30000", "in-sync"},
		{"paused=0", "paused=1", "paused"},
		{"state=active", "state=leaving", "stopped"},
		{"paused=0", "unproven=1", "node-lost"},
		{"gone=0", "gone=1", "node-lost"},
		{"leg_failed=0", "leg_failed=1", "leg-failed"},
		{"log_failed=0", "log_failed=1", "log-failed"},
		{"needs_resume=0", "log_failed=1", "log-failed"},
		{"quorate=1", "quorate=0", "no-quorum"},
	};
	struct report report;

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		CM_ASSERT(!parse(cases[i][0], cases[i][1], &report));
		IS_STR(report_health_word(report.mirror[1].health), cases[i][2], "%s", cases[i][1]);
		report_free(&report);
	}
}

static void test_nonsense(void)
{
	static const char *const cases[][2] = {
		{"cmirrord=1", "clvmd=1"}, {"life=77", "life=0"}, {"peer=1", "peer=2"},
		{"peer=1", "peer=4294967297"}, {"log=LVM-b", "log="}, {"log=LVM-b", "other=1"},
		{"region_count=5", "region_count=0"}, {"region_count=5", "region_count=16777217"},
		{"region_size_sect=8", "region_size_sect=-8"},
		{"in_sync_count=0", "in_sync_count=6"}, {"claim=1 0 8 16", "claim=1 0 8 8"},
		{"claim=1 0 8 16", "claim=1 0 8 30001"}, {"claim=1 0 8 16", "claim=1"},
		{"copy_bytes_s=1000", "copy_bytes_s=18446744073709551615"},
	};
	struct report report;

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++)
		IS_INT(parse(cases[i][0], cases[i][1], &report), -EPROTO, "%s", cases[i][1]);
}

/* ---- what is printed ---- */

static struct screen screen = {.columns = 80, .rows = 24};
static char *printed;
static size_t printed_len;

static FILE *print_begin(void)
{
	free(printed);
	screen.out = open_memstream(&printed, &printed_len);
	CM_ASSERT(screen.out);
	return screen.out;
}

static void printed_has(const char *text, const char *name)
{
	CM_ASSERT(!screen.out || !fclose(screen.out));
	screen.out = NULL;
	if (!OK(strstr(printed, text) != NULL, "%s", name))
		fprintf(stderr, "%s", printed);
}

/* Each key of what was printed, behind those of the objects that it is in: " legs.name ". */
static void paths_list(FILE *out)
{
	char path[256] = "", key[64] = "";
	size_t outer[8], depth = 0;
	int end;

	for (const char *at = printed; *at; at++) {
		end = 0;
		if (sscanf(at, "\"%63[a-z_]\":%n", key, &end) == 1 && end) {
			fprintf(out, " %s%s ", path, key);
			at += end - 1;
		} else if (*at == '{' || *at == '[') {
			size_t len = outer[depth++] = strlen(path);

			if (at > printed && at[-1] == ':')
				snprintf(path + len, sizeof(path) - len, "%s.", key);
		} else if (*at == '}' || *at == ']') {
			path[outer[--depth]] = '\0';
		}
	}
}

/* Scripts rely on these. Add to the list; take nothing out while the format is 1. */
static void test_json_is_stable(void)
{
	static const char *const promised[][2] = {
		{"", "format version node quorate fencing protocol warning"},
		{"nodes.", "id name state client protocol_max"},
		{"mirrors.", "name uuid health state waits_for size_bytes region_bytes regions "
			     "in_sync_regions sync_percent coordinator warnings"},
		{"mirrors.log.", "type device disks failed"},
		{"mirrors.resync.", "paused limit_bytes_per_second started left_bytes "
				    "bytes_per_second left_seconds"},
		{"mirrors.resync.claims.", "node first_region regions granted"},
		{"mirrors.legs.", "name device disks health"},
		{"mirrors.members.", "node name state client leg_failed log_failed copied_bytes "
				     "bytes_per_second"},
		{"events.", "time kind node uuid"},
	};
	char *paths, key[64], path[128];
	size_t len;
	FILE *out = open_memstream(&paths, &len);
	int end;

	printed_has("{\"format\":1,", "the format is 1");
	paths_list(out);
	CM_ASSERT(!fclose(out));
	for (size_t i = 0; i < CM_ARRAY_COUNT(promised); i++)
		for (const char *at = promised[i][1]; sscanf(at, "%63s%n", key, &end) == 1;
		     at += end) {
			snprintf(path, sizeof(path), " %s%s ", promised[i][0], key);
			OK(strstr(paths, path) != NULL, "it has%s", path);
		}
	free(paths);
}

/* Each key is a word of its own in that section. */
static void test_json(struct report *report)
{
	char *page = file_text(CM_TOP_SRCDIR "/man/cmirrorctl.8"), key[64], *at;
	const char *section = strstr(page, ".SH JSON"), *word;
	unsigned int keys = 0, missing = 0;
	int end;

	*strstr(section, ".SH METRICS") = 0;
	report->mirror[1].leg_count = 1;
	print_json(print_begin(), report);
	printed_has("\"waits_for\":\"waits for \\\"<them>\\\"\",\"size_bytes\":null",
		    "JSON: texts");
	printed_has("\"in_sync_regions\":null,\"sync_percent\":null", "what is not known is null");
	printed_has("\"claims\":[{\"node\":1,\"first_region\":8,\"regions\":8,\"granted\":false},{",
		    "claims");
	for (at = printed; (at = strchr(at, '"')); at++) {
		end = 0;
		if (sscanf(at, "\"%63[a-z_]\":%n", key, &end) != 1 || !end)
			continue;
		for (word = section; (word = strstr(word + 1, key));)
			if (word[-1] == ' ' && strchr(" \n", word[strlen(key)]))
				break;
		keys++;
		missing += !word && printf("# not in cmirrorctl(8): %s\n", key);
	}
	OK(keys > 100 && !missing, "all %u keys are in the manual", keys);
	test_json_is_stable();
	free(page);
}

static void test_map(const struct report_mirror *mirror)
{
	static struct map map;

	map_init(&map, mirror, 16, 2);
	OK(map.step == 1024 && map.cell_count == 30, "30000 regions in 2 rows of 16");
	map.cell[0].oos_count = map.cell[29].oos_count = 1;
	map.cell[1] = (struct map_cell){.oos_count = 1024};
	map.cell[2] = (struct map_cell){.oos_count = 1023};
	map.cell[3] = (struct map_cell){.oos_count = 5, .dirty = 2};
	map.cell[4].dirty = 3;
	print_begin();
	map_print_cells(&screen, &map, mirror);
	printed_has("        0 A.+b*###########\n   16 GiB #############B\n", "each kind of cell");
	map.cell[0].oos_count = 0;
	IS_INT(map_sign(&map, mirror, 0).kind, MAP_IN_SYNC, "what is in sync is not being copied");
	snprintf(map.why_no_marks, sizeof(map.why_no_marks), "<&>");
	map_print_svg(print_begin(), &map, mirror);
	printed_has("&#60;&#38;&#62;</text>", "SVG: texts");
}

static void test_top(const struct report *report)
{
	struct report last;

	CM_ASSERT(!parse("log_writes=100", "log_writes=40", &last));
	print_begin();
	print_top(&screen, report, &last, 2000, NULL);
	printed_has("HEALTH\nv-g/m10   3.9 KiB       0 B       0 B       0       0      30  resy",
		    "top: the busiest first, with its rates");
	print_begin();
	print_top(&screen, &last, report, 2000, NULL);
	printed_has("      0  resy", "a counter that has begun anew");
	report_free(&last);
}

static void test_printed(void)
{
	struct report report;

	CM_ASSERT(!parse(NULL, NULL, &report));
	print_begin();
	print_status(&screen, &report);
	print_stock(&screen, &report);
	print_events(&screen, &report, 1);
	printed_has("(node 2): quorate, nodes 1,2, fencing on, module\n", "status: the node");
	printed_has("v-g/m10         -  disk  resyncing    99.99%      1  1 2\n"
		    "    1 MiB to copy: 4 min at 3.9 KiB/s; resync is limited to 2 MiB/s\n",
		    "a row");
	printed_has("No kernel module on n1: ", "who has the stock client");
	printed_has("  n9: fenced\n", "the newest event");
	OK(!strstr(printed, "resync started"), "and no other");
	print_begin();
	screen.is_terminal = true;
	screen.columns = 14;
	screen_note(&screen, 2, INK_BAD, "one two thre e a-word-that-is-too-long x");
	printed_has("  one two thre\n    e\n    a-word-that-is-too-long\n    x\n", "broken lines");
	screen = (struct screen){.columns = 80};
	test_top(&report);
	test_map(&report.mirror[1]);
	test_json(&report);
	report_free(&report);
	free(printed);
}

static void test_words(void)
{
	static const struct {
		const char *text;
		uint64_t bytes_s;	/* 1: refused */
	} rates[] = {
		{"50", 50 << 20}, {"800k", 800 << 10}, {"1.5GiB/s", 3 << 29}, {"1T", 1ull << 40},
		{"0", 0}, {"unlimited", 0}, {"2MB", 2 << 20}, {"", 1}, {"M", 1}, {"-1", 1},
		{"0.5k", 1}, {"1.1T", 1}, {"5x", 1}, {"1.2.3", 1}, {"1e3", 1}, {".", 1},
		{"5mb", 5 << 20}, {"5mib/S", 5 << 20}, {"5 Mi", 5 << 20}, {"1,5g", 3 << 29},
		{"4096B/sec", 4096}, {"Unlimited", 0}, {"1,000k", 1}, {"5Mbit", 1}, {"5Mbps", 1},
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(rates); i++) {
		uint64_t bytes_s;

		IS_U64(rate_parse(rates[i].text, &bytes_s) ? bytes_s : 1, rates[i].bytes_s,
		       "rate '%s'", rates[i].text);
	}
	IS_STR(size_text(1023).text, "1023 B", "size");
	IS_STR(size_text((1 << 20) - 1).text, "1.0 MiB", "not 1024 KiB");
	IS_STR(size_text(UINT64_MAX).text, "16 EiB", "the largest");
	IS_STR(time_text(119).text, "119 s", "time");
	IS_STR(time_text(7199).text, "2 h 0 min", "not 120 min");
	IS_STR(time_text(172800).text, "2 days", "days");
}

int main(void)
{
	test_sample();
	test_health();
	test_nonsense();
	test_printed();
	test_words();
	return tap_done();
}
