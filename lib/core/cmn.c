/* SPDX-License-Identifier: GPL-2.0-only */
/* cmn.c - the node: create, its logs, sending, proofs of death, step. */
#include "lib/core/cml_int.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void cmn_config_defaults(struct cmn_config *config)
{
	memset(config, 0, sizeof(*config));
	config->client = WIRE_CLIENT_CONNECTOR;
	config->fencing = WIRE_FENCING_ON;
	config->sticky_ms = 5000;
	config->clear_batch_ms = 1000;
	config->claim_retry_ms = 1000;
	config->claim_sect = 16 * 2048;
	config->resend_ms = 2000;
	config->resume_ms = 30000;
	config->leg_flush_ms = 5000;
	config->daemon_return_ms = 60000;
	config->daemon_return_kmod_ms = 300000;
	config->pool_pages = 128;
}

static void cmn_free(struct cmn *cmn)
{
	free(cmn->send_buf);
	free(cmn->blob_buf);
	free(cmn->tables);
	free(cmn->proxy.table.entry);
	cmn_pool_free(&cmn->pool);
	free(cmn);
}

int cmn_create(const struct cmn_config *config, struct cmn **out)
{
	struct cmn *cmn = calloc(1, sizeof(*cmn));

	if (!cmn)
		return -ENOMEM;
	cmn->cfg = *config;
	cmn->due = CMN_DUE_NEVER;
	cmn->send_buf = malloc(WIRE_MSG_MAX);
	cmn->blob_buf = malloc(WIRE_BLOB_MAX);
	cmn->tables = malloc(sizeof(*cmn->tables));
	if (!cmn->send_buf || !cmn->blob_buf || !cmn->tables ||
	    cmn_pool_alloc(&cmn->pool, config->pool_pages)) {
		cmn_free(cmn);
		return -ENOMEM;
	}
	CM_ASSERT(config->nodeid);
	*out = cmn;
	return 0;
}

void cmn_destroy(struct cmn *cmn)
{
	CM_ASSERT(!cmn->log_count);
	cmn_free(cmn);
}

int cmn_attach(struct cmn *cmn, struct cml *log)
{
	uint32_t i;

	if (cmn_find(cmn, log->cfg.uuid))
		return -EEXIST;
	for (i = 0; i < CML_LOGS_MAX && cmn->log[i]; i++)
		;
	if (i == CML_LOGS_MAX)
		return -ENOSPC;
	cmn->log[i] = log;
	cmn->log_count++;
	cmn->log_end += i == cmn->log_end;
	cmn_index_add(&cmn->log_index, log->cfg.uuid, i);
	log->cmn = cmn;
	/*
	 * Peers remember our highest seq of a former process only as ids of transfers and claims;
	 * stay above it.
	 */
	if (log->persist->seq > cmn->seq)
		cmn->seq = log->persist->seq;
	return 0;
}

void cmn_detach(struct cmn *cmn, struct cml *log)
{
	uint32_t i;

	CM_ASSERT(cml_is_idle(log));
	for (i = 0; i < cmn->log_end; i++) {
		if (cmn->log[i] != log)
			continue;
		cmn->log[i] = NULL;
		cmn->log_count--;
		cmn_index_del(&cmn->log_index, log->cfg.uuid, i);
		cmn_pump_forget(cmn, log);
		log->cmn = NULL;
		return;
	}
	CM_UNREACHABLE();
}

struct cml *cmn_find(const struct cmn *cmn, const char *uuid)
{
	uint32_t i;

	for (i = cmn_index_first(&cmn->log_index, uuid); i != CMN_INDEX_END;
	     i = cmn_index_next(&cmn->log_index, i))
		if (!strcmp(cmn->log[i]->cfg.uuid, uuid))
			return cmn->log[i];
	return NULL;
}

bool cmn_has_live(const struct cmn *cmn)
{
	uint32_t i;

	for (i = 0; i < cmn->log_end; i++)
		if (cmn->log[i] &&
		    (cml_has_running(cmn->log[i]) || cml_runs_unjoined(cmn->log[i])))
			return true;
	return false;
}

