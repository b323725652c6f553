/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_top.c - rates of nodes, of the cluster's LVs and of this node's mirrors, busiest first. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "lib/report/overview/doc.h"
#include "tools/ctl/ctl.h"

#define WIDE_COLUMNS	80u	/* beside the name, with the columns that 80 have no room for */
#define LVS_SHOWN	10U
#define NODES_SHOWN	3U

struct row {
	const struct report_mirror *mirror;
	struct report_counts rate;	/* each in a second */
};

/* A counter that has begun anew says nothing of this time. */
static uint64_t per_second(uint64_t now, uint64_t before, uint64_t elapsed_ms)
{
	return now > before ? (uint64_t)((double)(now - before) * 1000 / (double)elapsed_ms + 0.5) :
	       0;
}

static struct row row_make(const struct report_mirror *mirror, const struct report_mirror *was,
			   uint64_t ms)
{
	struct row row = {.mirror = mirror};

	if (!was || !ms)
		return row;
#define RATE(field) (row.rate.field = per_second(mirror->counts.field, was->counts.field, ms))
	if (was->major) {
		RATE(reads);
		RATE(read_bytes);
		RATE(writes);
		RATE(write_bytes);
	}
	RATE(requests);
	RATE(log_writes);
	RATE(sent_msgs);
	return row;
}

static uint64_t load_of(const struct row *row)
{
	return row->rate.read_bytes + row->rate.write_bytes + row->mirror->copy_bytes_s;
}

static int by_load(const void *a, const void *b)
{
	const struct row *x = a, *y = b;

	if (load_of(x) != load_of(y))
		return load_of(x) < load_of(y) ? 1 : -1;
	return x->mirror < y->mirror ? -1 : 1;
}

/* cmirrord knows only the mirrors that are active here too. */
static unsigned int mirror_count(const json_t *view, uint32_t nodeid, unsigned int known)
{
	DOC_EACH(node, doc_get(view, "nodes"))
		if (doc_number(node, "id") == nodeid && doc_get(node, "mirrors"))
			return (unsigned int)doc_number(node, "mirrors");
	return known;
}

static void node_print(const struct screen *screen, const struct report *report, const json_t *view,
		       const struct report_node *node, int width)
{
	uint64_t bytes_s = 0, copied_bytes = 0;
	unsigned int mirrors = 0, claims = 0;

	for (uint32_t m = 0; m < report->mirror_count; m++) {
		const struct report_mirror *mirror = &report->mirror[m];

		for (uint32_t i = 0; i < mirror->claim_count; i++)
			claims += mirror->claim[i].nodeid == node->nodeid;
		for (uint32_t i = 0; i < mirror->member_count; i++) {
			if (mirror->member[i].nodeid != node->nodeid)
				continue;
			mirrors++;
			bytes_s += mirror->member[i].copy_bytes_s;
			copied_bytes += mirror->resync_since_s ? mirror->member[i].copied_bytes : 0;
		}
	}
	fprintf(screen->out, "%-*s %9s %9s %7u %7u  ", width, node->name, size_text(bytes_s).text,
		size_text(copied_bytes).text, claims, mirror_count(view, node->nodeid, mirrors));
	screen_ink(screen, node->state == REPORT_NODE_UP ? INK_PLAIN : INK_BAD, "%s\n",
		   node->state == REPORT_NODE_UP ? report_client_word(node->client) :
						   report_node_state_word(node->state));
}

static void row_print(const struct screen *screen, const struct row *row, int width, bool is_wide)
{
	const struct report_counts *rate = &row->rate;

	fprintf(screen->out, "%-*s %9s %9s %9s %7llu %7llu %7llu", width, row->mirror->name,
		size_text(row->mirror->copy_bytes_s).text, size_text(rate->read_bytes).text,
		size_text(rate->write_bytes).text, (unsigned long long)rate->reads,
		(unsigned long long)rate->writes, (unsigned long long)rate->log_writes);
	if (is_wide)
		fprintf(screen->out, " %7llu %7llu", (unsigned long long)rate->requests,
			(unsigned long long)rate->sent_msgs);
	fputs("  ", screen->out);
	print_health(screen, row->mirror->health, 0);
	fputc('\n', screen->out);
}

static void load_print(const struct screen *screen, const json_t *view, int width)
{
	DOC_EACH(lv, doc_get(view, "load")) {
		if (!lv_nr) {
			screen_ink(screen, INK_HEAD, "\n%-*s %9s %9s %7s %7s %10s  %s", width, "LV",
				   "READ", "WRITTEN", "READS", "WRITES", "LATENCY", "NODES");
			fputc('\n', screen->out);
		}
		if (lv_nr < LVS_SHOWN)
			fprintf(screen->out, "%-*s %9s %9s %7" PRIu64 " %7" PRIu64
				" %7.2f ms  %s\n", width, doc_text(lv, "name"),
				size_text(doc_number(lv, "read_bytes")).text,
				size_text(doc_number(lv, "write_bytes")).text,
				doc_number(lv, "reads"), doc_number(lv, "writes"),
				(double)doc_number(lv, "latency_us") / 1000,
				doc_list(doc_get(lv, "nodes"), NODES_SHOWN).text);
	}
}

static int name_width(const struct report *report, const json_t *view)
{
	size_t width = strlen("MIRROR");

	DOC_EACH(lv, doc_get(view, "load"))
		if (lv_nr < LVS_SHOWN && strlen(doc_text(lv, "name")) > width)
			width = strlen(doc_text(lv, "name"));
	for (uint32_t i = 0; i < report->mirror_count; i++)
		if (strlen(report->mirror[i].name) > width)
			width = strlen(report->mirror[i].name);
	for (uint32_t i = 0; i < report->node_count; i++)
		if (strlen(report->node[i].name) > width)
			width = strlen(report->node[i].name);
	return (int)width;
}

void print_top(const struct screen *screen, const struct report *report, const struct report *last,
	       uint64_t elapsed_ms, const json_t *view)
{
	struct row row[REPORT_MIRRORS_MAX];
	int width = name_width(report, view);
	bool is_wide = screen->columns >= WIDE_COLUMNS + 2 + (unsigned int)width;

	screen_note(screen, 0, INK_PLAIN, "Per second. Resync and LVs are those of all nodes; a "
		    "mirror's other rates are those of %s.", report->node_name);
	screen_ink(screen, INK_HEAD, "\n%-*s %9s %9s %7s %7s  %s", width, "NODE", "RESYNC",
		   "SO FAR", "CLAIMS", "MIRRORS", "CLIENT");
	fputc('\n', screen->out);
	for (uint32_t i = 0; i < report->node_count; i++)
		node_print(screen, report, view, &report->node[i], width);
	load_print(screen, view, width);
	screen_ink(screen, INK_HEAD, "\n%-*s %9s %9s %9s %7s %7s %7s%s  %s", width, "MIRROR",
		   "RESYNC", "READ", "WRITTEN", "READS", "WRITES", "LOG",
		   is_wide ? "    ASKS    MSGS" : "", "HEALTH");
	fputc('\n', screen->out);
	for (uint32_t i = 0; i < report->mirror_count; i++)
		row[i] = row_make(&report->mirror[i],
				  report_mirror_find(last, report->mirror[i].uuid), elapsed_ms);
	qsort(row, report->mirror_count, sizeof(*row), by_load);
	for (uint32_t i = 0; i < report->mirror_count; i++)
		row_print(screen, &row[i], width, is_wide);
}
