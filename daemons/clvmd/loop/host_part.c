/* SPDX-License-Identifier: GPL-2.0-only */
/* host_part.c - this node's part in operations: one worker each. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "daemons/clvmd/loop/host_notice.h"
#include "daemons/clvmd/loop/older_format.h"
#include "lib/daemon/autostart.h"
#include "lib/daemon/lg.h"

static void on_line(void *ctx, char *line);
static void on_end(void *ctx);

static struct part *part_find(struct host *h, uint64_t op)
{
	pool_for_each(struct part, part, &h->parts)
		if (part->state != PART_FREE && part->op == op)
			return part;
	return NULL;
}

static void answer(struct host *h, uint64_t op, uint8_t type, int code, const char *text)
{
	struct cvw_msg msg = { .type = type, .op = op };

	host_text_set(&msg, code > 0 ? -EIO : code, text);
	host_send(h, &msg);
}

/* What only the daemon knows; the worker asks the rest. Returns 0 or the code of the refusal. */
static int check_node(struct host *h, const struct cvw_msg *msg, struct cm_errmsg *err)
{
	const struct mirror *m = host_mirror_find(h, msg->dm_uuid);
	const struct op *own = op_find(h, msg->op);

	if (*h->refused && !msg->target) {
		cm_err_set(err, "%s", h->refused);
		return CM_E_CLU_VERSION;
	}
	/* Only this node can repair an exclusive mirror, and its automatic repair has looked. */
	if (msg->verb == CVW_CHANGE && msg->flags & CVW_F_AUTO && !(m && m->is_exclusive) &&
	    !record_is_monitored(msg->dm_uuid)) {
		cm_err_set(err, "%s/%s is not monitored: lvchange --monitor y there, or lvconvert "
			   "--repair without --use-policies", msg->vg, msg->lv);
		return -EPERM;
	}
	if (msg->verb != CVW_ACTIVATE)
		return 0;
	/* Under the operation's lock, so that only one of several nodes passes. */
	if (own && own->is_sole && m && m->node_count) {
		cm_err_set(err, "another node runs %s/%s", msg->vg, msg->lv);
		return -EALREADY;
	}
	/* Likewise: the script may have chosen it minutes ago. */
	if (own && own->is_autostart && !(m && m->is_mine) &&
	    autostart_excludes(msg->vg, msg->dm_uuid)) {
		cm_err_set(err, "%s/%s has been deactivated meanwhile, and stays inactive", msg->vg,
			   msg->lv);
		return -ECANCELED;
	}
	if (!host_is_quorate(h)) {
		cm_err_set(err, "no quorum: start more nodes of the cluster");
		return CM_E_CLU_NO_QUORUM;
	}
	if (!h->allow_no_fencing && !clu_fencing_on(h->clu)) {
		cm_err_set(err, "fencing is switched off: set enable_fencing=1 in dlm.conf "
			   "(or, at the risk of the data, allow_no_fencing = 1 in %s)",
			   CM_CONF_FILE);
		return CM_E_CLU_NO_FENCING;
	}
	return 0;
}

static const char *mode_arg(const struct cvw_msg *msg)
{
	if (msg->verb == CVW_CHANGE)
		return "mode=";
	if (msg->verb == CVW_INITLOG)
		return msg->flags & CVW_F_EMPTY ? "empty=1" : "empty=0";
	if (msg->flags & CVW_F_COMPLETE)
		return "mode=complete";
	return msg->flags & CVW_F_DEGRADED ? "mode=degraded" : "mode=";
}

/* Passing a mirror to or from plain LVM has its own workers. */
static const char *verb_arg(const struct cvw_msg *msg, const struct op *own)
{
	return own && own->own && strstr(own->own, "-over") ? own->own : cvw_verb_name(msg->verb);
}

static int worker_start(struct host *h, struct part *part, const struct cvw_msg *msg)
{
	char view[HOST_NODES_MAX * 12 + 8] = "view=", kind[CVW_KIND_BYTES + 8] = "kind=";
	const struct op *own = op_find(h, msg->op);
	char action[CVW_ACTION_BYTES + 8] = "action=";
	const char *args[CHILD_ARGS_MAX] = {
		verb_arg(msg, own), CHILD_ARG("vg", msg->vg), CHILD_ARG("lv", msg->lv),
		CHILD_ARG("dm_uuid", msg->dm_uuid), view, CHILD_ARG("provider", h->provider),
		CHILD_ARG("access", own && own->access ? own->access : ""),
		CHILD_ARG("own", own && own->own ? own->own : ""),
		CHILD_ARG("force", own ? own->force : ""), mode_arg(msg), kind, action,
		msg->flags & CVW_F_AUTO ? "auto=1" : "auto=0",
		msg->flags & CVW_F_ALL ? "all=1" : "all=0",
		msg->flags & CVW_F_SYNC ? "sync=1" : "sync=0", NULL,
	};

	(void)sscanf(msg->text, "%31s %447[^\n]", kind + strlen(kind), action + strlen(action));
	for (uint32_t i = 0; i < h->view.member_count && i < HOST_NODES_MAX; i++)
		host_view_arg_add(view, sizeof(view), h->view.member[i]);
	return child_start(&part->child, h->loop, args, on_line, on_end, part);
}

