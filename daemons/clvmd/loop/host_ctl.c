/* SPDX-License-Identifier: GPL-2.0-only */
/* host_ctl.c - the verbs of the control socket. */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "daemons/clvmd/common/lv_device.h"
#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/temporary.h"

#define ANNOUNCE_MS 5000u	/* after its HELLO, a node lists the mirrors that it runs */

static int name_get(const struct ctl_req *req, const char *key, const char **value,
		    struct cm_errmsg *err)
{
	*value = ctl_req_get(req, key);
	if (!*value || !**value || strlen(*value) >= CVW_NAME_BYTES || strchr(*value, '/') ||
	    strchr(*value, ' ') || strchr(*value, '=')) {
		cm_err_set(err, "%s= is missing or not a valid name", key);
		return -EINVAL;
	}
	return 0;
}

/* scope=all|local; all when not given. */
static int scope_get(const struct ctl_req *req, uint8_t *flags, struct cm_errmsg *err)
{
	const char *scope = ctl_req_get(req, "scope");

	if (!scope || !strcmp(scope, "all")) {
		*flags |= CVW_F_ALL;
	} else if (strcmp(scope, "local")) {
		cm_err_set(err, "scope=%s: all or local", scope);
		return -EINVAL;
	}
	return 0;
}

static int mode_get(const struct ctl_req *req, uint8_t *verb, struct cm_errmsg *err)
{
	const char *mode = ctl_req_get(req, "mode");

	if (!mode || !strcmp(mode, "shared"))
		return 0;
	if (strcmp(mode, "exclusive")) {
		cm_err_set(err, "mode=%s: shared or exclusive", mode);
		return -EINVAL;
	}
	/* Exclusive activation is stock lvm's; our part is to be out of its way, on all nodes. */
	*verb = CVW_DEACTIVATE;
	return 0;
}

/* *@access outlives the request. */
static int access_get(const struct ctl_req *req, const char **access, struct cm_errmsg *err)
{
	const char *given = ctl_req_get(req, "access");

	if (!given)
		return 0;
	if (strcmp(given, "rw") && strcmp(given, "ro")) {
		cm_err_set(err, "access=%s: rw or ro", given);
		return -EINVAL;
	}
	*access = strcmp(given, "ro") ? "rw" : "ro";
	return 0;
}

static int own_get(const struct ctl_req *req, struct op_ask *ask, struct cm_errmsg *err)
{
	static const struct {
		const char *word;
		uint8_t verb, scope;
	} known[] = {
		{ "exclusive", CVW_ACTIVATE, 0 }, { "take-over", CVW_ACTIVATE, 0 },
		{ "keep", CVW_DEACTIVATE, CVW_F_ALL }, { "hand-over", CVW_DEACTIVATE, 0 },
		{ TEMPORARY_OWN, CVW_ACTIVATE, 0 }, { TEMPORARY_OWN, CVW_DEACTIVATE, 0 },
		{ TEMPORARY_OWN_COMMAND, CVW_ACTIVATE, 0 },
		{ TEMPORARY_OWN_COMMAND_EXCLUSIVE, CVW_ACTIVATE, 0 },
	};
	const char *given = ctl_req_get(req, "own");

	ask->own = given ? NULL : "default";
	for (size_t i = 0; given && i < CM_ARRAY_COUNT(known); i++)
		if (!strcmp(given, known[i].word) && ask->verb == known[i].verb &&
		    (ask->flags & CVW_F_ALL) == known[i].scope)
			ask->own = known[i].word;
	if (ask->own)
		return 0;
	cm_err_set(err, "own=%s does not fit this request and scope", given);
	return -EINVAL;
}

