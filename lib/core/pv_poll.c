/* SPDX-License-Identifier: GPL-2.0-only */
/* pv_poll.c - see pv_poll.h. */
#include "lib/core/cml_int.h"

#include <string.h>

#define UNUSED_MS (UINT64_C(2) * LEGS_POLL_MS)

static struct pv_poll *poll_get(struct cmn *cmn, uint32_t pv)
{
	struct pv_poll *spare = NULL;

	for (struct pv_poll *poll = cmn->pv_poll; poll < cmn->pv_poll + CMN_PV_READS_MAX; poll++) {
		if (poll->pv == pv) {
			poll->used_ms = cmn->now_ms;
			return poll;
		}
		if (!poll->pv || (!poll->read_id && cmn->now_ms >= poll->used_ms + UNUSED_MS))
			spare = poll;
	}
	if (spare)
		*spare = (struct pv_poll){ .pv = pv, .used_ms = cmn->now_ms };
	return spare;
}

const struct pv_poll *pv_poll_ask(struct cmn *cmn, uint32_t pv, uint64_t since_ms)
{
	struct wire_msg msg = { .type = WIRE_PV_POLL, .u.pv_poll.pv = pv };
	struct pv_poll *poll = pv && cmn->prev_view ? poll_get(cmn, pv) : NULL;

	if (!poll)
		return NULL;
	poll->is_awaited = true;
	if (poll->asked_view != cmn->view_nr &&
	    (poll->view != cmn->view_nr || poll->since_ms < since_ms ||
	     cmn->now_ms >= poll->since_ms + LEGS_POLL_MS)) {
		poll->asked_view = cmn->view_nr;
		cmn_send(cmn, NULL, &msg);
	}
	return poll;
}

enum pv_reach pv_poll_reach(const struct cmn *cmn, const struct pv_poll *poll, size_t peer,
			    uint64_t since_ms)
{
	const struct pv_answer *answer = &poll->answer[peer];

	if (poll->view != cmn->view_nr)
		return PV_UNKNOWN;
	if (answer->due_ms && cmn->now_ms >= answer->due_ms)
		return PV_SILENT;
	if (answer->poll_ms < since_ms)
		return PV_UNKNOWN;
	return answer->works ? PV_WORKS : PV_FAILS;
}

static void read_start(struct cmn *cmn, struct pv_poll *poll)
{
	poll->read_id = poll->id;
	cmn->emit(cmn->host, &(struct cmn_effect){ .type = CMN_FX_READ_PV, .id = poll->pv });
}

void pv_poll_read_done(struct cmn *cmn, uint32_t pv, int result)
{
	struct pv_poll *poll = poll_get(cmn, pv);
	struct wire_msg msg = { .type = WIRE_PV_TESTED };

	CM_ASSERT(poll && poll->read_id);
	msg.u.pv_tested = (struct wire_pv_tested){ pv, poll->read_id, !result };
	poll->read_id = 0;
	if (poll->view != cmn->view_nr)
		return;
	cmn_send(cmn, NULL, &msg);
	if (msg.u.pv_tested.poll != poll->id)
		read_start(cmn, poll);
}

static void question_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	struct pv_poll *poll = poll_get(cmn, msg->u.pv_poll.pv);

	if (!poll)
		return;
	if (msg->sender == cmn->cfg.nodeid)
		poll->asked_view = 0;
	if (poll->view != cmn->view_nr)
		memset(poll->answer, 0, sizeof(poll->answer));
	poll->view = cmn->view_nr;
	poll->id = cmn_msg_id(msg->sender, msg->seq);
	poll->since_ms = cmn->now_ms;
	for (uint32_t i = 0; i < CMN_NODES_MAX; i++)
		if (!poll->answer[i].due_ms)
			poll->answer[i].due_ms = cmn->now_ms + POLL_ANSWER_MS;
	if (!poll->read_id)
		read_start(cmn, poll);
}

static void answer_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	const struct wire_pv_tested *tested = &msg->u.pv_tested;
	const struct cmn_peer *peer = cmn_peer(cmn, msg->sender);
	struct pv_poll *poll = poll_get(cmn, tested->pv);
	struct pv_answer *answer;

	if (!poll || !peer)
		return;
	answer = &poll->answer[peer - cmn->peer];
	/* A failure can take long, and be out of date. A success counts for a later poll too. */
	if (tested->works || tested->poll == poll->id)
		*answer = (struct pv_answer){ .poll_ms = poll->since_ms, .works = tested->works };
	if (poll->is_awaited)
		cmn_pump_at(cmn, cmn->now_ms);
	poll->is_awaited = false;
}

void pv_poll_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	if (msg->type == WIRE_PV_POLL)
		question_deliver(cmn, msg);
	else if (msg->type == WIRE_PV_TESTED && msg->u.pv_tested.poll == WIRE_PV_UNASKED)
		pv_error_deliver(cmn, msg->u.pv_tested.pv);
	else if (msg->type == WIRE_PV_TESTED)
		answer_deliver(cmn, msg);
}
