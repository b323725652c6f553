/* SPDX-License-Identifier: GPL-2.0-only */
/* proxy.h - nodes testify for each other; doc/internals/proxies.md has the rules and the proof. */
#ifndef CM_CORE_PROXY_H
#define CM_CORE_PROXY_H

#include "lib/core/cmn.h"
#include "lib/core/witness_table.h"

#define PROXY_SOURCES_MAX 64u

/* In the lists of nodes, 0 is a free place. */
struct proxy {
	struct witness_table table;
	bool is_started;
	/* As a witness. Its proxies are in cmn_config.proxies. */
	uint64_t change;			/* counts the records that they must acknowledge */
	uint64_t acked[CMN_NODES_MAX];		/* by each of them */
	bool wants_proofs;			/* for those outside the view */
	uint32_t candidate[CMN_NODES_MAX];	/* has sent WITNESS in this view */
	bool is_due, is_sending;
	bool is_round_due;			/* it has removed a file */
	/* As a proxy */
	uint32_t principal[CMN_NODES_MAX];	/* the nodes for which it can testify */
	uint32_t source[PROXY_SOURCES_MAX];	/* the nodes whose summaries it has had */
	uint64_t complete;			/* bits of those whose round has ended */
	bool has_gap;				/* a summary found no room */
	uint32_t stopped[CMN_NODES_MAX];	/* principals whose cmirrord has ended */
	/* For the next cmirrord, and from the last */
	uint64_t ring;
	uint32_t idle[CMN_NODES_MAX];		/* in that ring, without a cmirrord */
	bool are_notes_due;
	struct cmn_proxy_notes inherited;
};

void proxy_view_changed(struct cmn *cmn, const struct cmn_event *ev);	/* before HELLO */
void proxy_view_settled(struct cmn *cmn);
void proxy_deliver(struct cmn *cmn, const struct wire_msg *msg);
void proxy_pump(struct cmn *cmn);	/* at the end of each step */

/* Passes on a record for the witness file. */
void proxy_share(struct cml *log, const struct leg_record *record);
/* The same for another node's record. Call it until it returns true: all proxies have it. */
bool proxy_share_foreign(struct cmn *cmn, const struct witness_summary *summary);
/* A proxy that may lack that record, or 0. */
uint32_t proxy_blocker(const struct cml *log);
/* Adds what is known here, and completes @witnesses if that covers the pin's absent nodes. */
void proxy_testify(const struct cml *log, struct leg_witnesses *witnesses);

#endif