static int degraded_get(const struct ctl_req *req, struct op_ask *ask, struct cm_errmsg *err)
{
	const char *mode = ctl_req_get(req, "activation_mode");

	if (mode && strcmp(mode, "degraded") && strcmp(mode, "complete")) {
		cm_err_set(err, "activation_mode=%s: degraded or complete", mode);
		return -EINVAL;
	}
	if (mode)
		ask->flags |= strcmp(mode, "complete") ? CVW_F_DEGRADED : CVW_F_COMPLETE;
	ask->force = ctl_req_get(req, "force");
	if (!ask->force ||
	    (*ask->force && strlen(ask->force) < HOST_PV_BYTES && !(ask->flags & CVW_F_ALL)))
		return 0;
	cm_err_set(err, "force= needs the path or UUID of a PV, and scope=local");
	return -EINVAL;
}

/* Optional: it saves reading the metadata to look up the name. */
static int dm_uuid_get(const struct ctl_req *req, const char **dm_uuid, struct cm_errmsg *err)
{
	*dm_uuid = ctl_req_get(req, "dm_uuid");
	if (!*dm_uuid || cvw_dm_uuid_is_valid(*dm_uuid))
		return 0;
	cm_err_set(err, "dm_uuid= is not the device-mapper UUID of an LV");
	return -EINVAL;
}

static int ask_fill(const struct ctl_req *req, struct op_ask *ask, struct cm_errmsg *err)
{
	uint64_t timeout_s = 0, sync = 0, is_auto = 0, is_empty = 0;
	int r = name_get(req, "vg", &ask->vg, err);

	if (!r)
		r = name_get(req, "lv", &ask->lv, err);
	if (!r && ask->verb != CVW_INITLOG)
		r = scope_get(req, &ask->flags, err);
	if (!r && ask->verb == CVW_ACTIVATE)
		r = mode_get(req, &ask->verb, err);
	if (!r)
		r = own_get(req, ask, err);
	if (!r && ask->verb == CVW_ACTIVATE)
		r = access_get(req, &ask->access, err);
	if (!r && ask->verb == CVW_ACTIVATE)
		r = degraded_get(req, ask, err);
	if (!r && (ask->verb == CVW_ACTIVATE || ask->verb == CVW_INITLOG))
		r = dm_uuid_get(req, &ask->dm_uuid, err);
	if (!r && ask->verb == CVW_ACTIVATE && ctl_req_get(req, "auto")) {
		r = ctl_req_get_u64(req, "auto", 1, &is_auto, err);
		ask->flags |= is_auto ? CVW_F_AUTO : 0;
	}
	if (!r && (ask->verb == CVW_INITLOG ||
		   (ask->verb == CVW_ACTIVATE && ctl_req_get(req, "sync")))) {
		r = ctl_req_get_u64(req, "sync", 1, &sync, err);
		ask->flags |= sync ? CVW_F_SYNC : 0;
	}
	if (!r && ask->verb == CVW_INITLOG && ctl_req_get(req, "empty")) {
		r = ctl_req_get_u64(req, "empty", 1, &is_empty, err);
		ask->flags |= is_empty ? CVW_F_EMPTY : 0;
	}
	if (!r && ctl_req_get(req, "timeout_s"))
		r = ctl_req_get_u64(req, "timeout_s", 3600, &timeout_s, err);
	ask->timeout_s = (uint32_t)timeout_s;
	return r;
}

static int text_get(const struct ctl_req *req, const char *key, char *out, size_t size,
		    struct cm_errmsg *err)
{
	const char *value = ctl_req_get(req, key);

	if ((size_t)snprintf(out, size, "%s", value ? value : "") < size)
		return 0;
	cm_err_set(err, "%s= is too long", key);
	return -E2BIG;
}

static bool is_set(const struct ctl_req *req, const char *key)
{
	const char *value = ctl_req_get(req, key);

	return value && !strcmp(value, "1");
}

static bool consists_of(const char *text, int (*is_allowed)(int))
{
	while (is_allowed((unsigned char)*text))
		text++;
	return !*text;
}

static int kind_get(const struct ctl_req *req, struct change *c, struct cm_errmsg *err)
{
	int r = text_get(req, "kind", c->kind, sizeof(c->kind), err);

	if (!r)
		r = text_get(req, "action", c->action, sizeof(c->action), err);
	if (r || (!*c->kind && !*c->action))
		return r;
	if (!*c->kind || !consists_of(c->kind, isalpha) || !consists_of(c->action, isprint)) {
		cm_err_set(err, "kind= must be a word, and action= printable text");
		return -EINVAL;
	}
	return 0;
}