static bool part_is_free(const void *part)
{
	return ((const struct part *)part)->state == PART_FREE;
}

static void part_begin(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	struct cm_errmsg err;
	struct part *part;
	int r;

	if (msg->target && msg->target != clu_nodeid(h->clu))
		return;
	part = pool_take(&h->parts, sizeof(*part), part_is_free);
	if (!part) {
		answer(h, msg->op, CVW_READY, -ENOMEM, "no memory");
		return;
	}
	if (msg->flags & CVW_F_AUTO && auto_is_over(h, msg->op, msg->dm_uuid)) {
		answer(h, msg->op, CVW_READY, WORK_E_NOT_YET, "it was deactivated on all nodes");
		return;
	}
	r = check_node(h, msg, &err);
	if (r) {
		answer(h, msg->op, CVW_READY, r, err.text);
		return;
	}
	*part = (struct part){ .state = PART_PREPARING, .host = h, .op = msg->op, .leader = from,
			       .verb = msg->verb, .is_on_all_nodes = !msg->target,
			       .is_reformat = msg->flags & CVW_F_REFORMAT,
			       .is_move = !strncmp(msg->text, "move ", 5) };
	memcpy(part->dm_uuid, msg->dm_uuid, sizeof(part->dm_uuid));
	memcpy(part->vg, msg->vg, sizeof(part->vg));
	memcpy(part->lv, msg->lv, sizeof(part->lv));
	r = worker_start(h, part, msg);
	if (r) {
		part->state = PART_FREE;
		answer(h, msg->op, CVW_READY, r, "cannot start a worker process");
		return;
	}
}

static void part_undo(struct part *part)
{
	if (part->is_undo_asked || part->state == PART_ENDING)
		return;
	part->is_undo_asked = true;
	/* A worker that is still busy reads it when it gets there. */
	child_order(&part->child, "undo");
}

/* Its worker is dead, and has left the mirror suspended: a scan resumes it by the metadata. */
static bool is_orphan(const struct part *part)
{
	return part->state == PART_DONE && !child_is_running(&part->child);
}

static void orphan_message(struct host *h, struct part *part, uint8_t type)
{
	static const char text[] = "the worker died; clvmd resumes the mirror according to the "
				   "metadata";

	/* The leader's node takes part, too: its answers are no orders. */
	if (type != CVW_UNDO && type != CVW_RESUME && type != CVW_END)
		return;
	if (type == CVW_UNDO)
		answer(h, part->op, CVW_UNDONE, -EIO, text);
	else if (type == CVW_RESUME)	/* the change is made, and will be here, too */
		answer(h, part->op, CVW_DONE, -ETIMEDOUT, text);
	part->state = PART_FREE;
}

static void resume_order(struct part *part, const struct cvw_msg *msg)
{
	char order[48];

	(void)snprintf(order, sizeof(order), "resume %d %llu", (msg->flags & CVW_F_SYNC) != 0,
		       (unsigned long long)msg->seqno);
	child_order(&part->child, order);
}

void part_message(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	struct part *part;

	if (msg->type == CVW_OP) {
		part_begin(h, from, msg);
		return;
	}
	part = part_find(h, msg->op);
	if (!part || from != part->leader)
		return;
	if (is_orphan(part)) {
		orphan_message(h, part, msg->type);
	} else if (msg->type == CVW_FREEZE && part->state == PART_READY &&
		   msg->target == clu_nodeid(h->clu)) {
		child_order(&part->child, "freeze");
	} else if (msg->type == CVW_GO && part->state == PART_READY) {
		part->state = PART_GOING;
		child_order(&part->child,
			    older_format_allows(part, &part->refusal) ? "go" : "undo");
	} else if (msg->type == CVW_RESUME && part->state == PART_DONE) {
		part->state = PART_GOING;
		part->is_resuming = true;
		resume_order(part, msg);
	} else if (msg->type == CVW_UNDO) {
		part_undo(part);
	} else if (msg->type == CVW_END) {
		/* Only a finished one may take it as the end. One that is busy was asked to undo,
		 * or has taken too long for the leader. */
		if (part->state == PART_DONE)
			child_order(&part->child, "end");
		else
			part->is_left = true;
	}
}

/* It is done, and nobody is there to say so. A suspended mirror has to find out by itself. */
static void part_end(struct part *part)
{
	if (part->verb != CVW_CHANGE || part->is_resuming) {
		child_order(&part->child, "end");
		return;
	}
	part->state = PART_GOING;
	part->is_resuming = true;
	child_order(&part->child, "alone");
}

