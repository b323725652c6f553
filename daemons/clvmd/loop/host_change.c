/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_change.c - what the leader of a change does besides: a worker with the VG's lock in its
 * hands tries the stock command, and runs it while every node has suspended the mirror
 * (work_commit.c).
 *
 *	all READY	-> try		-> FREEZE, if the worker asks for it, and GO
 *	all suspended	-> commit	-> RESUME, or UNDO: then the metadata are as they were
 *
 * From the commit on no node's failure matters: the metadata decide, for the dead and the late,
 * too.
 *
 * The changes of a set (host_set.c) share that worker, and wait for each other after every stage.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "daemons/clvmd/loop/older_format.h"
#include "lib/daemon/lg.h"

#define SUSPEND_S 30u	/* the others wait for the slowest */

#define for_each_member(m, c) for (struct change *(m) = (c)->first; (m); (m) = (m)->next)

/* The arguments of the commit worker for one change. */
struct commit_args {
	char vg[CVW_NAME_BYTES + 8], lv[CVW_NAME_BYTES + 8], uuid[CVW_DM_UUID_BYTES + 16];
	char provider[64], view[HOST_NODES_MAX * 12 + 8];
	char missing[sizeof(((struct change *)0)->missing) + 16], limits[DEVICE_LIMITS_BYTES + 8];
	char request[CTL_REQ_MAX + 8], older[CVW_TEXT_BYTES];
};

static void on_line(void *ctx, char *line);
static void on_end(void *ctx);

static void failed(struct change *c, int code, const char *text)
{
	if (c->code)
		return;
	c->code = code;
	(void)snprintf(c->text, sizeof(c->text), "%.479s", text);
}

/* Who takes part. */
static const char *view_build(char *arg, size_t size, const struct op *op)
{
	(void)snprintf(arg, size, "view=");
	for (uint32_t i = 0; i < op->node_count; i++)
		host_view_arg_add(arg, size, op->node[i].nodeid);
	return arg;
}

int change_set(struct change *c, const struct lv_change *asked, struct cm_errmsg *err)
{
	int r = lv_change_encode(asked, c->parsed);
	struct ctl_req req;

	c->first = c;
	cm_err_set(err, "the request is too long");
	if (!r)
		r = ctl_req_parse(c->parsed, &req, err);
	return r ? r : lv_change_decode(&req, &c->asked, err);
}

/* Appends them at *@end. */
static int args_build(const struct change *c, struct commit_args *a, const char ***end)
{
	const struct op *op = c->op;
	const char *const args[] = {
		c == c->first ? "commit" : WORK_ARG_NEXT,
		child_arg(a->vg, sizeof(a->vg), "vg", op->vg),
		child_arg(a->lv, sizeof(a->lv), "lv", op->lv),
		child_arg(a->uuid, sizeof(a->uuid), "dm_uuid", op->dm_uuid),
		child_arg(a->provider, sizeof(a->provider), "provider", c->host->provider),
		child_arg(a->missing, sizeof(a->missing), "missing", c->missing),
		child_arg(a->limits, sizeof(a->limits), "limits", c->limits),
		view_build(a->view, sizeof(a->view), op),
		child_arg(a->request, sizeof(a->request), "change", ""),
		child_arg(a->older, sizeof(a->older), "older", older_node_name(c->host) ?: ""),
	};

	_Static_assert(LV_SET_MAX * (sizeof(args) / sizeof(*args)) < CHILD_ARGS_MAX, "no room");
	for (size_t i = 0; i < CM_ARRAY_COUNT(args); i++)
		*(*end)++ = args[i];
	return lv_change_encode(&c->asked, a->request + strlen(a->request));
}

static int worker_start(struct change *first)
{
	struct commit_args *texts = calloc(first->set ? LV_SET_MAX : 1, sizeof(*texts));
	const char *args[CHILD_ARGS_MAX] = { NULL }, **end = args;
	struct commit_args *text = texts;
	int r = texts ? 0 : -ENOMEM;

	for_each_member(m, first) {
		m->has_made = *m->asked.make;
		r = r ?: args_build(m, text++, &end);
	}
	if (!r)
		r = child_start(&first->commit, first->host->loop, args, on_line, on_end, first);
	free(texts);
	return r;
}

void change_abort(struct change *c)
{
	if (c->first->is_aborted)
		return;
	c->first->is_aborted = true;
	child_order(&c->first->commit, "undo");
	for_each_member(m, c)
		if (m->op && (m->op->state == OP_TRY || m->op->state == OP_COMMIT))
			op_undo(m->host, m->op);
}

