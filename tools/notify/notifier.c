/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/notify/notifier.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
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
#define FINDINGS_USUAL	256U
#define KEY_BYTES	512

/* It holds a reference to the documents of both wordings. */
struct tracked_finding {
	struct dm_list list;
	char key[KEY_BYTES];
	struct ledger_entry entry;	/* zero if no node has delivered it */
	struct sighting {
		struct wording problem;
		const char *name;
		uint64_t since_ms, last_ms;	/* 0 = absent, and forgotten */
		uint64_t due_after_s;		/* the time of the entry when it became due */
		unsigned int appearances;
		bool is_due;
	} seen;
	bool is_absent;
	uint64_t absent_ms;		/* in complete views */
};

struct notify_peer {
	uint64_t id, ticket, seen_ms, until_ms;
};

#define EACH_TRACKED(item, notifier) \
	for (auto (item) = dm_list_item((notifier)->findings.n, struct tracked_finding); \
	     &(item)->list != &(notifier)->findings; \
	     (item) = dm_list_item((item)->list.n, struct tracked_finding))

/* Returns a new last element of a counted array on the heap. */
#define GROW(owner, array) \
	({ \
		(owner)->array = reallocarray((owner)->array, (owner)->array##_count + 1, \
					      sizeof(*(owner)->array)); \
		CM_ASSERT((owner)->array); \
		&(owner)->array[(owner)->array##_count++]; \
	})

static struct tracked_finding *finding_get(struct notifier *notifier, const char *key)
{
	struct tracked_finding *finding;
	char text[KEY_BYTES];
	bool is_added;

	(void)snprintf(text, sizeof(text), "%s", key);
	finding = dm_hash_lookup(notifier->finding_by_key, text);
	if (finding)
		return finding;
	finding = calloc(1, sizeof(*finding));
	is_added = finding && dm_hash_insert(notifier->finding_by_key, text, finding);
	CM_ASSERT(is_added);
	memcpy(finding->key, text, sizeof(text));
	dm_list_add(&notifier->findings, &finding->list);
	return finding;
}

/* Frees those that are neither in the ledger nor remembered, or with @is_all every one. */
static void findings_forget(struct notifier *notifier, bool is_all)
{
	struct tracked_finding *finding, *next;

	dm_list_iterate_items_safe(finding, next, &notifier->findings) {
		if (!is_all && (finding->entry.open.doc || finding->seen.last_ms))
			continue;
		dm_hash_remove(notifier->finding_by_key, finding->key);
		dm_list_del(&finding->list);
		json_decref(finding->entry.open.doc);
		json_decref(finding->seen.problem.doc);
		free(finding);
	}
}

static void wording_hold(struct wording *held, const struct wording *wording)
{
	json_incref(wording->doc);
	json_decref(held->doc);
	*held = *wording;
}

/* ---- the ledger ---- */

static bool is_open(const struct ledger_entry *entry)
{
	return entry->open.kind;
}

static uint64_t entry_rank(const struct ledger_entry *entry)
{
	return 2 * entry->time_s + is_open(entry);
}

static void entry_set(struct tracked_finding *finding, struct ledger_entry entry)
{
	wording_hold(&finding->entry.open, &entry.open);
	finding->entry = entry;
}

static void ledger_merge(struct notifier *notifier, json_t *ledger)
{
	DOC_EACH_MEMBER(doc, ledger) {
		struct tracked_finding *own = finding_get(notifier, DOC_KEY(doc));
		struct ledger_entry entry = ledger_entry_decode(doc);

		if (entry_rank(&entry) > entry_rank(&own->entry))
			entry_set(own, entry);
	}
}

json_t *notifier_ledger(const struct notifier *notifier)
{
	json_t *ledger = json_object();

	EACH_TRACKED(finding, notifier)
		if (finding->entry.open.doc)
			doc_set(ledger, finding->key, json_incref(finding->entry.open.doc));
	return ledger;
}

void notifier_delivered(struct notifier *notifier, const struct change *change, uint64_t time_s)
{
	DOC_EACH_MEMBER(name, change->names) {
		struct tracked_finding *finding = finding_get(notifier, DOC_KEY(name));
		uint64_t last_s = finding->entry.time_s;
		/* The time orders the entries of a finding, so no clock may turn it back. */
		struct ledger_entry entry = { .time_s = MAX(time_s, last_s + 1),
					      .relapses = finding->entry.relapses };
		json_auto_t *doc = NULL;

		if (change->event == EVENT_BEGIN) {
			entry.open = change->what;
			entry.name = doc_string(name);
			if (last_s && time_s < last_s + RELAPSE_DELAYS * notifier->delay_ms / 1000)
				entry.relapses++;
			else
				entry.relapses = 0;
		}
		doc = ledger_entry_encode(&entry);
		entry_set(finding, ledger_entry_decode(doc));
	}
}

void notifier_init(struct notifier *notifier, const char *channel, json_t *ledger, uint64_t now_ms)
{
	*notifier = (struct notifier){
		.channel = channel, .round_ms = now_ms, .reported_ms = now_ms,
		.finding_by_key = dm_hash_create(FINDINGS_USUAL),
	};
	CM_ASSERT(notifier->finding_by_key);
	dm_list_init(&notifier->findings);
	ledger_merge(notifier, ledger);
}

void notifier_free(struct notifier *notifier)
{
	if (!notifier->finding_by_key)
		return;
	findings_forget(notifier, true);
	dm_hash_destroy(notifier->finding_by_key);
	free(notifier->peer);
	*notifier = (struct notifier){};
}

/* ---- what is present ---- */

static bool is_complete(const struct notify_round *round)
{
	EACH_OF(problem, round, problem)
		if (problem->severity == SEVERITY_UNKNOWN)
			return false;
	return !round->has_unknown_node && !round->has_inquorate_node;
}

/* Two kinds stand for several faults, which only the words of their texts tell apart. */
static struct tracked_finding *finding_named(struct notifier *notifier,
					     const struct wording *problem, const char *name)
{
	const char *text = strstr(problem->text, ": ");
	char key[KEY_BYTES] = "";

	(void)snprintf(key, sizeof(key), "%s %s %s %s ", problem->kind,
		       severity_word(problem->severity), problem->subject, name);
	if (problem->id == FINDING_WARNING || problem->id == FINDING_DAEMON_DOWN)
		for (size_t used = strlen(key); text && *text && *text != ';'; text++)
			if (isalpha((unsigned char)*text) && used < sizeof(key) - 1)
				key[used++] = *text;
	return finding_get(notifier, key);
}

static bool has_lasted(const struct notifier *notifier, const struct sighting *seen)
{
	uint64_t lasted_ms = seen->last_ms - seen->since_ms;

	if (seen->problem.is_routine)
		return lasted_ms >= ROUTINE_DELAYS * notifier->delay_ms;
	if (seen->problem.severity == SEVERITY_UNKNOWN)
		return lasted_ms >= UNKNOWN_DELAYS * notifier->delay_ms;
	return lasted_ms >= notifier->delay_ms || seen->appearances >= FLAPS;
}

static void sighting_note(struct notifier *notifier, const struct wording *problem,
			  const char *name, uint64_t now_ms)
{
	struct tracked_finding *finding = finding_named(notifier, problem, name);
	struct sighting *seen = &finding->seen;

	/* A message lists the findings in the order in which they have appeared. */
	if (!seen->last_ms)
		dm_list_move(&notifier->findings, &finding->list);
	if (!seen->since_ms) {
		seen->since_ms = now_ms;
		seen->appearances++;
	}
	seen->last_ms = now_ms;
	wording_hold(&seen->problem, problem);
	seen->name = name;
	if (is_open(&finding->entry)) {
		seen->appearances = 0;
	} else if (has_lasted(notifier, seen)) {
		seen->is_due = true;
		seen->due_after_s = finding->entry.time_s;
	}
}

/*
 * The legs of an array that has returned are out for up to two minutes more. That continues the
 * array's fault, if it was announced. Returns whether @problem does so.
 */
static bool outage_continue(struct notifier *notifier, const struct wording *problem,
			    uint64_t now_ms)
{
	bool continues = false;

	if (problem->id != FINDING_LEG_FAILED)
		return false;
	EACH_TRACKED(finding, notifier) {
		enum finding_id id = finding->entry.open.id;

		if ((id != FINDING_ARRAY_DOWN && id != FINDING_ARRAY_UNREACHABLE) ||
		    strcmp(finding->entry.name, problem->array) != 0)
			continue;
		finding->seen.last_ms = now_ms;
		continues = true;
	}
	return continues;
}

static void sighting_age(const struct notifier *notifier, struct tracked_finding *finding,
			 bool is_certain, uint64_t now_ms)
{
	struct sighting *seen = &finding->seen;
	uint64_t absent_ms = now_ms - seen->last_ms;

	/* Any later entry shows that some node has announced it. */
	if (finding->entry.time_s > seen->due_after_s)
		seen->is_due = false;
	if (absent_ms && is_certain)
		seen->since_ms = 0;
	if (absent_ms > notifier->delay_ms * (seen->is_due ? OWED_DELAYS : MEMORY_DELAYS)) {
		json_decref(seen->problem.doc);
		*seen = (struct sighting){};
	}
}

static void findings_update(struct notifier *notifier, const struct notify_round *round)
{
	uint64_t now_ms = round->now_ms;
	bool is_certain = is_complete(round);

	EACH_OF(answer, round, answer)
		ledger_merge(notifier, answer->state.ledger);
	EACH_TRACKED(finding, notifier)
		if (!is_open(&finding->entry) &&
		    finding->entry.time_s + LEDGER_RETENTION_S < round->time_s)
			entry_set(finding, (struct ledger_entry){});
	EACH_OF(problem, round, problem) {
		if (outage_continue(notifier, problem, now_ms))
			continue;
		DOC_EACH(name, problem->names)
			sighting_note(notifier, problem, doc_string(name), now_ms);
		if (!json_array_size(problem->names))
			sighting_note(notifier, problem, "the cluster", now_ms);
	}
	EACH_TRACKED(finding, notifier) {
		sighting_age(notifier, finding, is_certain, now_ms);
		/* An incomplete view neither counts nor starts the count again. */
		if (!is_open(&finding->entry) || finding->seen.last_ms == now_ms) {
			finding->is_absent = false;
			finding->absent_ms = 0;
		} else if (is_certain) {
			if (finding->is_absent)
				finding->absent_ms += MIN(now_ms - notifier->round_ms,
							  notifier->delay_ms);
			finding->is_absent = true;
		}
	}
	notifier->round_ms = now_ms;
}

/* ---- what is due ---- */

/* Findings with the same text make one change. */
static struct change *change_get(struct changes *changes, enum change_event event,
				 const struct wording *what)
{
	struct change *change;

	EACH_OF(known, changes, change)
		if (known->event == event && known->what.severity == what->severity &&
		    !strcmp(known->what.text, what->text) && !strcmp(known->what.kind, what->kind))
			return known;
	change = GROW(changes, change);
	*change = (struct change){ event, .names = json_object() };
	wording_hold(&change->what, what);
	return change;
}

static struct changes changes_due(const struct notifier *notifier, bool is_certain)
{
	struct changes changes = {};
	struct change *change;

	EACH_TRACKED(finding, notifier) {
		if (!finding->seen.is_due)
			continue;
		change = change_get(&changes, EVENT_BEGIN, &finding->seen.problem);
		doc_set_text(change->names, finding->key, finding->seen.name);
		change->is_present = finding->seen.since_ms;
	}
	EACH_TRACKED(finding, notifier) {
		uint64_t shift = MIN(2 * finding->entry.relapses, HOLD_SHIFT_MAX);

		if (is_certain && finding->is_absent &&
		    finding->absent_ms >= notifier->delay_ms << shift)
			doc_set_text(change_get(&changes, EVENT_END, &finding->entry.open)->names,
				     finding->key, finding->entry.name);
	}
	return changes;
}

void changes_drop(struct changes *changes, size_t count)
{
	CM_ASSERT(count <= changes->change_count);
	for (size_t i = 0; i < count; i++) {
		json_decref(changes->change[i].what.doc);
		json_decref(changes->change[i].names);
	}
	changes->change_count -= count;
	if (changes->change_count) {
		memmove(changes->change, changes->change + count,
			changes->change_count * sizeof(*changes->change));
	} else {
		free(changes->change);
		changes->change = NULL;
	}
}

/* ---- which node sends ---- */

static void peer_note(struct notifier *notifier, const struct notify_answer *answer,
		      uint64_t now_ms)
{
	struct notify_peer *peer = NULL;

	EACH_OF(known, notifier, peer)
		if (known->id == answer->id)
			peer = known;
	if (answer->is_running && answer->state.is_ready)
		*(peer ?: GROW(notifier, peer)) = (struct notify_peer){
			answer->id, answer->state.ticket, now_ms, now_ms + notifier->delay_ms };
	else if (peer && answer->has_report)
		*peer = notifier->peer[--notifier->peer_count];
	else if (peer)
		peer->until_ms = peer->seen_ms + SILENT_DELAYS * notifier->delay_ms;
}

static bool is_first(struct notifier *notifier, const struct notify_round *round)
{
	const struct notify_answer *self = round->answer;
	uint64_t highest = 0;

	EACH_OF(answer, round, answer) {
		highest = MAX(highest, answer->state.ticket);
		if (answer != self)
			peer_note(notifier, answer, round->now_ms);
	}
	if (self->has_report)
		notifier->reported_ms = round->now_ms;
	else if (round->now_ms - notifier->reported_ms < BLIND_DELAYS * notifier->delay_ms)
		return false;
	if (!notifier->ticket && notifier->is_ready && self->is_quorate)
		notifier->ticket = highest + 1;
	EACH_OF(peer, notifier, peer) {
		uint64_t own = notifier->ticket ?: UINT64_MAX, other = peer->ticket ?: UINT64_MAX;

		if (round->now_ms <= peer->until_ms &&
		    (!self->has_report || other < own || (other == own && peer->id < self->id)))
			return false;
	}
	return true;
}

struct changes notifier_decide(struct notifier *notifier, const struct notify_round *round)
{
	/* Nodes that become ready together must see each other before one of them sends. */
	bool was_ready = notifier->is_ready;
	struct changes changes;

	findings_update(notifier, round);
	changes = changes_due(notifier, is_complete(round));
	findings_forget(notifier, false);
	if (!changes.change_count)
		notifier->failures = 0;
	notifier->is_ready = !notifier->failures || round->now_ms >= notifier->retry_ms;
	notifier->is_sender = is_first(notifier, round) && was_ready && notifier->is_ready;
	if (!notifier->is_sender)
		changes_drop(&changes, changes.change_count);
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
