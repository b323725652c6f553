/* SPDX-License-Identifier: GPL-2.0-only */
/* host_op.c - operations that this node leads. See host.h for the whole picture. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

#define FAILED_NAMES_BYTES 320u	/* of nodes that failed for the same reason; cut when longer */

static struct host *the_host;	/* of on_resolve_line(): a child knows its op, an op not its host */

static void op_lock(struct host *h, struct op *op);
static void op_send(struct host *h, struct op *op);
static void op_step(struct host *h, struct op *op);
static void op_finish(struct host *h, struct op *op, int code, const char *text);

/* ---- begin ---- */

static uint64_t id_new(struct host *h)
{
	uint64_t id = 0;

	if (getrandom(&id, sizeof(id), 0) != sizeof(id))
		id = loop_now_ms(h->loop);
	return id | 1;
}

static void on_resolve_line(void *ctx, char *line)
{
	struct op *op = ctx;
	int code, at = 0;

	if (!strncmp(line, "found ", 6) && cvw_dm_uuid_is_valid(line + 6)) {
		(void)snprintf(op->dm_uuid, sizeof(op->dm_uuid), "%s", line + 6);
	} else if (!strncmp(line, "top ", 4) && cvw_dm_uuid_is_valid(line + 4)) {
		(void)snprintf(op->top, sizeof(op->top), "%s", line + 4);
	} else if (sscanf(line, "done %d %n", &code, &at) == 1 && code) {
		child_forget(&op->resolve);
		op_finish(the_host, op, code, line + at);
	} else if (!strncmp(line, "log ", 4)) {
		lg_info("%s", line + 4);
	}
}

static void on_resolve_end(void *ctx)
{
	struct op *op = ctx;

	if (*op->dm_uuid)
		op_lock(the_host, op);
	else
		op_finish(the_host, op, -EIO, "the worker that reads the metadata died");
}

static bool op_is_free(const void *op)
{
	return ((const struct op *)op)->state == OP_FREE;
}

int op_start(struct host *h, const struct op_ask *ask, struct cm_errmsg *err)
{
	const char *args[] = { "resolve", CHILD_ARG("vg", ask->vg), CHILD_ARG("lv", ask->lv),
			       NULL };
	struct op *op = pool_take(&h->ops, sizeof(*op), op_is_free);
	int r;

	if (!op) {
		cm_err_set(err, "no memory");
		return -ENOMEM;
	}
	memset(op, 0, sizeof(*op));
	op->id = id_new(h);
	op->serial = ++h->op_serial;
	op->verb = ask->verb;
	op->flags = ask->flags;
	op->timeout_s = ask->timeout_s ? ask->timeout_s : HOST_TIMEOUT_S;
	op->target = ask->flags & CVW_F_ALL ? 0 : clu_nodeid(h->clu);
	(void)snprintf(op->vg, sizeof(op->vg), "%s", ask->vg);
	(void)snprintf(op->lv, sizeof(op->lv), "%s", ask->lv);
	op->conn = ask->conn;
	op->ended = ask->ended;
	op->access = ask->access;
	op->own = ask->own;
	op->is_sole = ask->is_sole;
	op->is_autostart = ask->is_autostart;
	(void)snprintf(op->force, sizeof(op->force), "%s", ask->force ? ask->force : "");
	op->is_quiet = ask->is_quiet;
	op->change = ask->change;
	op->deadline_ms = LOOP_NEVER;
	the_host = h;
	if (ask->dm_uuid) {
		(void)snprintf(op->dm_uuid, sizeof(op->dm_uuid), "%s", ask->dm_uuid);
		op_lock(h, op);
		return 0;
	}
	r = child_start(&op->resolve, h->loop, args, on_resolve_line, on_resolve_end, op);
	if (r) {
		op->change = NULL;
		cm_err_set(err, "cannot start a process to read the metadata: %s", cm_strerror(r));
		return r;
	}
	op->state = OP_RESOLVE;
	return 0;
}

/* ---- the operation lock ---- */

/* Operations of this node on one LV wait for each other here; those of other nodes in the lock
 * manager. */
static bool must_queue(struct host *h, const struct op *op)
{
	pool_for_each(struct op, other, &h->ops)
		if (other != op && other->state > OP_QUEUED && !strcmp(other->top, op->top))
			return true;
	return false;
}