/* Ends a stage. Returns whether all changes of the set have now reached @state. */
static bool arrive(struct host *h, struct op *op, enum op_state state)
{
	if (op->change->first->is_aborted) {
		op_undo(h, op);
		return false;
	}
	op_stage(h, op, state, 0);
	op->deadline_ms = LOOP_NEVER;	/* the others, and the worker, have their own */
	for_each_member(m, op->change)
		if (!m->op || m->op->state != state)
			return false;
	return true;
}

/* For a repair also the nodes that miss none. */
static void missing_collect(struct host *h, struct op *op)
{
	struct change *c = op->change;
	size_t len = 0;

	for (uint32_t i = 0; i < op->node_count; i++) {
		const struct op_node *node = &op->node[i];

		if ((!*node->text && !c->asked.is_repair) ||
		    !strcmp(node->text, WORK_NOTE_ABSENT) ||
		    len + CVW_TEXT_BYTES + 128 > sizeof(c->missing))
			continue;
		len += (size_t)snprintf(c->missing + len, sizeof(c->missing) - len, "%.99s %s;",
					clu_node_name(h->clu, node->nodeid), node->text);
	}
}

void change_try(struct host *h, struct op *op)
{
	struct change *c = op->change;

	c->op = op;
	c->host = h;
	if (!arrive(h, op, OP_TRY) && c->first->is_aborted)
		return;
	missing_collect(h, op);
	if (!c->code && c->next) {
		set_continue(c->next);
	} else if (c->code || worker_start(c->first)) {
		failed(c, -EAGAIN, "cannot start a process to change the metadata");
		op_undo(h, op);
	}
}

static void suspend_all(const struct change *c)
{
	for_each_member(m, c) {
		op_go(m->host, m->op);
		op_stage(m->host, m->op, OP_GO, SUSPEND_S);
	}
}

/* In turn, because a second freeze of GFS2 would wait for the end of the first. */
void change_freeze(struct host *h, struct op *op)
{
	struct change *c = op->change;
	struct op_node *next = &op->node[c->freeze_count];
	const char *note = c->freeze_count ? next[-1].text : "";
	bool is_frozen = !strcmp(note, WORK_NOTE_FROZEN);

	if (is_frozen || !strcmp(note, WORK_NOTE_FROZEN_PART))
		c->freezer[c->freeze_count - 1] = next[-1].nodeid;
	if (is_frozen || c->freeze_count == op->node_count || c->first->is_aborted) {
		if (arrive(h, op, OP_TRY))
			suspend_all(c);
		return;
	}
	c->freeze_count++;
	next->state = NODE_PREPARING;
	host_send(h, &(struct cvw_msg){ .type = CVW_FREEZE, .op = op->id, .target = next->nodeid });
	op_stage(h, op, OP_FREEZE, op->timeout_s);
}

/*
 * A write that hangs may land on the old log's extents later (work_change.c): they must not become
 * somebody else's. On a disk that is lost nobody gets any: of a repair, commit_go() decides.
 */
static bool is_safe_to_commit(const struct host *h, struct op *op)
{
	char text[CVW_TEXT_BYTES];

	for (uint32_t i = 0; i < op->change->freeze_count; i++) {
		if (!op->change->freezer[i] || clu_view_has(&h->view, op->change->freezer[i]))
			continue;
		failed(op->change, -EAGAIN, "the node that froze the file system has left");
		return false;
	}
	if (op->change->asked.is_repair)
		return true;
	for (uint32_t i = 0; i < op->node_count; i++) {
		if (strcmp(op->node[i].text, WORK_NOTE_HANGING) != 0)
			continue;
		(void)snprintf(text, sizeof(text),
			       "%.99s: the disk with the log of %.127s/%.127s does not answer",
			       clu_node_name(h->clu, op->node[i].nodeid), op->vg, op->lv);
		failed(op->change, -EAGAIN, text);
		return false;
	}
	return true;
}

void change_commit(struct host *h, struct op *op)
{
	struct change *first = op->change->first;
	bool has_doubt = false;

	if (!arrive(h, op, OP_COMMIT))
		return;
	if (!child_is_running(&first->commit)) {	/* on_end() has left it to us */
		failed(op->change, -EIO, "the worker died before it changed anything");
		op_undo(h, op);
		return;
	}
	for_each_member(m, first) {
		if (!is_safe_to_commit(h, m->op)) {
			op_undo(h, m->op);
			return;
		}
		for (uint32_t i = 0; i < m->op->node_count; i++)
			has_doubt |= !strcmp(m->op->node[i].text, WORK_NOTE_DOUBT) ||
				     !strcmp(m->op->node[i].text, WORK_NOTE_HANGING);
	}
	first->is_committing = true;
	child_order(&first->commit, has_doubt ? "go 1" : "go");
}

