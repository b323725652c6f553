/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/notify/notifier.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

/* In multiples of the delay, which is 30 s by default. */
#define UNKNOWN_DELAYS	10U	/* these two are the times of the Prometheus rules */
#define ROUTINE_DELAYS	480U
#define MEMORY_DELAYS	10U	/* a finding that returns within this time is flapping */
#define OWED_DELAYS	120U	/* one that is due is announced even if it is over */
#define RELAPSE_DELAYS	120U	/* one that returns this soon after its end ends more slowly */
#define SILENT_DELAYS	4U	/* a node that does not answer keeps its rank */
#define BLIND_DELAYS	10U	/* without its own report, a node leaves it to the others */

#define FLAPS		5U
#define HOLD_SHIFT_MAX	7U
#define RETRY_SHIFT_MAX	5U

struct key {
	char text[512];
};

void notifier_init(struct notifier *notifier, const char *channel, const json_t *ledger,
		   uint64_t now_ms)
{
	*notifier = (struct notifier){
		.channel = channel, .round_ms = now_ms, .reported_ms = now_ms,
		.ledger = json_is_object(ledger) ? json_deep_copy(ledger) : json_object(),
		.sightings = json_object(), .absences = json_object(), .peers = json_object(),
	};
}

void notifier_free(struct notifier *notifier)
{
	json_decref(notifier->ledger);
	json_decref(notifier->sightings);
	json_decref(notifier->absences);
	json_decref(notifier->peers);
	*notifier = (struct notifier){ .channel = NULL };
}

/* ---- the ledger ---- */

static const json_t *state_of(const struct notifier *notifier, const json_t *answer)
{
	return doc_get(doc_get(doc_get(doc_get(answer, "report"), "notify"), "channels"),
		       notifier->channel);
}

/* Only an open entry has a kind. */
static bool is_open(const json_t *entry)
{
	return doc_get(entry, "kind");
}

static uint64_t entry_rank(const json_t *entry)
{
	return 2 * doc_number(entry, "time") + is_open(entry);
}

static void ledgers_merge(struct notifier *notifier, const struct notify_round *round)
{
	const char *key;
	json_t *own;
	void *next;

	DOC_EACH(answer, round->answers) {
		json_t *ledger = doc_get(state_of(notifier, answer), "ledger");

		DOC_EACH_MEMBER(entry, ledger)
			if (entry_rank(entry) >
			    entry_rank(doc_get(notifier->ledger, DOC_KEY(entry))))
				doc_set(notifier->ledger, DOC_KEY(entry), json_deep_copy(entry));
	}
	json_object_foreach_safe(notifier->ledger, next, key, own)
		if (!is_open(own) && doc_number(own, "time") + LEDGER_RETENTION_S < round->time_s)
			(void)json_object_del(notifier->ledger, key);
}

void notifier_delivered(struct notifier *notifier, const json_t *change, uint64_t time_s)
{
	json_t *keys = doc_get(change, "keys");

	DOC_EACH_MEMBER(name, keys) {
		const json_t *last = doc_get(notifier->ledger, DOC_KEY(name));
		uint64_t last_s = doc_number(last, "time"), relapses = doc_number(last, "relapses");
		json_t *entry = json_object();

		/* The time orders the entries of a finding, so no clock may turn it back. */
		doc_set_number(entry, "time", MAX(time_s, last_s + 1));
		if (doc_is(change, "event", "begin")) {
			doc_copy(entry, change, "kind", "severity", "subject", "text", NULL);
			doc_set(entry, "name", json_incref(name));
			if (last && time_s < last_s + RELAPSE_DELAYS * notifier->delay_ms / 1000)
				relapses++;
			else
				relapses = 0;
		}
		if (relapses)
			doc_set_number(entry, "relapses", relapses);
		doc_set(notifier->ledger, DOC_KEY(name), entry);
	}
}

/* ---- what is present ---- */

static bool is_complete(const json_t *view)
{
	DOC_EACH(node, doc_get(view, "nodes"))
		if (doc_is(node, "state", "unknown") || json_is_false(doc_get(node, "quorate")))
			return false;
	DOC_EACH(problem, doc_get(view, "problems"))
		if (doc_is(problem, "severity", "unknown"))
			return false;
	return true;
}

/* Two kinds stand for several faults, which only the words of their texts tell apart. */
static struct key key_of(const json_t *problem, const char *name)
{
	const char *text = strstr(doc_text(problem, "text"), ": ");
	struct key key = { "" };
	size_t used;

	(void)snprintf(key.text, sizeof(key.text), "%s %s %s %s ", doc_text(problem, "kind"),
		       doc_text(problem, "severity"), doc_text(problem, "subject"), name);
	if (!doc_is(problem, "kind", "warning") && !doc_is(problem, "kind", "daemon-down"))
		return key;
	for (used = strlen(key.text); text && *text && *text != ';'; text++)
		if (isalpha((unsigned char)*text) && used < sizeof(key.text) - 1)
			key.text[used++] = *text;
	return key;
}