static void op_lock(struct host *h, struct op *op)
{
	const struct mirror *m = host_mirror_find(h, op->dm_uuid);
	char name[HOST_LOCK_BYTES];
	int r;

	if (!*op->top)
		memcpy(op->top, m && *m->origin ? m->origin : op->dm_uuid, sizeof(op->top));
	op->deadline_ms = loop_now_ms(h->loop) + HOST_LOCK_TIMEOUT_S * 1000u;
	op->state = OP_QUEUED;
	if (must_queue(h, op))
		return;
	op->state = OP_LOCK;
	lock_name(HOST_LOCK_OP, op->top, name);
	r = lock_ask(h, name);
	if (r) {
		op->state = OP_QUEUED;	/* it is not ours to disown */
		op_finish(h, op, r, "the operation lock cannot be requested");
	}
}

void op_owned(struct host *h, const char *name, int result)
{
	char mine[HOST_LOCK_BYTES];

	pool_for_each(struct op, op, &h->ops) {
		if (op->state != OP_LOCK)
			continue;
		lock_name(HOST_LOCK_OP, op->top, mine);
		if (strcmp(mine, name))
			continue;
		if (result)
			op_finish(h, op, result, "the operation lock was refused");
		else
			op_send(h, op);
		return;
	}
	/* A former clvmd's, or one whose operation has given up meanwhile. */
	lock_drop(h, name);
}

/* ---- stages ---- */

static void op_send(struct host *h, struct op *op)
{
	struct cvw_msg msg = { .type = CVW_OP, .op = op->id, .target = op->target, .verb = op->verb,
			       .flags = op->flags, .timeout_s = op->timeout_s };

	/* A refresh goes round: one node at a time is without its mirror. */
	if (op->verb == CVW_REFRESH && op->flags & CVW_F_ALL)
		msg.target = op->serial_at < h->view.member_count ? h->view.member[op->serial_at] :
								    clu_nodeid(h->clu);
	memcpy(msg.vg, op->vg, sizeof(msg.vg));
	memcpy(msg.lv, op->lv, sizeof(msg.lv));
	memcpy(msg.dm_uuid, op->dm_uuid, sizeof(msg.dm_uuid));
	if (op->change && *op->change->kind)
		(void)snprintf(msg.text, sizeof(msg.text), "%s %s", op->change->kind,
			       op->change->action);
	host_send(h, &msg);
	op_stage(h, op, OP_SENT, op->timeout_s);
}

/* Our own OP has come back: everybody has it in this view, so these take part. */
static void on_own_op(struct host *h, struct op *op, uint32_t target)
{
	for (uint32_t i = 0; i < h->view.member_count && op->node_count < HOST_NODES_MAX; i++) {
		if (target && h->view.member[i] != target)
			continue;
		op->node[op->node_count++] = (struct op_node){ .nodeid = h->view.member[i] };
	}
	op_stage(h, op, OP_PREPARE, op->timeout_s);
	op_step(h, op);
}

static struct op_node *node_find(struct op *op, uint32_t nodeid)
{
	for (uint32_t i = 0; i < op->node_count; i++)
		if (op->node[i].nodeid == nodeid)
			return &op->node[i];
	return NULL;
}

static void node_result(struct op_node *node, enum op_node_state good, int code, const char *text)
{
	node->state = code ? NODE_OVER : good;
	/* The first failure of a node is the one to tell. */
	if (!node->code) {
		node->code = code;
		(void)snprintf(node->text, sizeof(node->text), "%.479s", text);
	}
}

void op_message(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	struct op *op = op_find(h, msg->op);
	struct op_node *node;

	if (!op || op->state < OP_SENT)
		return;
	if (msg->type == CVW_OP) {
		if (from == clu_nodeid(h->clu) && op->state == OP_SENT)
			on_own_op(h, op, msg->target);
		return;
	}
	node = node_find(op, from);
	if (!node)
		return;
	/*
	 * t0: a node is READY; t1: its worker dies, and it says so by a second READY, its last
	 * word; t2: that arrives, before or after we have sent GO or UNDO.
	 */
	if (msg->type == CVW_READY &&
	    (node->state == NODE_PREPARING || (msg->code && node->state != NODE_OVER))) {
		node_result(node, NODE_READY, msg->code, msg->text);
		if (msg->code == -EHOSTDOWN)
			host_absent_explain(h, node->text);
	} else if (msg->type == CVW_DONE && node->state == NODE_GOING) {
		node_result(node, NODE_DONE, msg->code, msg->text);
	} else if (msg->type == CVW_UNDONE && node->state == NODE_UNDOING) {
		node->state = NODE_OVER;
		if (msg->code) {
			node->code = msg->code;
			(void)snprintf(node->text, sizeof(node->text),
				       "cannot be rolled back: %.400s", msg->text);
		}
	} else {
		return;
	}
	op_step(h, op);
}