/* ---- what the worker says ---- */

/* @synced: a bit for each change of the set. */
static void resume_all(const struct change *c, unsigned int synced, uint64_t seqno)
{
	for_each_member(m, c) {
		struct cvw_msg msg = { .type = CVW_RESUME, .op = m->op->id, .seqno = seqno,
				       .flags = synced & 1 ? CVW_F_SYNC : 0 };

		synced >>= 1;
		op_move_all(m->op, NODE_DONE, NODE_GOING);
		host_send(m->host, &msg);
		op_stage(m->host, m->op, OP_RESUME, m->op->timeout_s);
	}
}

static void sweep_all(const struct change *c)
{
	for_each_member(m, c)
		if (m->op)
			sweep_want(m->host, m->op->vg, m->op->lv, m->op->dm_uuid);
}

static void on_ready(struct change *c, int code, const char *text)
{
	struct op *op = c->op;

	if (op->state != OP_TRY)
		return;
	if (code)
		failed(c, code, text);
	if (code == WORK_E_ABSENT)
		host_absent_explain(c->host, c->text);
	if (code == WORK_E_FOREIGN && !c->set)
		host_mirror_note(c->host, op->dm_uuid, "not changed: %s", text);
	for_each_member(m, c)
		m->has_made &= !code;	/* then it has removed them, or said so */
	if (code || c->asked.is_test)
		op_undo(c->host, op);
	else if (strcmp(text, WORK_NOTE_FREEZE) != 0)
		suspend_all(c);
	else
		for_each_member(m, c)
			change_freeze(m->host, m->op);
}

static void on_done(struct change *c, int code, const char *text)
{
	unsigned long long seqno = 0;
	struct op *op = c->op;
	unsigned int synced = 0;

	if (op->state != OP_COMMIT)
		return;
	if (!code) {
		(void)sscanf(text, "%u %llu", &synced, &seqno);
		resume_all(c, synced, seqno);
		return;
	}
	if (code != -ECANCELED)		/* else the command found nothing to do */
		failed(c, code, text);
	op_undo(c->host, op);
}

static void line_keep(struct change *c, const char *text)
{
	size_t len = strlen(text) + 1;

	if (len > sizeof(c->lines) - c->lines_bytes)
		return;
	memcpy(c->lines + c->lines_bytes, text, len);
	c->lines_bytes += len;
}

static void on_line(void *ctx, char *line)
{
	struct change *c = ctx;
	char stage[16];
	int code, at = 0;

	if (!strncmp(line, "log ", 4)) {
		lg_info("%s", line + 4);
	} else if (!strncmp(line, "line ", 5)) {
		line_keep(c, line + 5);
	} else if (!strcmp(line, WORK_LINE_STRAYS)) {
		sweep_all(c);
	} else if (sscanf(line, "room %" SCNu64 " %" SCNu32, &c->room_sect,
			  &c->room_region_sect) == 2) {
		return;
	} else if (sscanf(line, "%15s %d%n", stage, &code, &at) == 2) {
		const char *text = line + at + (line[at] == ' ');

		if (!strcmp(stage, "ready"))
			on_ready(c, code, text);
		else if (!strcmp(stage, "done"))
			on_done(c, code, text);
	}
}

/*
 * Killed in the middle of it: the command went with it, and whether it had done its work is for the
 * metadata to say, which RESUME has everybody read.
 */
static void on_end(void *ctx)
{
	struct change *c = ctx;

	if (c->op->state != OP_UNDO && c->op->state != OP_RESUME)
		sweep_all(c);
	if (c->op->state == OP_TRY) {
		failed(c, -EIO, "the worker died");
		op_undo(c->host, c->op);
	} else if (c->op->state == OP_COMMIT && c->is_committing) {
		failed(c, -EIO, "the worker died while it changed the metadata: check the result "
		       "with lvs -a");
		resume_all(c, 0, 0);
	}
}

/* ---- the end ---- */

void change_reply(const struct change *c, struct ctl_conn *conn)
{
	for (size_t at = 0; at < c->lines_bytes; at += strlen(c->lines + at) + 1)
		ctl_put(conn, "line", "%s", c->lines + at);
	if (c->room_region_sect)
		ctl_put(conn, "room", "%" PRIu64 " %" PRIu32, c->room_sect, c->room_region_sect);
	if (c->lines_bytes || c->room_region_sect)
		ctl_next_object(conn);
}

void change_free(struct op *op)
{
	struct change *c = op->change;

	if (!c)
		return;
	child_forget(&c->commit);
	op->change = NULL;
	if (c->set)
		set_release(c->set);
	else
		free(c);
}