/* What the request says of a change; NULL with @err. */
static struct change *change_read(const struct ctl_req *req, struct cm_errmsg *err)
{
	struct change *change = calloc(1, sizeof(*change));
	struct lv_change asked;
	int r = -ENOMEM;

	cm_err_set(err, "no memory");
	if (change)
		r = lv_change_decode(req, &asked, err);
	if (!r)
		r = kind_get(req, change, err);
	if (!r)
		r = change_set(change, &asked, err);
	if (r) {
		free(change);
		return NULL;
	}
	return change;
}

static int cluster_check(struct host *h, uint8_t verb, uint8_t flags, struct cm_errmsg *err)
{
	if (!h->has_view) {
		cm_err_set(err, "clvmd is still joining the cluster: try again");
		return -EAGAIN;
	}
	/* Locks are not granted now: lvm and lvmlockd would wait for as long. */
	if (!host_is_quorate(h)) {
		cm_err_set(err, "%s: no quorum: start more nodes of the cluster%s",
			   clu_node_name(h->clu, clu_nodeid(h->clu)),
			   verb == CVW_DEACTIVATE ?
				   ", or deactivate on this node alone (lvchange -aln)" : "");
		return CM_E_CLU_NO_QUORUM;
	}
	/* Some node would not understand what it is asked; this one alone needs nobody. */
	if (*h->refused && flags & CVW_F_ALL) {
		cm_err_set(err, "%s", h->refused);
		return CM_E_CLU_VERSION;
	}
	return 0;
}

static struct change *member_read(const char *text, struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX];
	struct ctl_req req;
	const char *name;

	(void)snprintf(request, sizeof(request), "%s", text);
	if (ctl_req_parse(request, &req, err) || name_get(&req, "vg", &name, err) ||
	    name_get(&req, "lv", &name, err) || name_get(&req, "set", &name, err))
		return NULL;
	return change_read(&req, err);
}

static void on_change_set(struct host *h, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct change *changes[LV_SET_MAX];
	struct cm_errmsg err;
	uint32_t count = 0;
	char key[16] = "0";
	int r = cluster_check(h, CVW_CHANGE, CVW_F_ALL, &err);

	while (!r && ctl_req_get(req, key)) {
		struct change *c = NULL;

		cm_err_set(&err, "a set has at most %u LVs", LV_SET_MAX);
		if (count < LV_SET_MAX)
			c = member_read(ctl_req_get(req, key), &err);
		if (c)
			changes[count++] = c;
		else
			r = -EINVAL;
		(void)snprintf(key, sizeof(key), "%u", count);
	}
	while (r && count)
		free(changes[--count]);
	if (!r)
		r = set_start(h, conn, changes, count, &err);
	if (r)
		ctl_reply(conn, r, err.text);
}

static void on_op(struct host *h, struct ctl_conn *conn, const struct ctl_req *req, uint8_t verb)
{
	struct op_ask ask = { .verb = verb, .conn = conn };
	const struct mirror *m;
	struct cm_errmsg err;
	int r = ask_fill(req, &ask, &err);

	ask.is_quiet = ask.is_sole = is_set(req, "sole");
	ask.is_autostart = is_set(req, "autostart");
	if (!r && verb == CVW_CHANGE) {
		ask.flags = CVW_F_ALL;
		ask.change = change_read(req, &err);
		r = ask.change ? 0 : -EINVAL;
		if (!r && ask.change->asked.is_unasked) {
			ask.flags |= CVW_F_AUTO;
			ask.is_quiet = true;	/* who asks says it, once */
		}
	}
	if (!r && !ctl_req_get(req, "own") && alone_is_for(h, &ask)) {
		r = alone_start(h, &ask, &err);
		goto out;
	}
	if (!r)
		r = cluster_check(h, verb, ask.flags, &err);
	/* What is active needs no metadata to be taken down, nor a volume group that can still be
	 * read. */
	m = !r && ask.verb != CVW_ACTIVATE ? host_mirror_by_name(h, ask.vg, ask.lv) : NULL;
	/* If plain LVM has removed it, the name may be that of a new LV. */
	if (m && !(verb == CVW_CHANGE && m->is_running && !*m->origin &&
		   lv_device_is_gone(m->dm_uuid)))
		ask.dm_uuid = m->dm_uuid;
	if (!r)
		r = op_start(h, &ask, &err);
out:
	if (r) {
		free(ask.change);
		ctl_reply(conn, r, err.text);
	}
}

