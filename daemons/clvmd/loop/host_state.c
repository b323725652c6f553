/* SPDX-License-Identifier: GPL-2.0-only */
/* host_state.c - lookups in struct host, and sending. It calls no other part of the host. */
#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

void host_send(struct host *h, const struct cvw_msg *msg)
{
	uint8_t buf[CVW_MSG_MAX];
	size_t len = cvw_encode(msg, buf);
	int r = clu_send(h->clu, buf, len);

	if (r)
		lg_err("message %s not sent: %s", cvw_type_name(msg->type), cm_strerror(r));
}

void host_text_set(struct cvw_msg *msg, int code, const char *text)
{
	msg->code = code;
	(void)snprintf(msg->text, sizeof(msg->text), "%s", text);
	for (char *c = msg->text; *c; c++)
		if (iscntrl((unsigned char)*c))
			*c = ' ';
}

bool host_peer_is_refused(const struct host *h, uint32_t nodeid)
{
	for (uint32_t i = 0; i < h->peer_count; i++)
		if (h->peer[i].nodeid == nodeid)
			return h->peer[i].is_refused;
	return false;
}

void host_view_arg_add(char *arg, size_t size, uint32_t nodeid)
{
	size_t len = strlen(arg);

	(void)snprintf(arg + len, size - len, "%s%u", arg[len - 1] == '=' ? "" : ",", nodeid);
}

bool host_is_quorate(const struct host *h)
{
	return h->has_view && h->view.quorate;
}

struct mirror *host_mirror_find(struct host *h, const char *dm_uuid)
{
	for (uint32_t i = 0; i < HOST_MIRRORS_MAX; i++)
		if (*h->mirror[i].dm_uuid && !strcmp(h->mirror[i].dm_uuid, dm_uuid))
			return &h->mirror[i];
	return NULL;
}

/* Plain LVM removes an active LV without a word, so an older entry may have the same name. */
struct mirror *host_mirror_by_name(struct host *h, const char *vg, const char *lv)
{
	struct mirror *newest = NULL;

	for (struct mirror *m = h->mirror; m < h->mirror + HOST_MIRRORS_MAX; m++)
		if (*m->dm_uuid && !strcmp(m->vg, vg) && !strcmp(m->lv, lv) &&
		    (!newest || m->since_s > newest->since_s))
			newest = m;
	return newest;
}

struct mirror *host_mirror_get(struct host *h, const char *vg, const char *lv, const char *dm_uuid)
{
	struct mirror *m = host_mirror_find(h, dm_uuid);

	for (uint32_t i = 0; !m && i < HOST_MIRRORS_MAX; i++)
		if (!*h->mirror[i].dm_uuid)
			m = &h->mirror[i];
	if (!m) {
		lg_err("more than %u mirrors in the cluster: %s/%s is not tracked",
		       HOST_MIRRORS_MAX, vg, lv);
		return NULL;
	}
	if (!*m->dm_uuid)
		m->since_s = time(NULL);
	/* The names may have changed since: a renamed LV keeps its uuid. */
	(void)snprintf(m->vg, sizeof(m->vg), "%s", vg);
	(void)snprintf(m->lv, sizeof(m->lv), "%s", lv);
	(void)snprintf(m->dm_uuid, sizeof(m->dm_uuid), "%s", dm_uuid);
	return m;
}

void host_mirror_note(struct host *h, const char *dm_uuid, const char *fmt, ...)
{
	struct mirror *m = host_mirror_find(h, dm_uuid);
	va_list args;

	if (!m)
		return;
	va_start(args, fmt);
	(void)vsnprintf(m->note, sizeof(m->note), fmt, args);
	va_end(args);
	m->note_s = time(NULL);
}

uint32_t op_count_own(const struct host *h)
{
	uint32_t count = 0;

	pool_for_each(struct op, op, &h->ops)
		count += op->state != OP_FREE && !op->conn;
	return count;
}

bool op_is_on(const struct host *h, const char *dm_uuid)
{
	pool_for_each(struct op, op, &h->ops)
		if (op->state != OP_FREE && !strcmp(op->dm_uuid, dm_uuid))
			return true;
	return false;
}

bool op_is_quiet(const struct host *h, uint64_t id)
{
	const struct op *op = op_find(h, id);

	return op && op->is_quiet;
}

struct op *op_find(const struct host *h, uint64_t id)
{
	pool_for_each(struct op, op, &h->ops)
		if (op->state != OP_FREE && op->id == id)
			return op;
	return NULL;
}

bool part_is_on(const struct host *h, const char *dm_uuid)
{
	pool_for_each(struct part, part, &h->parts)
		if (part->state != PART_FREE && !strcmp(part->dm_uuid, dm_uuid))
			return true;
	return false;
}

void host_absent_explain(struct host *h, char text[CVW_TEXT_BYTES])
{
	unsigned int nodeid;

	if (sscanf(text, "node %u", &nodeid) == 1)
		(void)snprintf(text, CVW_TEXT_BYTES, "clvmd is not running on %.100s: start it "
			       "there (systemctl start clvmd)", clu_node_name(h->clu, nodeid));
}

int host_worker_start(struct host *h, struct child *child, const char *verb, const struct mirror *m,
		      void (*on_line)(void *ctx, char *line), void (*on_end)(void *ctx))
{
	const char *const args[] = { verb, CHILD_ARG("vg", m->vg), CHILD_ARG("lv", m->lv),
				     CHILD_ARG("dm_uuid", m->dm_uuid), NULL };

	return child_start(child, h->loop, args, on_line, on_end, h);
}