/*
 * The leader is gone: what waits for its GO is undone, what got GO stays. Its clvmd may be back
 * before our worker is done, and know nothing.
 */
void part_view(struct host *h)
{
	pool_for_each(struct part, part, &h->parts) {
		if (part->state == PART_FREE || clu_view_has(&h->view, part->leader))
			continue;
		part->is_left = true;
		if (part->verb == CVW_CHANGE)
			sweep_want(h, part->vg, part->lv, part->dm_uuid);
		if (is_orphan(part))
			part->state = PART_FREE;
		else if (part->state == PART_DONE)
			part_end(part);
		else if (part->state != PART_GOING)
			part_undo(part);
	}
}

static void on_result(struct part *part, const char *stage, int code, const char *text)
{
	struct host *h = part->host;

	/* A refusal is answered when the worker has released its lock and devices. */
	if (*part->refusal.text) {
		stage = part->state == PART_GOING ? "done" : "ready";
		code = WORK_E_FOREIGN;
		text = part->refusal.text;
	} else if (!code && part->verb == CVW_ACTIVATE && part->state == PART_PREPARING &&
		   !notice_allows_join(h, part->dm_uuid, &part->refusal)) {
		child_order(&part->child, "undo");
		return;
	}
	/* The name may belong to a new LV, and the record to one that plain LVM has removed. */
	h->is_rescan_due |= code == -ESTALE;
	if (code && !op_is_quiet(h, part->op))
		lg_warn("%s %s/%s: %s", cvw_verb_name(part->verb), part->vg, part->lv, text);
	else if (!code)
		lg_info("%s %s/%s: %s%s%s", cvw_verb_name(part->verb), part->vg, part->lv, stage,
			*text ? ", " : "", text);
	if (!strcmp(stage, "ready")) {
		part->was_skipped = !code && *text && part->verb == CVW_ACTIVATE;
		part->is_absent = !strcmp(text, WORK_NOTE_ABSENT);
		part->state = code ? PART_ENDING : PART_READY;
		answer(h, part->op, CVW_READY, code, text);
	} else if (!strcmp(stage, "done")) {
		part->state = code ? PART_ENDING : PART_DONE;
		host_mirror_update(h, part->dm_uuid);
		answer(h, part->op, CVW_DONE, code, text);
		if (!code && !part->is_undo_asked && part->is_left)
			part_end(part);
	} else {
		part->state = PART_ENDING;
		host_mirror_update(h, part->dm_uuid);
		answer(h, part->op, CVW_UNDONE, code, text);
	}
}

static void on_line(void *ctx, char *line)
{
	struct part *part = ctx;
	char stage[16];
	int code, at = 0;

	if (!strncmp(line, "log ", 4))
		lg_info("%s", line + 4);
	else if (!strncmp(line, "later ", 6) || !strncmp(line, "mirror ", 7))
		host_scan_line(part->host, line);
	else if (!strncmp(line, WORK_LINE_DEVICE, strlen(WORK_LINE_DEVICE)))
		notice_send_device(part->host, part->op, line + strlen(WORK_LINE_DEVICE));
	else if (!strcmp(line, WORK_LINE_STRAYS))
		sweep_want(part->host, part->vg, part->lv, part->dm_uuid);
	else if (sscanf(line, "%15s %d%n", stage, &code, &at) == 2)
		on_result(part, stage, code, line + at + (line[at] == ' '));
}

static void on_end(void *ctx)
{
	struct part *part = ctx;
	struct host *h = part->host;
	bool is_suspended = part->state == PART_DONE && part->verb == CVW_CHANGE &&
			    !part->is_resuming;
	struct mirror *m;

	/* Killed, or it crashed: say something in its place, so that nobody waits for a time-out,
	 * and take away what it had begun. */
	if (is_suspended || (part->state != PART_ENDING && part->state != PART_DONE))
		host_scan(h);
	if (is_suspended && !part->is_undo_asked && clu_view_has(&h->view, part->leader))
		return;		/* is_orphan(): the leader has a question yet */
	if (part->is_undo_asked && part->state != PART_ENDING)
		answer(h, part->op, CVW_UNDONE, -EIO, "the worker died");
	else if (part->state == PART_PREPARING || part->state == PART_READY)
		answer(h, part->op, CVW_READY, -EIO, "the worker died");
	else if (part->state == PART_GOING && part->is_resuming)
		orphan_message(h, part, CVW_RESUME);
	else if (part->state == PART_GOING)
		answer(h, part->op, CVW_DONE, -EIO, "the worker died");
	part->state = PART_FREE;
	host_mirror_update(h, part->dm_uuid);
	m = host_mirror_find(h, part->dm_uuid);
	if (m && !m->is_mine && (part->was_skipped || part->verb == CVW_DEACTIVATE))
		m->is_declined = true;
}
