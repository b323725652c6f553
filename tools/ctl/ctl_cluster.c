/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_cluster.c - cmirrorctl cluster. Without --all, the length depends only on the problems. */
#include "tools/ctl/ctl_cluster.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"

#define ARRAYS_SHOWN	6U
#define LVS_SHOWN	3U
#define NAMES_SHOWN	4U
#define NICE		(-10)	/* as the workers that make the reports */

struct printer {
	const struct screen *screen;
	const json_t *view;
	bool shows_all;
};

static enum ink ink_of(const char *word)
{
	static const char *const busy[] = {
		"warning", "unknown", "syncing", "offline", "resyncing", "paused", "copying",
		"filling",
	};

	if (!strcmp(word, "ok") || !strcmp(word, "in-sync"))
		return INK_GOOD;
	for (size_t i = 0; i < CM_ARRAY_COUNT(busy); i++)
		if (!strcmp(word, busy[i]))
			return INK_BUSY;
	return strcmp(word, "inactive") ? INK_BAD : INK_PLAIN;
}

static struct doc_list names(const struct printer *p, const json_t *strings)
{
	return doc_list(strings, p->shows_all ? SIZE_MAX : NAMES_SHOWN);
}

static void problems_print(const struct printer *p)
{
	if (doc_is(p->view, "health", "ok"))
		screen_note(p->screen, 0, INK_GOOD, "OK: %s", doc_text(p->view, "summary"));
	DOC_EACH(problem, doc_get(p->view, "problems")) {
		const char *severity = doc_text(problem, "severity");

		screen_note(p->screen, 0, ink_of(severity), "%s: %s", severity_label(severity),
			    doc_text(problem, "text"));
		screen_note(p->screen, 2, INK_PLAIN, "Advice: %s", doc_text(problem, "advice"));
		if (p->shows_all && json_array_size(doc_get(problem, "lvs")))
			screen_note(p->screen, 2, INK_PLAIN, "LVs: %s",
				    names(p, doc_get(problem, "lvs")).text);
	}
	DOC_EACH(notice, doc_get(p->view, "notices")) {
		screen_note(p->screen, 0, INK_PLAIN, "%s: %s", notice_label(notice),
			    doc_text(notice, "text"));
		if (!doc_flag(notice, "accepted"))
			screen_note(p->screen, 2, INK_PLAIN, "Advice: %s",
				    doc_text(notice, "advice"));
	}
}

/* From { n1: ok, n2: ok, n3: hung }: "n1, n2 ok; n3 hung". */
static void states_print(const struct printer *p, json_t *states)
{
	json_auto_t *by_state = json_object();
	const char *separator = "";

	DOC_EACH_MEMBER(state, states)
		doc_set_add(doc_child(by_state, doc_string(state)), DOC_KEY(state));
	DOC_EACH_MEMBER(group, by_state) {
		json_auto_t *nodes = doc_sorted(group);

		fprintf(p->screen->out, "%s%s %s", separator, names(p, nodes).text, DOC_KEY(group));
		separator = "; ";
	}
	fputc('\n', p->screen->out);
}

static void nodes_print(const struct printer *p)
{
	json_auto_t *states = json_object();

	DOC_EACH(node, doc_get(p->view, "nodes"))
		doc_set_text(states, doc_text(node, "name"), doc_text(node, "state"));
	screen_ink(p->screen, INK_HEAD, "Nodes: ");
	states_print(p, states);
}

/* ---- the rest of a row, after its name and state ---- */

static void array_print(const struct printer *p, const json_t *array)
{
	states_print(p, doc_get(array, "reach"));
	if (!p->shows_all || (!doc_is(array, "basis", "declared") &&
			      json_array_size(doc_get(array, "pvs")) < 2))
		return;
	DOC_EACH(pv, doc_get(array, "pvs")) {
		fprintf(p->screen->out, "    %s in %s: ",
			doc_text(pv, doc_get(pv, "device") ? "device" : "uuid"),
			doc_text(pv, "vg"));
		states_print(p, doc_get(pv, "reach"));
	}
}