/* ---- effects ---- */

uint64_t cmn_send(struct cmn *cmn, struct cml *log, struct wire_msg *msg)
{
	struct cmn_effect fx = { .type = CMN_FX_SEND, .log = log };

	msg->sender = cmn->cfg.nodeid;
	msg->view = cmn->view_nr;
	msg->seq = ++cmn->seq;
	if (log) {
		memcpy(msg->uuid, log->cfg.uuid, sizeof(msg->uuid));
		log->persist->seq = cmn->seq;
		log->stats.sent_msgs++;
	} else {
		memset(msg->uuid, 0, sizeof(msg->uuid));
	}
	fx.buf = cmn->send_buf;
	fx.len_bytes = wire_encode(msg, cmn->send_buf);
	cmn->queued_bytes += fx.len_bytes;
	cmn->emit(cmn->host, &fx);
	return msg->seq;
}

bool cmn_is_crowded(const struct cmn *cmn)
{
	return cmn->queued_bytes >= CMN_BULK_BYTES;
}

uint64_t cmn_msg_id(uint32_t sender, uint64_t seq)
{
	return (uint64_t)sender << 32 | (uint32_t)seq;
}

void cmn_journal(struct cmn *cmn, struct cml *log, enum cmn_level level, const char *fmt, ...)
{
	struct cmn_effect fx = {
		.type = CMN_FX_JOURNAL, .log = log, .level = level, .text = cmn->text
	};
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(cmn->text, sizeof(cmn->text), fmt, ap);
	va_end(ap);
	cmn->emit(cmn->host, &fx);
}

void cml_notice(struct cml *log, enum cmn_notice_kind kind, uint32_t nodeid, uint64_t count)
{
	struct cmn_effect fx = { .type = CMN_FX_NOTICE, .log = log, .nodeid = nodeid,
				 .notice = { kind, count, log->oos_count } };

	if (cml_is_whole(log))
		log->cmn->emit(log->cmn->host, &fx);
}

void cmn_fx(struct cmn *cmn, struct cml *log, enum cmn_fx_type type)
{
	struct cmn_effect fx = { .type = type, .log = log };

	cmn->emit(cmn->host, &fx);
}

void cmn_fx_node(struct cmn *cmn, enum cmn_fx_type type, uint32_t nodeid, const char *text)
{
	struct cmn_effect fx = { .type = type, .nodeid = nodeid, .text = text };

	cmn->emit(cmn->host, &fx);
}

void cmn_self_fence(struct cmn *cmn, const char *why)
{
	if (cmn->is_self_fenced)
		return;
	cmn->is_self_fenced = true;
	cmn_fx_node(cmn, CMN_FX_SELF_FENCE, cmn->cfg.nodeid, why);
}

/* ---- proofs of death: one per node, shared by all logs ---- */

struct cmn_proof *cmn_proof_find(struct cmn *cmn, uint32_t nodeid)
{
	uint32_t i;

	for (i = 0; i < CMN_NODES_MAX; i++)
		if (cmn->proof[i].nodeid == nodeid)
			return &cmn->proof[i];
	return NULL;
}

struct cmn_proof *cmn_proof_ask(struct cmn *cmn, uint32_t nodeid)
{
	struct cmn_proof *proof = cmn_proof_find(cmn, nodeid);

	if (!proof) {
		proof = cmn_proof_find(cmn, 0);
		if (!proof)
			return NULL; /* asked again at the next pump */
		memset(proof, 0, sizeof(*proof));
		proof->nodeid = nodeid;
	}
	if (proof->is_asked || cmn->now_ms < proof->again_ms)
		return proof;
	proof->is_asked = true;
	cmn_fx_node(cmn, CMN_FX_PROVE_DEAD, nodeid, NULL);
	return proof;
}

