/* SPDX-License-Identifier: GPL-2.0-only */
/* notifier_json.c - reads and writes the documents of doc/internals/notifications.md. */
#include "tools/notify/notifier.h"

static struct wording wording_decode(json_t *doc)
{
	return (struct wording){
		.doc = doc, .kind = json_string_value(doc_get(doc, "kind")),
		.id = finding_of(doc_text(doc, "kind")),
		.severity = severity_of(doc_text(doc, "severity")),
		.subject = doc_text(doc, "subject"), .text = doc_text(doc, "text"),
		.advice = json_string_value(doc_get(doc, "advice")),
		.array = doc_text(doc, "array"), .is_routine = doc_is(doc, "class", "routine"),
		.names = doc_get(doc, "names"),
	};
}

struct ledger_entry ledger_entry_decode(json_t *doc)
{
	return (struct ledger_entry){ wording_decode(doc), doc_text(doc, "name"),
				      doc_number(doc, "time"), doc_number(doc, "relapses") };
}

json_t *ledger_entry_encode(const struct ledger_entry *entry)
{
	json_t *doc = json_object();

	doc_set_number(doc, "time", entry->time_s);
	if (entry->open.kind) {
		doc_copy(doc, entry->open.doc, "kind", "severity", "subject", "text", NULL);
		doc_set_text(doc, "name", entry->name);
	}
	if (entry->relapses)
		doc_set_number(doc, "relapses", entry->relapses);
	return doc;
}

static struct notify_answer answer_decode(const json_t *doc, const char *channel)
{
	const json_t *report = doc_get(doc, "report"), *notify = doc_get(report, "notify");

	return (struct notify_answer){
		.id = doc_number(doc, "id"), .has_report = report,
		.is_quorate = doc_flag(report, "quorate"),
		.is_running = doc_flag(notify, "is_running"),
		.state = channel_state_decode(doc_get(doc_get(notify, "channels"), channel)),
	};
}

struct changes notifier_round(struct notifier *notifier, const json_t *answers, const json_t *view,
			      uint64_t now_ms, uint64_t time_s)
{
	const json_t *problems = doc_get(view, "problems");
	struct notify_round round = { .now_ms = now_ms, .time_s = time_s };
	struct dm_pool *mem = dm_pool_create("round", 4096);
	struct changes changes;

	POOL_ARRAY(mem, round.answer, json_array_size(answers) + 1);
	DOC_EACH(answer, answers)
		round.answer[round.answer_count++] = answer_decode(answer, notifier->channel);
	POOL_ARRAY(mem, round.problem, json_array_size(problems));
	DOC_EACH(problem, problems)
		round.problem[round.problem_count++] = wording_decode(problem);
	DOC_EACH(node, doc_get(view, "nodes")) {
		round.has_unknown_node |= doc_is(node, "state", "unknown");
		round.has_inquorate_node |= json_is_false(doc_get(node, "quorate"));
	}
	changes = notifier_decide(notifier, &round);
	dm_pool_destroy(mem);
	return changes;
}

json_t *notifier_state(const struct notifier *notifier)
{
	return json_pack("{sI sb sb so}", "ticket", (json_int_t)notifier->ticket,
			 "is_ready", notifier->is_ready, "is_sender", notifier->is_sender,
			 "ledger", notifier_ledger(notifier));
}