static void progress_print(const struct printer *p, const json_t *lv, const char *key,
			   const char *what)
{
	if (json_array_size(doc_get(lv, "active_on")))
		fprintf(p->screen->out, " on %s", names(p, doc_get(lv, "active_on")).text);
	if (doc_get(lv, key) && !doc_is(lv, "health", "in-sync"))
		fprintf(p->screen->out, "; %.2f%% %s", json_number_value(doc_get(lv, key)), what);
	if (doc_get(lv, "left_seconds"))
		fprintf(p->screen->out, ", %s left",
			time_text(doc_number(lv, "left_seconds")).text);
}

static void mirror_print(const struct printer *p, const json_t *mirror)
{
	const json_t *scrub = doc_get(mirror, "scrub");
	FILE *out = p->screen->out;

	fputs(size_text(doc_number(mirror, "size_bytes")).text, out);
	progress_print(p, mirror, "sync_percent", "in sync");
	if (p->shows_all)
		DOC_EACH(leg, doc_get(mirror, "legs"))
			fprintf(out, "%s%s%s %s", leg_nr ? ", " : "; ",
				doc_is(leg, "role", "log") ? "log on " : "",
				doc_get(leg, "array") ? doc_text(leg, "array") : "?",
				doc_text(leg, "state"));
	if (p->shows_all && scrub)
		fprintf(out, "; scrub: %s", doc_text(scrub, "text"));
	fputc('\n', out);
}

static void snapshot_print(const struct printer *p, const json_t *snapshot)
{
	fprintf(p->screen->out, "%s %s", doc_flag(snapshot, "merging") ? "merging into" : "of",
		doc_text(snapshot, "origin"));
	progress_print(p, snapshot, "used_percent", "full");
	fputc('\n', p->screen->out);
}

static void move_print(const struct printer *p, const json_t *move)
{
	if (doc_get(move, "to"))
		fprintf(p->screen->out, "%s to %s", doc_text(move, "from"), doc_text(move, "to"));
	progress_print(p, move, "percent", "moved");
	fputc('\n', p->screen->out);
}

/* ---- sections ---- */

static const struct section {
	const char *title, *key, *state;
	size_t max_rows;
	void (*print)(const struct printer *p, const json_t *item);
} sections[] = {
	{ "Arrays", "arrays", "state", ARRAYS_SHOWN, array_print },
	{ "Mirrors", "mirrors", "health", LVS_SHOWN, mirror_print },
	{ "Snapshots", "snapshots", "health", 1, snapshot_print },
	{ "Moves", "moves", "state", 1, move_print },
};

/* All items if they fit, or else the worst ones. */
static json_t *rows_choose(const struct printer *p, const struct section *section, json_t *items)
{
	static const enum ink worst_first[] = { INK_BAD, INK_BUSY };
	json_t *rows;

	if (p->shows_all || json_array_size(items) <= section->max_rows)
		return json_incref(items);
	rows = json_array();
	for (size_t i = 0; i < CM_ARRAY_COUNT(worst_first); i++)
		DOC_EACH(item, items)
			if (ink_of(doc_text(item, section->state)) == worst_first[i] &&
			    json_array_size(rows) < section->max_rows)
				doc_append(rows, json_incref(item));
	return rows;
}

static void heading_print(const struct printer *p, const struct section *section, bool is_cut)
{
	json_auto_t *counts = json_object();
	const char *separator = " ";

	DOC_EACH(item, doc_get(p->view, section->key))
		doc_count(counts, doc_text(item, section->state));
	screen_ink(p->screen, INK_HEAD, "%s:", section->title);
	DOC_EACH_MEMBER(count, counts) {
		fprintf(p->screen->out, "%s%" PRIu64 " %s", separator,
			doc_number(counts, DOC_KEY(count)), DOC_KEY(count));
		separator = ", ";
	}
	fputs(is_cut ? " (--all lists them)\n" : "\n", p->screen->out);
}