bool cmn_proof_is_wanted(const struct cmn *cmn, uint32_t nodeid)
{
	uint32_t i;

	for (i = 0; i < cmn->log_end; i++)
		if (cmn->log[i] && cml_merge_wants_proof(cmn->log[i], nodeid))
			return true;
	return false;
}

/* Hazard L8: the lock is given back only when no log needs it any more. */
void cmn_proof_drop(struct cmn *cmn, uint32_t nodeid)
{
	struct cmn_proof *proof = cmn_proof_find(cmn, nodeid);
	bool was_asked;

	if (!proof || proof->is_for_usage || proof->is_for_proxy ||
	    cmn_proof_is_wanted(cmn, nodeid))
		return;
	was_asked = proof->is_asked;
	memset(proof, 0, sizeof(*proof));
	if (was_asked)
		cmn_fx_node(cmn, CMN_FX_PROOF_RELEASE, nodeid, NULL);
}

static void dead(struct cmn *cmn, uint32_t nodeid, int result)
{
	struct cmn_proof *proof = cmn_proof_find(cmn, nodeid);

	if (!proof)
		return; /* no longer wanted; the release is on its way */
	if (result) {
		cmn_journal(cmn, NULL, CMN_LG_WARN, "node %u: fencing is not confirmed (%s); "
			    "retrying",
			    nodeid, cm_strerror(result));
		proof->is_asked = false;
		proof->again_ms = cmn->now_ms + cmn->cfg.claim_retry_ms;
		return;
	}
	if (!proof->is_proven)
		cmn_journal(cmn, NULL, CMN_LG_INFO, "node %u is confirmed fenced", nodeid);
	proof->is_proven = true; /* the pump that follows finds it in each log */
}

/* ---- messages ---- */

static bool msg_decode(struct cmn *cmn, const struct cmn_event *ev, struct wire_msg *msg)
{
	int r = wire_decode(ev->buf, ev->len_bytes, msg);

	if (!r && msg->sender == ev->nodeid)
		return true;
	cmn_journal(cmn, NULL, CMN_LG_WARN, "message of node %u dropped: %s", ev->nodeid,
		    r ? cm_strerror(r) : "it names another sender");
	return false;
}

/* @log: that of its uuid, if we have it. */
static void msg_deliver(struct cmn *cmn, struct cml *log, const struct wire_msg *msg)
{
	if (msg->type == WIRE_HELLO) {
		cmn_hello_deliver(cmn, msg);
		return;
	}
	/* Only the types of layout version 1 count in a later view than their own. */
	if (!cmn_is_understood(cmn, msg->sender) || (msg->version > 1 && msg->view != cmn->view_nr))
		return;
	if (msg->type == WIRE_JOIN) {
		cmn_join_deliver(cmn, msg);
		return;
	}
	if (log)
		cml_msg(log, msg);
	domains_deliver(cmn, msg);
	pv_poll_deliver(cmn, msg);
	proxy_deliver(cmn, msg);
	legs_delegation_deliver(cmn, msg);
	cmn_whole_deliver(cmn, msg);
	if (msg->type == WIRE_LEAVE)
		cmn_leave_deliver(cmn, msg);
}

static void msg_event(struct cmn *cmn, const struct cmn_event *ev)
{
	bool was_settled = cmn->is_settled, is_for_all;
	uint32_t dir_count = cmn->dir_count;
	struct wire_msg msg;
	struct cml *log;

	if (!msg_decode(cmn, ev, &msg))
		return;
	log = cmn_find(cmn, msg.uuid);
	msg_deliver(cmn, log, &msg);
	is_for_all = msg.type == WIRE_HELLO || cmn->is_settled != was_settled ||
		     cmn_is_room_back(cmn);
	if (is_for_all)
		cmn_pump_all(cmn, false);
	else if (log)
		cmn_pump_log(cmn, log);
	if (cmn->is_settled && cmn->dir_count != dir_count)
		cmn_usage_pump(cmn);
	/* An own JOIN may have made orphans members, or the other way round. */
	if (is_for_all || cmn->hello_has_orphans || (log && cml_runs_unjoined(log)))
		cmn_hello_update(cmn);
}

