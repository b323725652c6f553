/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * notifier.h - decides what one channel (mail or program) has to announce, and whether this node
 * does it. Pure. doc/internals/notifications.md has the protocol.
 *
 * - A finding enters the ledger only after its delivery, so a failure repeats it and loses nothing.
 * - Of the nodes that see each other, only the one with the lowest ticket sends.
 * - A finding never ends on a view that is incomplete.
 */
#ifndef CM_TOOLS_NOTIFIER_H
#define CM_TOOLS_NOTIFIER_H

#include "lib/report/overview/node_report.h"

#define LEDGER_RETENTION_S (7ULL * 86400)	/* of a finding that has ended */

/* A problem of the view, or what a ledger keeps of it. It points into @doc. */
struct wording {
	json_t *doc;
	const char *kind, *subject, *text, *array;
	const char *advice;	/* or NULL */
	enum finding_id id;
	enum severity severity;
	bool is_routine;
	const json_t *names;	/* an array of strings */
};

struct ledger_entry {
	struct wording open;	/* its kind is NULL once the end is delivered */
	const char *name;
	uint64_t time_s, relapses;
};

/* What this node knows in one round. */
struct notify_round {
	size_t answer_count, problem_count;
	struct notify_answer {
		uint64_t id;
		bool has_report, is_quorate, is_running;
		struct channel_state state;
	} *answer;		/* this node is the first */
	struct wording *problem;
	bool has_unknown_node, has_inquorate_node;
	uint64_t now_ms;	/* monotonic */
	uint64_t time_s;	/* of the wall clock */
};

enum change_event { EVENT_BEGIN, EVENT_END, EVENT_TEST };

struct changes {
	size_t change_count;
	struct change {
		enum change_event event;
		struct wording what;
		json_t *names;	/* by the key of each finding */
		bool is_present;
	} *change;
};

/* Frees and removes the first @count. */
void changes_drop(struct changes *changes, size_t count);

struct notifier {
	const char *channel;
	uint64_t delay_ms;	/* notify_delay; all other times are multiples of it */
	struct dm_list findings;
	struct dm_hash_table *finding_by_key;
	size_t peer_count;
	struct notify_peer *peer;	/* the other nodes that can send */
	uint64_t ticket;	/* 0 = none yet, which ranks last */
	uint64_t round_ms, reported_ms;	/* the last round, and the last with this node's report */
	uint64_t retry_ms;
	unsigned int failures;	/* in a row, of changes that are still due */
	bool is_ready, is_sender;
};

/* @ledger, which may be NULL, is the stored one. Without memory, these functions abort. */
void notifier_init(struct notifier *notifier, const char *channel, json_t *ledger, uint64_t now_ms);
/* Also takes a notifier that is zero. */
void notifier_free(struct notifier *notifier);

/*
 * Returns the changes that this node has to deliver now, those that begin first. The caller drops
 * them, and publishes notifier_state() after each round and each delivery.
 */
struct changes notifier_decide(struct notifier *notifier, const struct notify_round *round);
void notifier_delivered(struct notifier *notifier, const struct change *change, uint64_t time_s);
/* After an attempt in which some change was not delivered. The next node takes over. */
void notifier_failed(struct notifier *notifier, uint64_t now_ms);
/* Returns a new object with what any node has delivered. */
json_t *notifier_ledger(const struct notifier *notifier);

/* ---- notifier_json.c: the formats ---- */

/* Runs notifier_decide() on the @answers of overview_ask(), and the @view merged from them. */
struct changes notifier_round(struct notifier *notifier, const json_t *answers, const json_t *view,
			      uint64_t now_ms, uint64_t time_s);
struct ledger_entry ledger_entry_decode(json_t *doc);
json_t *ledger_entry_encode(const struct ledger_entry *entry);
/* A new object, for this node's report under "notify", "channels" and the channel's name. */
json_t *notifier_state(const struct notifier *notifier);

#endif
