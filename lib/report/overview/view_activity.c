/* SPDX-License-Identifier: GPL-2.0-only */
/* view_activity.c - the events and the busiest LVs of all nodes. No finding depends on them. */
#include <inttypes.h>

#include "lib/report/overview/merge.h"

#define EVENTS_MAX	100U
#define EVENT_SKEW_S	3U

/* ---- events ---- */

/* Each node that runs a mirror records its events, by its own clock. */
static bool is_recorded(const json_t *times, uint64_t time_s)
{
	for (uint64_t i = 0; i <= 2ULL * EVENT_SKEW_S; i++)
		if (doc_get(times, merge_key("%" PRIu64, time_s + i - EVENT_SKEW_S).text))
			return true;
	return false;
}

json_t *view_events(const struct merge *merge)
{
	json_auto_t *by_age = json_object();
	json_auto_t *seen = json_object();
	json_t *events;

	EACH_REPORTER(node, merge) {
		json_auto_t *own = json_object();

		DOC_EACH(event, doc_get(node->report->doc, "events")) {
			struct merge_key what = merge_key("%s %s", doc_text(event, "subject"),
							  doc_text(event, "text"));
			uint64_t time_s = doc_number(event, "time");

			if (is_recorded(doc_get(seen, what.text), time_s))
				continue;
			doc_set_add(doc_child(own, what.text), merge_key("%" PRIu64, time_s).text);
			doc_set(by_age, merge_key("%" PRIu64 " %zu", ~time_s,
						  ~json_object_size(by_age)).text,
				json_incref(event));
		}
		(void)json_object_update_recursive(seen, own);
	}
	events = doc_sorted(by_age);
	while (json_array_size(events) > EVENTS_MAX)
		(void)json_array_remove(events, json_array_size(events) - 1);
	return events;
}

/* ---- the load, which is the sum of the rates that the nodes report ---- */

static double rate_of(const json_t *rates, const char *key)
{
	return json_number_value(doc_get(rates, key));
}

static json_t *entry_make(const char *name, const json_t *sum)
{
	static const char *const keys[] = { "reads", "read_bytes", "writes", "write_bytes" };
	double requests = rate_of(sum, "reads") + rate_of(sum, "writes");
	double us = rate_of(sum, "read_us") + rate_of(sum, "write_us");
	json_t *entry = json_object();

	doc_set_text(entry, "name", name);
	doc_set(entry, "nodes", doc_sorted(doc_get(sum, "nodes")));
	for (size_t i = 0; i < CM_ARRAY_COUNT(keys); i++)
		doc_set_number(entry, keys[i], (uint64_t)(rate_of(sum, keys[i]) + 0.5));
	doc_set_number(entry, "latency_us", requests > 0 ? (uint64_t)(us / requests + 0.5) : 0);
	return entry;
}

json_t *view_load(const struct merge *merge)
{
	json_auto_t *sums = json_object();
	json_auto_t *busiest_first = json_object();

	EACH_REPORTER(node, merge)
		DOC_EACH_MEMBER(rates, doc_get(node->report->doc, "load")) {
			json_t *sum = doc_child(sums, DOC_KEY(rates));

			DOC_EACH_MEMBER(rate, rates)
				doc_set(sum, DOC_KEY(rate), json_real(rate_of(sum, DOC_KEY(rate)) +
								      json_number_value(rate)));
			doc_set_add(doc_child(sum, "nodes"), node->name);
		}
	DOC_EACH_MEMBER(sum, sums) {
		uint64_t us = (uint64_t)(rate_of(sum, "read_us") + rate_of(sum, "write_us"));

		doc_set(busiest_first, merge_key("%" PRIu64 " %s", ~us, DOC_KEY(sum)).text,
			entry_make(DOC_KEY(sum), sum));
	}
	return doc_sorted(busiest_first);
}