static bool any_in(const struct op *op, enum op_node_state state)
{
	for (uint32_t i = 0; i < op->node_count; i++)
		if (op->node[i].state == state)
			return true;
	return false;
}

static const struct op_node *first_failed(const struct op *op)
{
	for (uint32_t i = 0; i < op->node_count; i++)
		if (op->node[i].code)
			return &op->node[i];
	return NULL;
}

/* "n1, n3: text": everybody who says the same as the first, in one line. */
static void failed_text(struct host *h, const struct op *op, const struct op_node *failed,
			char *text, size_t size)
{
	char names[FAILED_NAMES_BYTES] = "";
	size_t len = 0;

	if (failed->code == -EHOSTDOWN) {	/* names the node itself: another one */
		(void)snprintf(text, size, "%s", failed->text);
		return;
	}
	for (uint32_t i = 0; i < op->node_count; i++) {
		const struct op_node *node = &op->node[i];

		if (!node->code || strcmp(node->text, failed->text))
			continue;
		len += (size_t)snprintf(names + len, sizeof(names) - len, "%s%.127s",
					len ? ", " : "", clu_node_name(h->clu, node->nodeid));
		if (len >= sizeof(names))
			break;
	}
	(void)snprintf(text, size, "%s: %s", names, failed->text);
}

/* All nodes fail when one has it exclusively; only that one can say where. */
static const struct op_node *failed_to_tell(const struct op *op)
{
	for (uint32_t i = 0; i < op->node_count; i++)
		if (op->node[i].code == WORK_E_EXCLUSIVE)
			return &op->node[i];
	return first_failed(op);
}

static void op_over(struct host *h, struct op *op)
{
	const struct op_node *failed = failed_to_tell(op);
	char text[CVW_TEXT_BYTES + FAILED_NAMES_BYTES + 8];

	op_order(h, op, CVW_END);
	if (!failed && op->verb == CVW_REFRESH && op->flags & CVW_F_ALL &&
	    ++op->serial_at < h->view.member_count) {
		op->id = id_new(h);
		op_move_all(op, NODE_DONE, NODE_OVER);	/* what comes now is not theirs to undo */
		op_send(h, op);
		return;
	}
	if (!failed) {
		op_finish(h, op, op->change ? op->change->code : 0,
			  op->change ? op->change->text : "");
		return;
	}
	failed_text(h, op, failed, text, sizeof(text));
	op_finish(h, op, failed->code, text);
}

static void op_step(struct host *h, struct op *op)
{
	if (op->state == OP_PREPARE && !any_in(op, NODE_PREPARING)) {
		if (first_failed(op))
			op_undo(h, op);
		else if (op->change)
			change_try(h, op);
		else
			op_go(h, op);
	}
	if ((op->state == OP_TRY || op->state == OP_FREEZE) && first_failed(op))
		op_undo(h, op);
	if (op->state == OP_FREEZE && !any_in(op, NODE_PREPARING))
		change_freeze(h, op);
	if (op->state == OP_GO && !any_in(op, NODE_GOING)) {
		if (first_failed(op) && (op->verb == CVW_ACTIVATE || op->change))
			op_undo(h, op);
		else if (op->change)
			change_commit(h, op);
		else
			op_over(h, op);
	}
	if ((op->state == OP_UNDO && !any_in(op, NODE_UNDOING)) ||
	    (op->state == OP_RESUME && !any_in(op, NODE_GOING)))
		op_over(h, op);
}

void op_view(struct host *h)
{
	pool_for_each(struct op, op, &h->ops) {
		if (op->state < OP_PREPARE)
			continue;
		for (uint32_t n = 0; n < op->node_count; n++) {
			struct op_node *node = &op->node[n];

			bool is_suspended = op->change && node->state == NODE_DONE;

			if (node->state == NODE_OVER || clu_view_has(&h->view, node->nodeid) ||
			    (node->state == NODE_DONE && !is_suspended))
				continue;
			/* It finds out by itself what became of the change. */
			if (is_suspended || op->state == OP_RESUME)
				node->state = NODE_OVER;
			else
				node_result(node, NODE_OVER, -ENOTCONN,
					    "left the cluster during the operation");
		}
		op_step(h, op);
	}
}