/* ---- step ---- */

static void log_event(struct cmn *cmn, const struct cmn_event *ev)
{
	CM_ASSERT(ev->log && ev->log->cmn == cmn);
	switch (ev->type) {
	case CMN_EV_KERNEL:
		cml_req(ev->log, ev->req);
		if (ev->req->type == KABI_IN_SYNC)
			return; /* the most frequent one, and nothing waits for it */
		break;
	case CMN_EV_KMOD:
		cml_km_look(ev->log, ev->look);
		break;
	case CMN_EV_KMOD_MARKS:
		cml_km_marks(ev->log, ev->id, ev->buf, ev->len_bytes);
		break;
	case CMN_EV_DISK_DONE:
		cml_io_done(ev->log, ev->id, ev->result);
		break;
	case CMN_EV_OWNED:
		cml_owned(ev->log, ev->result);
		break;
	case CMN_EV_LEGS_FLUSHED:
		cml_legs_flushed(ev->log, ev->id, ev->result);
		break;
	case CMN_EV_LEGS_KNOWN:
		ev->log->legs_known = !ev->result;
		break;
	case CMN_EV_THROTTLE:
		cml_throttle_ask(ev->log, ev->throttle, (uint32_t)ev->id, ev->time_s);
		break;
	case CMN_EV_SUSPECT:
		cml_suspect_ask(ev->log, ev->id, ev->buf, ev->len_bytes);
		break;
	default:
		legs_event(ev->log, ev);
	}
	cmn_pump_log(cmn, ev->log);
}

static void step(struct cmn *cmn, const struct cmn_event *ev)
{
	switch (ev->type) {
	case CMN_EV_VIEW:
		cmn_view(cmn, ev);
		cmn_pump_all(cmn, false);
		break;
	case CMN_EV_MSG:
		msg_event(cmn, ev);
		break;
	case CMN_EV_DEAD:
		dead(cmn, ev->nodeid, ev->result);
		cmn_pump_all(cmn, false);
		break;
	case CMN_EV_ORPHANS:
		cmn->orphan_count = ev->id;
		cmn_hello_update(cmn);
		break;
	case CMN_EV_CONFIRM_OFF:
		cmn_confirm_off(cmn, ev->nodeid);
		cmn_pump_all(cmn, false);
		break;
	case CMN_EV_PV_READ:
		pv_poll_read_done(cmn, (uint32_t)ev->id, ev->result);
		break;
	case CMN_EV_PV_ERROR:
		pv_error_send(cmn, (uint32_t)ev->id);
		break;
	case CMN_EV_FOREIGN_STORED:
		legs_delegation_stored(cmn, ev->summary);
		break;
	case CMN_EV_TIMER:
		cmn_pump_all(cmn, true);
		break;
	default:
		log_event(cmn, ev);
	}
}

static void step_begin(struct cmn *cmn, uint64_t now_ms, cmn_emit_fn *emit, void *host)
{
	CM_ASSERT(!cmn->is_stepping);
	cmn->is_stepping = true;
	cmn->now_ms = now_ms;
	cmn->emit = emit;
	cmn->host = host;
}

void cmn_step(struct cmn *cmn, const struct cmn_event *ev, cmn_emit_fn *emit, void *host)
{
	step_begin(cmn, ev->now_ms, emit, host);
	cmn->queued_bytes = ev->queued_bytes;
	if (ev->time_s)
		cmn->time_s = ev->time_s;
	step(cmn, ev);
	proxy_pump(cmn);
	cmn->is_stepping = false;
}

void cmn_instance_del(struct cmn *cmn, struct cml *log, uint64_t luid, uint64_t now_ms,
		      cmn_emit_fn *emit, void *host)
{
	struct kabi_req req = { .luid = luid, .type = KABI_DTR };

	step_begin(cmn, now_ms, emit, host);
	cml_req(log, &req);
	cmn_pump_log(cmn, log);
	proxy_pump(cmn);
	cmn->is_stepping = false;
}