static bool has_lasted(const struct notifier *notifier, const json_t *sighting, uint64_t now_ms)
{
	const json_t *problem = doc_get(sighting, "problem");
	uint64_t lasted_ms = now_ms - doc_number(sighting, "since_ms");

	if (doc_is(problem, "class", "routine"))
		return lasted_ms >= ROUTINE_DELAYS * notifier->delay_ms;
	if (doc_is(problem, "severity", "unknown"))
		return lasted_ms >= UNKNOWN_DELAYS * notifier->delay_ms;
	return lasted_ms >= notifier->delay_ms || doc_number(sighting, "appearances") >= FLAPS;
}

static void sighting_note(struct notifier *notifier, json_t *problem, const char *name,
			  uint64_t now_ms)
{
	struct key key = key_of(problem, name);
	json_t *sighting = doc_child(notifier->sightings, key.text);
	const json_t *entry = doc_get(notifier->ledger, key.text);

	if (!doc_get(sighting, "since_ms")) {
		doc_set_number(sighting, "since_ms", now_ms);
		doc_count(sighting, "appearances");
	}
	doc_set_number(sighting, "last_ms", now_ms);
	doc_set(sighting, "problem", json_incref(problem));
	doc_set_text(sighting, "name", name);
	if (is_open(entry))
		doc_set_number(sighting, "appearances", 0);
	else if (has_lasted(notifier, sighting, now_ms))
		doc_set_number(sighting, "due_after", doc_number(entry, "time"));
}

/*
 * The legs of an array that has returned are out for up to two minutes more. That continues the
 * array's fault, if it was announced. Returns whether @problem does so.
 */
static bool outage_continue(struct notifier *notifier, const json_t *problem, uint64_t now_ms)
{
	bool continues = false;

	if (!doc_is(problem, "kind", "leg-failed"))
		return false;
	DOC_EACH_MEMBER(entry, notifier->ledger) {
		if (!doc_is(entry, "kind", "array-down") &&
		    !doc_is(entry, "kind", "array-unreachable"))
			continue;
		if (!doc_is(entry, "name", doc_text(problem, "array")))
			continue;
		doc_set_number(doc_child(notifier->sightings, DOC_KEY(entry)), "last_ms", now_ms);
		continues = true;
	}
	return continues;
}

static void sightings_update(struct notifier *notifier, const struct notify_round *round)
{
	bool is_certain = is_complete(round->view);
	json_t *sighting;
	const char *key;
	void *next;

	DOC_EACH(problem, doc_get(round->view, "problems")) {
		if (outage_continue(notifier, problem, round->now_ms))
			continue;
		DOC_EACH(name, doc_get(problem, "names"))
			sighting_note(notifier, problem, doc_string(name), round->now_ms);
		if (!json_array_size(doc_get(problem, "names")))
			sighting_note(notifier, problem, "the cluster", round->now_ms);
	}
	json_object_foreach_safe(notifier->sightings, next, key, sighting) {
		uint64_t absent_ms = round->now_ms - doc_number(sighting, "last_ms");

		/* Any later entry shows that some node has announced it. */
		if (doc_number(doc_get(notifier->ledger, key), "time") >
		    doc_number(sighting, "due_after"))
			doc_set(sighting, "due_after", NULL);
		if (absent_ms && is_certain)
			doc_set(sighting, "since_ms", NULL);
		if (absent_ms > notifier->delay_ms *
				(doc_get(sighting, "due_after") ? OWED_DELAYS : MEMORY_DELAYS))
			(void)json_object_del(notifier->sightings, key);
	}
}

static bool is_present(const struct notifier *notifier, const char *key, uint64_t now_ms)
{
	const json_t *sighting = doc_get(notifier->sightings, key);

	return sighting && doc_number(sighting, "last_ms") == now_ms;
}

/* An incomplete view neither counts nor starts the count again. */
static void absences_update(struct notifier *notifier, const struct notify_round *round)
{
	uint64_t step_ms = MIN(round->now_ms - notifier->round_ms, notifier->delay_ms);
	bool is_certain = is_complete(round->view);
	json_t *absences = json_object();

	DOC_EACH_MEMBER(entry, notifier->ledger) {
		const char *key = DOC_KEY(entry);
		bool has_begun = doc_get(notifier->absences, key);

		if (!is_open(entry) || is_present(notifier, key, round->now_ms) ||
		    (!has_begun && !is_certain))
			continue;
		doc_set_number(absences, key, doc_number(notifier->absences, key) +
			       (has_begun && is_certain ? step_ms : 0));
	}
	json_decref(notifier->absences);
	notifier->absences = absences;
}

/* ---- what is due ---- */

/* Findings with the same text make one change. */
static json_t *change_add(json_t *changes, const char *event, const json_t *from, const char *key,
			  const char *name)
{
	struct key group;
	json_t *change;

	(void)snprintf(group.text, sizeof(group.text), "%s %s %s %s", event, doc_text(from, "kind"),
		       doc_text(from, "severity"), doc_text(from, "text"));
	change = doc_child(changes, group.text);
	doc_set_text(change, "event", event);
	doc_copy(change, from, "kind", "severity", "subject", "text", "advice", NULL);
	doc_append(doc_array(change, "names"), json_string(name));
	doc_set_text(doc_child(change, "keys"), key, name);
	doc_set(change, "is_present", json_false());
	return change;
}