static void put_mirror(struct host *h, struct ctl_conn *conn, const struct mirror *m)
{
	char nodes[HOST_NODES_MAX * 12 + 16] = "";
	struct cm_errmsg stuck;
	size_t len = 0;

	ctl_next_object(conn);
	ctl_put(conn, "mirror", "%s", m->dm_uuid);
	ctl_put(conn, "vg", "%s", m->vg);
	ctl_put(conn, "lv", "%s", m->lv);
	ctl_put(conn, "active", "%d", m->is_mine);
	ctl_put(conn, "scope", "%s",
		m->is_mine_all || (m->node_count && m->node[0].is_all) ? "all" : "local");
	if (m->is_mine)
		len = (size_t)snprintf(nodes, sizeof(nodes), "%u", clu_nodeid(h->clu));
	for (uint32_t i = 0; i < m->node_count; i++)
		len += (size_t)snprintf(nodes + len, sizeof(nodes) - len, "%s%u", len ? "," : "",
					m->node[i].nodeid);
	ctl_put(conn, "nodes", "%s", nodes);
	ctl_put(conn, "waiting", "%d", m->retry_at_ms != 0);
	ctl_put(conn, "log", "%s", m->log_uuid);
	ctl_put(conn, "since", "%lld", (long long)m->since_s);
	ctl_put(conn, "exclusive", "%d", m->is_exclusive);
	ctl_put(conn, "parked", "%d", m->is_parked);
	if (m->awaits_rollback)
		ctl_put(conn, "rollback", "1");
	if (m->is_mine && record_reload_is_due(m->dm_uuid, &stuck) && *stuck.text)
		ctl_put(conn, "note", "%lld %s", (long long)time(NULL), stuck.text);
	else if (*m->note)
		ctl_put(conn, "note", "%lld %s", (long long)m->note_s, m->note);
}

static void put_op(struct ctl_conn *conn, const struct op *op)
{
	static const char *const state[] = {
		"free", "resolve", "queued", "lock", "sent", "prepare", "go", "undo", "try",
		"commit", "resume", "freeze",
	};

	ctl_next_object(conn);
	ctl_put(conn, "op", "%016llx", (unsigned long long)op->id);
	ctl_put(conn, "verb", "%s", cvw_verb_name(op->verb));
	ctl_put(conn, "vg", "%s", op->vg);
	ctl_put(conn, "lv", "%s", op->lv);
	ctl_put(conn, "state", "%s", state[op->state]);
}

static void on_status(struct host *h, struct ctl_conn *conn)
{
	char members[CLU_NODES_MAX * 12] = "";
	size_t len = 0;

	for (uint32_t i = 0; i < h->view.member_count; i++)
		len += (size_t)snprintf(members + len, sizeof(members) - len, "%s%u", i ? "," : "",
					h->view.member[i]);
	ctl_ok(conn);
	ctl_put(conn, "clvmd", "1");
	ctl_put(conn, "version", "%s", CM_VERSION);
	ctl_put(conn, "provider", "%s", h->provider);
	ctl_put(conn, "nodeid", "%u", clu_nodeid(h->clu));
	ctl_put(conn, "node_name", "%s", clu_node_name(h->clu, clu_nodeid(h->clu)));
	ctl_put(conn, "quorate", "%d", host_is_quorate(h));
	ctl_put(conn, "view", "%llu", (unsigned long long)h->view.nr);
	ctl_put(conn, "members", "%s", members);
	ctl_put(conn, "settled", "%d", h->peer_count == h->view.member_count &&
		loop_now_ms(h->loop) > h->last_hello_ms + ANNOUNCE_MS);
	if (*h->refused)
		ctl_put(conn, "warning", "%s", h->refused);
	for (uint32_t i = 0; i < HOST_MIRRORS_MAX; i++)
		if (*h->mirror[i].dm_uuid)
			put_mirror(h, conn, &h->mirror[i]);
	pool_for_each(struct op, op, &h->ops)
		if (op->state != OP_FREE)
			put_op(conn, op);
	ctl_end(conn);
}

