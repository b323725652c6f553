/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_load.c - the busiest LVs of the cluster: the sum of the rates that the nodes report. */
#include <inttypes.h>

#include "lib/report/overview/merge.h"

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

json_t *merge_load(const struct merge *merge)
{
	json_auto_t *sums = json_object();
	json_auto_t *busiest_first = json_object();

	DOC_EACH_MEMBER(report, merge->reports)
		DOC_EACH_MEMBER(rates, doc_get(report, "load")) {
			json_t *sum = doc_child(sums, DOC_KEY(rates));

			DOC_EACH_MEMBER(rate, rates)
				doc_set(sum, DOC_KEY(rate), json_real(rate_of(sum, DOC_KEY(rate)) +
								      json_number_value(rate)));
			doc_set_add(doc_child(sum, "nodes"), DOC_KEY(report));
		}
	DOC_EACH_MEMBER(sum, sums) {
		uint64_t us = (uint64_t)(rate_of(sum, "read_us") + rate_of(sum, "write_us"));

		doc_set(busiest_first, merge_key("%" PRIu64 " %s", ~us, DOC_KEY(sum)).text,
			entry_make(DOC_KEY(sum), sum));
	}
	return doc_sorted(busiest_first);
}