static json_t *changes_due(struct notifier *notifier, const struct notify_round *round)
{
	json_auto_t *changes = json_object();
	bool is_certain = is_complete(round->view);
	json_t *in_order = json_array();

	DOC_EACH_MEMBER(sighting, notifier->sightings)
		if (doc_get(sighting, "due_after"))
			doc_set(change_add(changes, "begin", doc_get(sighting, "problem"),
					   DOC_KEY(sighting), doc_text(sighting, "name")),
				"is_present", json_boolean(doc_get(sighting, "since_ms")));
	DOC_EACH_MEMBER(absence, notifier->absences) {
		const json_t *entry = doc_get(notifier->ledger, DOC_KEY(absence));
		uint64_t shift = MIN(2 * doc_number(entry, "relapses"), HOLD_SHIFT_MAX);

		if (is_certain &&
		    (uint64_t)json_integer_value(absence) >= notifier->delay_ms << shift)
			change_add(changes, "end", entry, DOC_KEY(absence),
				   doc_text(entry, "name"));
	}
	DOC_EACH_MEMBER(change, changes)
		doc_append(in_order, json_incref(change));
	return in_order;
}

/* ---- which node sends ---- */

static void peer_note(struct notifier *notifier, const json_t *answer, uint64_t now_ms)
{
	const json_t *report = doc_get(answer, "report"), *state = state_of(notifier, answer);
	struct key id;
	json_t *peer;

	(void)snprintf(id.text, sizeof(id.text), "%" PRIu64, doc_number(answer, "id"));
	peer = doc_get(notifier->peers, id.text);
	if (!report) {
		if (peer)
			doc_set_number(peer, "until_ms", doc_number(peer, "seen_ms") +
				       SILENT_DELAYS * notifier->delay_ms);
	} else if (doc_flag(doc_get(report, "notify"), "is_running") &&
		   doc_flag(state, "is_ready")) {
		peer = doc_child(notifier->peers, id.text);
		doc_copy(peer, answer, "id", NULL);
		doc_copy(peer, state, "ticket", NULL);
		doc_set_number(peer, "seen_ms", now_ms);
		doc_set_number(peer, "until_ms", now_ms + notifier->delay_ms);
	} else {
		(void)json_object_del(notifier->peers, id.text);
	}
}

static bool is_first(struct notifier *notifier, const struct notify_round *round)
{
	const json_t *self = json_array_get(round->answers, 0);
	bool has_report = doc_get(self, "report");
	uint64_t highest = 0;

	DOC_EACH(answer, round->answers) {
		highest = MAX(highest, doc_number(state_of(notifier, answer), "ticket"));
		if (answer != self)
			peer_note(notifier, answer, round->now_ms);
	}
	if (has_report)
		notifier->reported_ms = round->now_ms;
	else if (round->now_ms - notifier->reported_ms < BLIND_DELAYS * notifier->delay_ms)
		return false;
	if (!notifier->ticket && notifier->is_ready && doc_flag(doc_get(self, "report"), "quorate"))
		notifier->ticket = highest + 1;
	DOC_EACH_MEMBER(peer, notifier->peers) {
		uint64_t own = notifier->ticket ?: UINT64_MAX;
		uint64_t other = doc_number(peer, "ticket") ?: UINT64_MAX;

		if (round->now_ms <= doc_number(peer, "until_ms") &&
		    (!has_report || other < own ||
		     (other == own && doc_number(peer, "id") < doc_number(self, "id"))))
			return false;
	}
	return true;
}

json_t *notifier_round(struct notifier *notifier, const struct notify_round *round)
{
	/* Nodes that become ready together must see each other before one of them sends. */
	bool was_ready = notifier->is_ready;
	json_t *changes;

	ledgers_merge(notifier, round);
	sightings_update(notifier, round);
	absences_update(notifier, round);
	notifier->round_ms = round->now_ms;
	changes = changes_due(notifier, round);
	if (!json_array_size(changes))
		notifier->failures = 0;
	notifier->is_ready = !notifier->failures || round->now_ms >= notifier->retry_ms;
	notifier->is_sender = is_first(notifier, round) && was_ready && notifier->is_ready;
	if (!notifier->is_sender)
		(void)json_array_clear(changes);
	return changes;
}

void notifier_failed(struct notifier *notifier, uint64_t now_ms)
{
	notifier->retry_ms = now_ms +
			     (notifier->delay_ms << MIN(notifier->failures, RETRY_SHIFT_MAX));
	notifier->failures++;
	notifier->ticket = 0;
	notifier->is_ready = notifier->is_sender = false;
}

json_t *notifier_state(const struct notifier *notifier)
{
	json_t *state = json_object();

	doc_set_number(state, "ticket", notifier->ticket);
	doc_set(state, "is_ready", json_boolean(notifier->is_ready));
	doc_set(state, "is_sender", json_boolean(notifier->is_sender));
	doc_set(state, "ledger", json_deep_copy(notifier->ledger));
	return state;
}