static void section_print(const struct printer *p, const struct section *section)
{
	json_t *items = doc_get(p->view, section->key);
	json_auto_t *rows = rows_choose(p, section, items);
	size_t name_width = 0, state_width = 0;

	if (!json_array_size(items))
		return;
	heading_print(p, section, rows != items);
	DOC_EACH(row, rows) {
		name_width = MAX(name_width, strlen(doc_text(row, "name")));
		state_width = MAX(state_width, strlen(doc_text(row, section->state)));
	}
	DOC_EACH(row, rows) {
		const char *state = doc_text(row, section->state);

		fprintf(p->screen->out, "  %-*s  ", (int)name_width, doc_text(row, "name"));
		screen_ink(p->screen, ink_of(state), "%-*s  ", (int)state_width, state);
		section->print(p, row);
	}
}

/* lvcreate also puts a leg on an array that is away, so its space counts. */
static void away_print(const struct printer *p)
{
	json_auto_t *away = json_array();

	DOC_EACH(array, doc_get(p->view, "arrays"))
		if (doc_is(array, "state", "down") || doc_is(array, "state", "offline"))
			doc_append(away, json_incref(doc_get(array, "name")));
	if (json_array_size(away))
		screen_note(p->screen, 2, INK_BUSY, "This counts %s: a new mirror with a leg there "
			    "starts degraded.", names(p, away).text);
}

static void space_print(const struct printer *p)
{
	json_auto_t *sizes = json_array();

	DOC_EACH(vg, doc_get(p->view, "vgs")) {
		struct word size = size_text(doc_number(vg, "mirror_free_bytes"));

		if (doc_get(vg, "mirror_free_bytes"))
			doc_append(sizes, json_sprintf("%s in %s", size.text,
						       doc_text(vg, "name")));
	}
	if (!json_array_size(sizes))
		return;
	screen_ink(p->screen, INK_HEAD, "Space for mirrors: ");
	fprintf(p->screen->out, "%s\n", names(p, sizes).text);
	away_print(p);
}

void print_cluster(const struct screen *screen, const json_t *view, bool shows_all)
{
	const struct printer p = { screen, view, shows_all };

	problems_print(&p);
	fputc('\n', screen->out);
	nodes_print(&p);
	for (size_t i = 0; i < CM_ARRAY_COUNT(sections); i++)
		section_print(&p, &sections[i]);
	space_print(&p);
	if (!shows_all)
		return;
	DOC_EACH(event, doc_get(view, "events")) {
		if (!event_nr)
			screen_ink(screen, INK_HEAD, "Recent events:\n");
		screen_note(screen, 2, INK_PLAIN, "%s  %s: %s",
			    date_text("%b %e %T", (int64_t)doc_number(event, "time")).text,
			    doc_text(event, "subject"), doc_text(event, "text"));
	}
}

int cluster_ask(json_t **answers, struct cm_errmsg *err)
{
	(void)setpriority(PRIO_PROCESS, 0, NICE);
	/* On a busy node, loading the program takes a noticeable time. */
	return overview_ask(CLVMD_SOCKET, process_age_ms(getpid()), answers, err);
}

int cluster_view_get(json_t **view, struct cm_errmsg *err)
{
	json_auto_t *answers = NULL;
	int r = cluster_ask(&answers, err);

	if (!r)
		*view = overview_merge(answers, (uint64_t)time(NULL));
	return r;
}

int cluster_view_await(json_t **view, struct cm_errmsg *err)
{
	json_auto_t *answers = NULL;
	uint64_t start_ms = cm_clock_ms();
	int r = cluster_ask(&answers, err) ?:
		overview_settle(CLVMD_SOCKET, start_ms, &answers, err);

	if (!r)
		*view = overview_merge(answers, (uint64_t)time(NULL));
	return r;
}

int verb_cluster(const struct call *call, struct cm_errmsg *err)
{
	json_auto_t *view = NULL;
	int r = cluster_view_get(&view, err);

	if (r)
		return r;
	if (call->as_json)
		doc_write(stdout, view);
	else
		print_cluster(&call->screen, view, call->shows_all);
	return EXIT_OK;
}
