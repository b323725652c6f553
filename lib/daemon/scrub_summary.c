/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/scrub_summary.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "lib/daemon/scrub_reason.h"
#include "lib/daemon/scrub_store.h"

#define APPEND(text, ...) \
	((void)!snprintf((text) + strlen(text), sizeof(text) - strlen(text), __VA_ARGS__))

static const char *result_word(const struct scrub_summary *summary)
{
	if (summary->differing_bytes)
		return "differs";
	if (summary->unreadable_bytes)
		return "unreadable";
	if (summary->skipped_bytes)
		return "partial";
	if (summary->unused_bytes)
		return "unused-differ";
	if (summary->repaired_bytes)
		return "repaired";
	return summary->finished_s ? "clean" : "none";
}

static void finding_add(struct scrub_summary *summary, uint64_t bytes, const char *what)
{
	if (bytes)
		APPEND(summary->findings, "%s%" PRIu64 " %s sector%s",
		       *summary->findings ? ", " : "", bytes / 512, what, bytes > 512 ? "s" : "");
}

static void text_fill(struct scrub_summary *summary)
{
	time_t finished = (time_t)summary->finished_s;
	char date[32];
	struct tm tm;

	finding_add(summary, summary->differing_bytes, "differing");
	finding_add(summary, summary->unreadable_bytes, "unreadable");
	finding_add(summary, summary->repaired_bytes, "repaired");
	finding_add(summary, summary->unused_bytes, "possibly unused");
	finding_add(summary, summary->skipped_bytes, "skipped");
	if (finished || *summary->findings)
		APPEND(summary->text, "%s", summary->result);
	if (finished && localtime_r(&finished, &tm) && strftime(date, sizeof(date), "%F", &tm))
		APPEND(summary->text, " on %s", date);
	if (*summary->findings)
		APPEND(summary->text, " (%s)", summary->findings);
	if (*summary->action)
		APPEND(summary->text, "%s%s %s at %u%%", *summary->text ? "; " : "",
		       summary->action, summary->state, summary->percent);
	if (summary->nodeid)
		APPEND(summary->text, " on node %u", summary->nodeid);
}

void scrub_summarize(const struct scrub_record *record, uint64_t now_s,
		     struct scrub_summary *summary)
{
	const struct scrub_state *state = &record->state;
	const struct scrub_counts *last = &state->last, *found = &state->found;
	enum scrub_action action = scrub_pending(record);

	*summary = (struct scrub_summary){
		.finished_s = state->finished_s,
		.nodeid = scrub_is_running(record, now_s) ? (uint32_t)state->nodeid : 0,
		.differing_bytes = MAX(last->differing_sect, found->differing_sect) * 512,
		.unreadable_bytes = MAX(last->unreadable_sect, found->unreadable_sect) * 512,
		.repaired_bytes = last->repaired_sect * 512,
		.unused_bytes = last->unused_sect * 512, .skipped_bytes = last->skipped_sect * 512,
	};
	if (action) {
		APPEND(summary->state, "%s", summary->nodeid ? "running" : "waiting");
		APPEND(summary->action, "%s", action == SCRUB_REPAIR ? "repair" : "check");
		summary->requested_s = record->request.time_s;
		if (state->started_id == record->request.id && state->size_sect)
			summary->percent = (uint32_t)(state->done_sect * 100 / state->size_sect);
	} else {
		APPEND(summary->state, "idle");
	}
	APPEND(summary->result, "%s", result_word(summary));
	text_fill(summary);
}

void scrub_summary_get(const char *name, struct scrub_summary *summary)
{
	struct scrub_record record = { 0 };
	struct scrub_mirror mirror;
	struct cm_errmsg reason;

	if (scrub_mirror_find(name, &mirror))
		record = scrub_store_read(mirror.dm_uuid);
	scrub_summarize(&record, (uint64_t)time(NULL), summary);
	if (!*summary->action || summary->nodeid)
		return;
	reason = scrub_reason_get(mirror.dm_uuid);
	if (*reason.text)
		APPEND(summary->text, " (%.160s)", reason.text);
}