static void on_peers(struct host *h, struct ctl_conn *conn)
{
	ctl_ok(conn);
	for (const struct peer *peer = h->peer; peer < h->peer + h->peer_count; peer++) {
		if (peer > h->peer)
			ctl_next_object(conn);
		ctl_put(conn, "peer", "%u", peer->nodeid);
		ctl_put(conn, "name", "%s", clu_node_name(h->clu, peer->nodeid));
		ctl_put(conn, "protocol_min", "%u", peer->proto_min);
		ctl_put(conn, "protocol_max", "%u", peer->proto_max);
		ctl_put(conn, "about", "%s", peer->about);
	}
	ctl_end(conn);
}

static void on_monitor(struct host *h, struct ctl_conn *conn, const struct ctl_req *req)
{
	const char *vg = ctl_req_get(req, "vg"), *lv = ctl_req_get(req, "lv");
	const struct mirror *m = vg && lv ? host_mirror_by_name(h, vg, lv) : NULL;
	bool is_on = is_set(req, "on");

	if (!m || !m->is_mine)
		ctl_reply(conn, -ENODEV, "no such mirror is active on this node");
	else if (record_monitor(m->dm_uuid, is_on))
		ctl_reply(conn, -EIO, "cannot write to " RECORD_DIR);
	else
		ctl_reply(conn, 0, NULL);
}

void host_ctl(void *ctx, struct ctl_conn *conn, const struct ctl_req *req)
{
	static const struct {
		const char *verb;
		uint8_t op;
	} table[] = {
		{ "activate", CVW_ACTIVATE }, { "deactivate", CVW_DEACTIVATE },
		{ "refresh", CVW_REFRESH }, { "initlog", CVW_INITLOG },
		{ "change", CVW_CHANGE },
	};
	struct host *h = ctx;

	if (!strcmp(req->verb, "status")) {
		on_status(h, conn);
		return;
	}
	if (!strcmp(req->verb, "peers")) {
		on_peers(h, conn);
		return;
	}
	if (!strcmp(req->verb, "request")) {
		request_start(h, conn, ctl_req_get(req, "text"));
		return;
	}
	if (!strcmp(req->verb, "command")) {
		command_control(h, conn, req);
		return;
	}
	if (!strcmp(req->verb, "change-set")) {
		on_change_set(h, conn, req);
		return;
	}
	if (!strcmp(req->verb, "survey")) {
		survey_start(h, conn, req);
		return;
	}
	if (!strcmp(req->verb, "snapshot-mark")) {
		snapshot_mark_start(h, conn, req);
		return;
	}
	if (!strcmp(req->verb, "pool")) {
		pools_control(h, conn, req);
		return;
	}
	if (!strcmp(req->verb, "monitor")) {
		on_monitor(h, conn, req);
		return;
	}
	for (size_t i = 0; i < CM_ARRAY_COUNT(table); i++) {
		if (!strcmp(req->verb, table[i].verb)) {
			on_op(h, conn, req, table[i].op);
			return;
		}
	}
	ctl_reply(conn, -EOPNOTSUPP, "unknown request: activate, deactivate, refresh, initlog, "
		  "change, change-set, monitor, peers, pool, request, snapshot-mark, status, "
		  "survey");
}
