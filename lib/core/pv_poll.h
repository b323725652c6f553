/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_poll.h - which nodes can read a PV, whether or not they run a mirror on it. All logs of a node
 * share the answers (doc/internals/sites.md).
 */
#ifndef CM_CORE_PV_POLL_H
#define CM_CORE_PV_POLL_H

#include "lib/core/cmn.h"

#define POLL_ANSWER_MS 3000u	/* a test that takes longer counts as failed */

enum pv_reach { PV_UNKNOWN, PV_WORKS, PV_FAILS, PV_SILENT };

struct pv_poll {
	uint32_t pv;		/* 0 = free */
	uint64_t used_ms;
	uint64_t asked_view;	/* our PV_POLL is on its way */
	uint64_t id, view, since_ms;	/* of the last that was delivered */
	uint64_t read_id;	/* the poll for which a read is in flight, or 0 */
	bool is_awaited;
	struct pv_answer {
		uint64_t poll_ms;	/* since_ms of the last poll that it has answered */
		uint64_t due_ms;	/* of the answer that it owes, or 0 */
		bool works;
	} answer[CMN_NODES_MAX];	/* in the order of cmn->peer */
};

/* Polls if the answers are older than @since_ms, and then periodically. NULL if it cannot. */
const struct pv_poll *pv_poll_ask(struct cmn *cmn, uint32_t pv, uint64_t since_ms);
/* What the member with this index in cmn->peer has found since @since_ms. */
enum pv_reach pv_poll_reach(const struct cmn *cmn, const struct pv_poll *poll, size_t peer,
			    uint64_t since_ms);
/* For every message. */
void pv_poll_deliver(struct cmn *cmn, const struct wire_msg *msg);
void pv_poll_read_done(struct cmn *cmn, uint32_t pv, int result);

#endif
