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

#include "lib/report/overview/doc.h"

#define LEDGER_RETENTION_S (7ULL * 86400)	/* of a finding that has ended */

struct notifier {
	const char *channel;
	uint64_t delay_ms;	/* notify_delay; all other times are multiples of it */
	json_t *ledger;		/* by finding: what any node has delivered */
	json_t *sightings;	/* by finding: since when it is present */
	json_t *absences;	/* by open finding: for how long it has been absent */
	json_t *peers;		/* by node id: the other nodes that can send */
	uint64_t ticket;	/* 0 = none yet, which ranks last */
	uint64_t round_ms, reported_ms;	/* the last round, and the last with this node's report */
	uint64_t retry_ms;
	unsigned int failures;	/* in a row, of changes that are still due */
	bool is_ready, is_sender;
};

/* What this node knows in one round. */
struct notify_round {
	const json_t *answers;	/* of overview_ask() */
	const json_t *view;	/* merged from them */
	uint64_t now_ms;	/* monotonic */
	uint64_t time_s;	/* of the wall clock */
};

/* @ledger, which may be NULL, is the stored one. */
void notifier_init(struct notifier *notifier, const char *channel, const json_t *ledger,
		   uint64_t now_ms);
void notifier_free(struct notifier *notifier);

/*
 * Returns a new array of the changes that this node has to deliver now, those that begin first. A
 * change has event ("begin", "end"), kind, severity, subject, names, text, advice, is_present and
 * keys. The caller publishes notifier_state() after each round and each delivery.
 */
json_t *notifier_round(struct notifier *notifier, const struct notify_round *round);
void notifier_delivered(struct notifier *notifier, const json_t *change, uint64_t time_s);
/* After an attempt in which some change was not delivered. The next node takes over. */
void notifier_failed(struct notifier *notifier, uint64_t now_ms);

/* A new object, for this node's report under "notify", "channels" and the channel's name. */
json_t *notifier_state(const struct notifier *notifier);

#endif