/* It cannot read our OP: nobody waits for its answer. */
void op_node_refused(struct host *h, uint32_t nodeid, const char *text)
{
	pool_for_each(struct op, op, &h->ops) {
		struct op_node *node = op->state == OP_PREPARE ? node_find(op, nodeid) : NULL;

		if (!node || node->state != NODE_PREPARING)
			continue;
		node_result(node, NODE_OVER, CM_E_CLU_VERSION, text);
		op_step(h, op);
	}
}

static void on_deadline(struct host *h, struct op *op)
{
	op->deadline_ms = LOOP_NEVER;
	if (op->state <= OP_LOCK) {
		op_finish(h, op, -ETIMEDOUT,
			  "its operation lock is not granted: another operation on it runs, "
			  "or a dead node is not fenced yet");
		return;
	}
	if (op->state == OP_SENT) {
		op_order(h, op, CVW_UNDO);	/* arrives behind it, however late */
		op_finish(h, op, -ETIMEDOUT,
			  "cannot send cluster messages: no quorum, or the membership is changing");
		return;
	}
	for (uint32_t n = 0; n < op->node_count; n++) {
		struct op_node *node = &op->node[n];

		if (node->state == NODE_PREPARING || node->state == NODE_GOING ||
		    node->state == NODE_UNDOING) {
			node_result(node, NODE_OVER, -ETIMEDOUT, "did not answer in time");
			if (!node->code)
				node->code = -ETIMEDOUT;
		}
	}
	op_step(h, op);
}

void op_tick(struct host *h, uint64_t now_ms)
{
	pool_for_each(struct op, op, &h->ops) {
		if (op->state == OP_FREE)
			continue;
		if (op->state != OP_RESOLVE && op->deadline_ms <= now_ms)
			on_deadline(h, op);
		else if (op->state == OP_QUEUED && op->conn && ctl_is_closed(op->conn))
			op_finish(h, op, -ECANCELED, "its client has left before its turn");
		else if (op->state == OP_QUEUED && !must_queue(h, op))
			op_lock(h, op);
	}
}

/* ---- the end ---- */

static void reply(struct host *h, const struct op *op, int code, const char *text)
{
	if (!op->conn)
		return;
	if (code)	/* to those who ask us, that one says that clvmd itself is not there */
		ctl_error(op->conn, code == -ECONNREFUSED ? -ESRCH : code, "%s", text);
	else
		ctl_ok(op->conn);
	if (op->change)
		change_reply(op->change, op->conn);
	for (uint32_t i = 0; i < op->node_count; i++) {
		const struct op_node *node = &op->node[i];

		if (i)
			ctl_next_object(op->conn);
		ctl_put(op->conn, "node", "%u", node->nodeid);
		ctl_put(op->conn, "name", "%s", clu_node_name(h->clu, node->nodeid));
		ctl_put(op->conn, "result", "%d", node->code);
		ctl_put(op->conn, "text", "%s", node->text);
	}
	ctl_end(op->conn);
}

/* The oldest one for that LV is next. The time limits start again if the lock was granted. */
static void queue_advance(struct host *h, const struct op *ended)
{
	struct op *next = NULL;

	pool_for_each(struct op, op, &h->ops) {
		if (op->state != OP_QUEUED || strcmp(op->top, ended->top))
			continue;
		if (ended->state > OP_LOCK)
			op_stage(h, op, OP_QUEUED, HOST_LOCK_TIMEOUT_S);
		if (!next || op->serial < next->serial)
			next = op;
	}
	if (next)
		op_lock(h, next);
}

static void op_finish(struct host *h, struct op *op, int code, const char *text)
{
	bool had_lock = op->state >= OP_LOCK;
	char name[HOST_LOCK_BYTES];
	struct op ended = *op;

	if (code && !op->is_quiet)
		lg_warn("%s %s/%s: %s", cvw_verb_name(op->verb), op->vg, op->lv, text);
	reply(h, op, code, text);
	op->state = OP_FREE;
	if (had_lock) {
		lock_name(HOST_LOCK_OP, ended.top, name);
		lock_drop(h, name);
	}
	if (ended.ended)
		ended.ended(h, &ended, code, text);
	change_free(&ended);	/* @text may be in it */
	if (had_lock)
		queue_advance(h, &ended);
}
