/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_set.c - changes of several LVs of a VG with one commit (doc/internals/changing.md).
 *
 * Each LV has an ordinary operation, and only the leader knows that they belong together. They are
 * prepared one after another in the order of their names, so two sets cannot wait for each other's
 * locks. From then on, host_change.c moves them in step.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"

#define WORKER_BYTES (20U << 20)	/* that each worker locks, apart from shared pages */

struct lv_set {
	struct host *host;
	struct ctl_conn *conn;
	struct change *first;
	uint32_t running_count;
	int code;		/* the first failure */
	struct cm_errmsg err;
};

static void fail(struct change *c, int code, const char *text)
{
	if (!c->set->code) {
		c->set->code = code;
		if (strstr(text, c->asked.vg) || c == c->first)	/* or about the shared commit */
			cm_err_set(&c->set->err, "%s", text);
		else
			cm_err_set(&c->set->err, "%s/%s: %s", c->asked.vg, c->asked.lv, text);
	}
	change_abort(c);
}

static void on_ended(struct host *h, const struct op *op, int code, const char *text)
{
	(void)h;
	op->change->op = NULL;
	if (code)
		fail(op->change, code, text);
}

/* The set may have ended when this returns 0. */
static int member_start(struct change *c, struct cm_errmsg *err)
{
	struct lv_set *set = c->set;
	const struct mirror *m = host_mirror_by_name(set->host, c->asked.vg, c->asked.lv);
	const struct op_ask ask = {
		.verb = CVW_CHANGE, .flags = CVW_F_ALL, .vg = c->asked.vg, .lv = c->asked.lv,
		.dm_uuid = m ? m->dm_uuid : NULL, .change = c, .ended = on_ended,
	};
	int r;

	set->running_count++;
	r = op_start(set->host, &ask, err);
	if (r)
		set->running_count--;
	return r;
}

/* By what the nodes have reported for the change before @c. The commit worker counts too. */
static int memory_check(const struct change *c, struct cm_errmsg *err)
{
	const struct change *before = c->first;
	uint64_t bytes = WORKER_BYTES;
	int r;

	while (before->next != c)
		before = before->next;
	for (; c; c = c->next)
		bytes += WORKER_BYTES;
	r = device_limits_check_memory(before->limits, bytes, err);
	if (r)
		cm_err_wrap(err, "the set has too many LVs of %s", before->asked.vg);
	return r;
}

void set_continue(struct change *c)
{
	struct cm_errmsg err;
	int r = memory_check(c, &err) ?: member_start(c, &err);

	if (r)
		fail(c, r, err.text);
}

void set_release(struct lv_set *set)
{
	if (--set->running_count)
		return;
	if (set->code)	/* to the client, that one says that clvmd itself is not there */
		ctl_error(set->conn, set->code == -ECONNREFUSED ? -ESRCH : set->code, "%s",
			  set->err.text);
	else
		ctl_ok(set->conn);
	change_reply(set->first, set->conn);
	ctl_end(set->conn);
	for (struct change *c = set->first, *next; c; c = next) {
		next = c->next;
		free(c);
	}
	free(set);
}

static int by_name(const void *a, const void *b)
{
	return strcmp((*(struct change *const *)a)->asked.lv,
		      (*(struct change *const *)b)->asked.lv);
}

static bool is_set(struct change *const *sorted, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (!*sorted[i]->asked.set ||
		    strcmp(sorted[i]->asked.set, sorted[0]->asked.set) != 0 ||
		    strcmp(sorted[i]->asked.vg, sorted[0]->asked.vg) != 0 ||
		    (i && !by_name(&sorted[i - 1], &sorted[i])))
			return false;
	return count > 1;
}

int set_start(struct host *h, struct ctl_conn *conn, struct change **changes, uint32_t count,
	      struct cm_errmsg *err)
{
	struct lv_set *set = calloc(1, sizeof(*set));
	int r = set ? -EINVAL : -ENOMEM;

	qsort((void *)changes, count, sizeof(struct change *), by_name);
	cm_err_set(err, "%s", set ? "a set needs different LVs of one VG, with the same set=" :
		   "no memory");
	if (set && is_set(changes, count)) {
		*set = (struct lv_set){ .host = h, .conn = conn, .first = changes[0] };
		changes[0]->set = set;
		for (uint32_t i = 1; i < count; i++) {
			changes[i]->set = set;
			changes[i]->first = changes[0];
			changes[i - 1]->next = changes[i];
		}
		r = member_start(changes[0], err);
	}
	if (!r)
		return 0;
	for (uint32_t i = 0; i < count; i++)
		free(changes[i]);
	free(set);
	return r;
}
