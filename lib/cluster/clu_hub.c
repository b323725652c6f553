/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The provider for tests: all that a cluster is, one process decides (test/lib/hub.c). It numbers
 * the views, puts messages in order and keeps the locks; what it says to us comes through one
 * socket, so it is in order here without further doing.
 *
 * What is asked for and taken back before the answer is read must not be answered any more: each
 * request has a serial number, and an answer with another one is dropped.
 *
 * The hub knows one group per socket, so each service group has a connection of its own.
 */
#include "lib/cluster/clu_hub.h"

#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/cluster/clu_ops.h"
#include "lib/cluster/clu_sendq.h"

#define WORDS_BYTES	(256u << 10)
#define ROUND_PACKETS	256u		/* of one dispatch */
#define RETRY_MS	10		/* the socket was full */

struct wish {
	char name[CLU_OWN_NAME_MAX + 1];	/* of own(); "" = free */
	uint64_t serial;
};

struct hub {
	struct clu base;
	int fd;
	uint32_t nodeid;
	bool is_fencing_on;
	bool is_lost, is_lost_told;
	char lost_reason[160];
	bool has_node_lock, is_adopted;
	struct sockaddr_un addr;
	struct clu_group *group;	/* the one of this socket; NULL = none */
	struct clu_sendq msgs, words;	/* words: all that is no message */
	uint64_t serial;
	struct wish own[CLU_OWN_MAX];
	uint64_t proof[HUB_NODES_MAX + 1];	/* serial; 0 = not asked for */
	struct {
		struct hub_head head;
		uint8_t rest[CLU_MSG_MAX];
	} in;
};

CM_STATIC_ASSERT(sizeof(((struct hub *)NULL)->in) == HUB_PACKET_MAX);

static struct hub *hub_of(const struct clu *clu)
{
	return CM_CONTAINER_OF((struct clu *)(uintptr_t)clu, struct hub, base);
}

struct hub_group {
	struct clu_group base;
	struct hub *hub;		/* the primary group uses the node's connection */
};

static struct hub_group *group_of(const struct clu_group *group)
{
	return CM_CONTAINER_OF((struct clu_group *)(uintptr_t)group, struct hub_group, base);
}

static void lost(struct hub *hub, const char *fmt, ...) CM_PRINTF(2, 3);

static void lost(struct hub *hub, const char *fmt, ...)
{
	va_list args;

	if (hub->is_lost)
		return;
	hub->is_lost = true;
	va_start(args, fmt);
	vsnprintf(hub->lost_reason, sizeof(hub->lost_reason), fmt, args);
	va_end(args);
}

/* ---- sending ---- */

/* As much as the socket takes. Never calls back. */
static void flush(struct hub *hub)
{
	struct clu_sendq *q;
	const uint8_t *buf;
	size_t len_bytes;

	while (!hub->is_lost) {
		q = hub->words.count ? &hub->words : &hub->msgs;
		buf = clu_sendq_peek(q, &len_bytes);
		if (!buf)
			return;
		if (send(hub->fd, buf, len_bytes, MSG_DONTWAIT | MSG_NOSIGNAL) < 0) {
			if (errno == EINTR)
				continue;
			if (errno != EAGAIN)
				lost(hub, "the hub does not listen: %s", cm_strerror(-errno));
			hub->base.stats.send_retries += errno == EAGAIN;
			return;
		}
		clu_sendq_pop(q);
	}
}

static int say(struct hub *hub, const struct hub_head *head, const char *text)
{
	int r;

	if (hub->is_lost)
		return CM_E_CLU_LOST;
	r = clu_sendq_push(&hub->words, head, sizeof(*head), text, text ? strlen(text) : 0);
	if (r)
		lost(hub, "the hub does not read");
	else
		flush(hub);
	return r ? CM_E_CLU_LOST : 0;
}

/* ---- life ---- */

/* "hub:DIR/NODEID" to the socket's address and the id. */
static int place_parse(const char *provider, struct sockaddr_un *addr, uint32_t *nodeid)
{
	const char *dir = provider + strlen(HUB_PREFIX), *slash = strrchr(dir, '/');
	unsigned long id;
	char *end;

	if (!slash || slash[1] < '1' || slash[1] > '9')
		return -EINVAL;
	id = strtoul(slash + 1, &end, 10);
	if (*end || id > HUB_NODES_MAX)
		return -EINVAL;
	memset(addr, 0, sizeof(*addr));
	addr->sun_family = AF_UNIX;
	if ((size_t)(slash - dir) + sizeof(HUB_SOCKET) > sizeof(addr->sun_path))
		return -ENAMETOOLONG;
	memcpy(addr->sun_path, dir, (size_t)(slash - dir));
	memcpy(addr->sun_path + (slash - dir), HUB_SOCKET, sizeof(HUB_SOCKET));
	*nodeid = (uint32_t)id;
	return 0;
}

/* Say who we are, and hear what there is. Blocks for some seconds at most. */
static int greet(struct hub *hub, const struct sockaddr_un *addr, const struct clu_config *config)
{
	struct timeval patience = {.tv_sec = CLU_STOP_MS / 1000};
	struct hub_head head = {
		.type = HUB_HELLO, .nodeid = hub->nodeid,
		.flags = (config->with_locks ? HUB_WITH_LOCKS : 0u) |
			 (config->allow_no_fencing ? HUB_NO_FENCING : 0u),
	};
	uint8_t buf[sizeof(head) + CLU_NAME_MAX];
	const char *name = config->group ? config->group : config->process_lockspace;
	size_t len = name ? strlen(name) : 0;

	hub->fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	if (hub->fd < 0)
		return -errno;
	memcpy(buf, &head, sizeof(head));
	if (name)
		memcpy(buf + sizeof(head), name, len);
	if (setsockopt(hub->fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)) ||
	    setsockopt(hub->fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience)) ||
	    connect(hub->fd, (const struct sockaddr *)addr, sizeof(*addr)) ||
	    send(hub->fd, buf, sizeof(head) + len, MSG_NOSIGNAL) < 0 ||
	    recv(hub->fd, &head, sizeof(head), 0) != (ssize_t)sizeof(head) ||
	    head.type != HUB_WELCOME)
		return CM_E_CLU_NO_COROSYNC;
	hub->base.caps = head.flags;
	hub->is_fencing_on = head.result == 1;
	return 0;
}

static void hub_free(struct hub *hub)
{
	if (hub->fd >= 0)
		close(hub->fd);
	clu_sendq_destroy(&hub->msgs);
	clu_sendq_destroy(&hub->words);
	free(hub);
}

static int hub_create(const struct clu_config *config, struct clu **out, struct cm_errmsg *err)
{
	struct hub *hub;
	int r = -ENOMEM;

	hub = calloc(1, sizeof(*hub));
	if (!hub)
		goto out_err;
	hub->fd = -1;
	clu_base_init(&hub->base, &clu_hub_ops, 0, config);
	r = place_parse(config->provider, &hub->addr, &hub->nodeid);
	if (r == 0)
		r = clu_sendq_create(&hub->words, WORDS_BYTES);
	if (r == 0)
		r = greet(hub, &hub->addr, config);
	if (r == 0 && (config->with_locks || config->process_lockspace) && !hub->is_fencing_on &&
	    !config->allow_no_fencing)
		r = CM_E_CLU_NO_FENCING;
	if (r == 0) {
		*out = &hub->base;
		return 0;
	}
	hub_free(hub);
out_err:
	cm_err_set(err, "cluster provider %s: %s (for tests: hub:DIR/NODEID, and test/lib/hub.h "
		   "at work in DIR)", config->provider,
		   r == CM_E_CLU_NO_COROSYNC ? "no hub answers" : cm_strerror(r));
	return r;
}

static void hub_destroy(struct clu *clu, bool leave_clean)
{
	struct hub_head head = {.type = HUB_LEAVE, .flags = leave_clean ? HUB_CLEAN : 0};
	struct hub *hub = hub_of(clu);
	ssize_t got = 1;

	/* It closes when all is done. What it still had to say is of no interest; SO_RCVTIMEO ends
	 * this with a hub that hangs. What we have not sent yet goes first, as far as it can. */
	flush(hub);
	if (!hub->is_lost && send(hub->fd, &head, sizeof(head), MSG_NOSIGNAL) > 0)
		while (got > 0 || (got < 0 && errno == EINTR))
			got = recv(hub->fd, &hub->in, sizeof(hub->in), 0);
	hub_free(hub);
}

/* ---- groups ---- */

static int group_connect(struct hub_group *group, const struct hub *node)
{
	const struct clu_config config = {.group = group->base.name};
	struct hub *hub = calloc(1, sizeof(*hub));
	int r;

	if (!hub)
		return -ENOMEM;
	hub->nodeid = node->nodeid;
	r = greet(hub, &node->addr, &config);
	if (r) {
		hub_free(hub);
		return r;
	}
	group->hub = hub;
	return clu_group_watch(&group->base, hub->fd);
}

static int hub_join(struct clu_group *base, struct cm_errmsg *err)
{
	struct hub_group *group = group_of(base);
	int r = 0;

	if (base == base->clu->primary)
		group->hub = hub_of(base->clu);
	else
		r = group_connect(group, hub_of(base->clu));
	if (r == 0) {
		group->hub->group = base;
		r = clu_sendq_create(&group->hub->msgs, base->queue_bytes);
	}
	if (r)
		cm_err_set(err, "cannot join the group %s: %s", base->name, cm_strerror(r));
	return r;
}

static bool hub_leave(struct clu_group *group)
{
	return !group_of(group)->hub->msgs.count || group_of(group)->hub->is_lost;
}

static void hub_close(struct clu_group *group)
{
	struct hub *hub = group_of(group)->hub;

	if (hub == hub_of(group->clu))
		hub->group = NULL;
	else if (hub)
		hub_destroy(&hub->base, false);
}

/* Even nodes use IPv6 where the machine has it, so that tests see both families. */
static uint32_t hub_addresses(const struct clu *clu, union clu_address out[CLU_ADDRESSES_MAX])
{
	int fd = hub_of(clu)->nodeid % 2 ? -1 : socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);

	out[0].v6 = (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_addr = in6addr_loopback};
	if (fd < 0 || bind(fd, &out[0].any, sizeof(out[0])))
		out[0].v4 = (struct sockaddr_in){
			.sin_family = AF_INET,
			.sin_addr.s_addr = htonl(INADDR_LOOPBACK - 1 + hub_of(clu)->nodeid),
		};
	if (fd >= 0)
		close(fd);
	return 1;
}

/* ---- hearing ---- */

/* The view is the one of before, but quorum, the lock or the hub are perhaps not. */
static void view_update(struct hub *hub, bool is_quorate)
{
	bool usable = is_quorate && (!hub->base.has_locks || hub->has_node_lock) && !hub->is_lost;

	clu_emit_view_change(hub->group, usable, is_quorate);
}

static bool view_came(struct hub *hub, size_t rest_bytes)
{
	bool is_quorate = hub->in.head.flags & HUB_QUORATE;
	struct clu_view view = {.nr = hub->in.head.nr, .quorate = is_quorate};

	if (!hub->group)
		return true;
	view.member_count = (uint32_t)(rest_bytes / sizeof(view.member[0]));
	if (!view.member_count || view.member_count > HUB_NODES_MAX ||
	    rest_bytes % sizeof(view.member[0]) || view.nr < hub->group->view.nr)
		return false;
	if (view.nr == hub->group->view.nr) {
		view_update(hub, is_quorate);
		return true;
	}
	view.usable = is_quorate && (!hub->base.has_locks || hub->has_node_lock);
	memcpy(view.member, hub->in.rest, rest_bytes);
	clu_emit_view(hub->group, &view);
	return true;
}

static void node_lock_came(struct hub *hub)
{
	hub->has_node_lock = hub->in.head.flags & HUB_HELD;
	hub->is_adopted = hub->in.head.flags & HUB_ADOPTED;
	clu_emit_node_lock(&hub->base, hub->has_node_lock);
	view_update(hub, hub->group->view.quorate);
}

static struct wish *own_find(struct hub *hub, const char *name)
{
	uint32_t i;

	for (i = 0; i < CLU_OWN_MAX; i++)
		if (!strcmp(hub->own[i].name, name))
			return &hub->own[i];
	return NULL;
}

static void owned_came(struct hub *hub, size_t rest_bytes)
{
	char name[CLU_OWN_NAME_MAX + 1] = "";
	int result = hub->in.head.result;
	struct wish *wish;

	if (rest_bytes >= sizeof(name))
		return;
	memcpy(name, hub->in.rest, rest_bytes);
	wish = own_find(hub, name);
	if (!name[0] || !wish || wish->serial != hub->in.head.nr)
		return;
	if (result)
		memset(wish, 0, sizeof(*wish));
	clu_emit_owned(&hub->base, name, result);
}

static void dead_came(struct hub *hub)
{
	uint32_t nodeid = hub->in.head.nodeid;

	if (nodeid > HUB_NODES_MAX || !hub->in.head.nr || hub->proof[nodeid] != hub->in.head.nr)
		return;
	if (hub->in.head.result)
		hub->proof[nodeid] = 0;
	clu_emit_dead(&hub->base, nodeid, hub->in.head.result);
}

static void may_stop_came(struct hub *hub)
{
	struct hub_head head = {.type = HUB_STOP_ANSWER};

	head.result = clu_emit_may_stop(hub->group ? hub->group->clu : &hub->base);
	(void)say(hub, &head, NULL);	/* a loss is told at the end of the dispatch */
}

/* Returns false when the hub may not say this. */
static bool packet_take(struct hub *hub, size_t rest_bytes)
{
	switch (hub->in.head.type) {
	case HUB_VIEW:
		return view_came(hub, rest_bytes);
	case HUB_MSG:
		if (!hub->group || !hub->group->view.nr || !rest_bytes)
			return false;
		clu_emit_message(hub->group, hub->in.head.nodeid, hub->in.rest, rest_bytes);
		return true;
	case HUB_NODE_LOCK:
		node_lock_came(hub);
		return true;
	case HUB_OWNED:
		owned_came(hub, rest_bytes);
		return true;
	case HUB_DEAD:
		dead_came(hub);
		return true;
	case HUB_FENCING:
		hub->is_fencing_on = hub->in.head.result == 1;
		return true;
	case HUB_MAY_STOP:
		may_stop_came(hub);
		return true;
	default:
		return false;
	}
}

/* One packet; false when there is none now. */
static bool packet_next(struct hub *hub)
{
	ssize_t got = recv(hub->fd, &hub->in, sizeof(hub->in), MSG_DONTWAIT);

	if (got < 0 && errno == EINTR)
		return true;
	if (got < 0 && errno == EAGAIN)
		return false;
	if (got <= 0)
		lost(hub, "the hub has exited or has expelled this node");
	else if ((size_t)got < sizeof(hub->in.head) ||
		 !packet_take(hub, (size_t)got - sizeof(hub->in.head)))
		lost(hub, "unexpected message from the hub: type %u", hub->in.head.type);
	return true;
}

static void exchange(struct hub *hub)
{
	uint32_t i;

	for (i = 0; i < ROUND_PACKETS && !hub->is_lost; i++)
		if (!packet_next(hub))
			break;
	flush(hub);
}

static void hub_dispatch(struct clu *clu)
{
	struct hub *hub = hub_of(clu);
	struct list *link;

	exchange(hub);
	list_for_each(link, &clu->groups) {
		struct hub_group *group = list_entry(link, struct hub_group, base.link);

		if (group->hub != hub && !hub->is_lost)
			exchange(group->hub);
		if (group->hub->is_lost && !group->base.is_leaving)
			lost(hub, "%s", group->hub->lost_reason);
	}
	if (!hub->is_lost || hub->is_lost_told)
		return;
	hub->is_lost_told = true;
	clu_emit_lost(&hub->base, hub->lost_reason);
}

/* ---- the table ---- */

static uint32_t hub_nodeid(const struct clu *clu)
{
	return hub_of(clu)->nodeid;
}

static bool hub_fencing_on(const struct clu *clu)
{
	return (clu->has_locks || clu->has_process_locks) && hub_of(clu)->is_fencing_on;
}

static bool hub_node_lock_adopted(const struct clu *clu)
{
	return hub_of(clu)->has_node_lock && hub_of(clu)->is_adopted;
}

static uint32_t hub_fds(const struct clu *clu, int fds[CLU_FDS_MAX])
{
	if (hub_of(clu)->is_lost)
		return 0;
	fds[0] = hub_of(clu)->fd;
	return 1;
}

static int hub_timeout_ms(const struct clu *clu)
{
	const struct hub *hub = hub_of(clu);
	struct list *link;

	if (hub->is_lost)
		return hub->is_lost_told ? -1 : 0;
	list_for_each(link, &clu->groups)
		if (list_entry(link, struct hub_group, base.link)->hub->msgs.count)
			return RETRY_MS;
	return hub->words.count ? RETRY_MS : -1;
}

static int hub_send(struct clu_group *group, const void *buf, size_t len_bytes)
{
	struct hub *hub = group_of(group)->hub;
	struct hub_head head = {.type = HUB_MSG, .nodeid = hub->nodeid};
	int r;

	if (hub->is_lost)
		return CM_E_CLU_LOST;
	r = clu_sendq_push(&hub->msgs, &head, sizeof(head), buf, len_bytes);
	if (r == 0)
		flush(hub);
	return r;
}

static size_t hub_send_room(const struct clu_group *group)
{
	size_t room = clu_sendq_room(&group_of(group)->hub->msgs);

	return room > sizeof(struct hub_head) ? room - sizeof(struct hub_head) : 0;
}

static int hub_own(struct clu *clu, const char *name)
{
	struct hub_head head = {.type = HUB_OWN, .flags = clu->has_locks ? 0 : HUB_PROCESS_LOCK};
	struct hub *hub = hub_of(clu);
	struct wish *wish = own_find(hub, name);

	if (!wish) {
		wish = own_find(hub, "");
		if (!wish)
			return -ENOMEM;
		memcpy(wish->name, name, strlen(name) + 1);
	}
	wish->serial = head.nr = ++hub->serial;
	return say(hub, &head, name);
}

static void hub_disown(struct clu *clu, const char *name)
{
	struct hub_head head = {.type = HUB_DISOWN};
	struct hub *hub = hub_of(clu);
	struct wish *wish = own_find(hub, name);

	if (wish)
		memset(wish, 0, sizeof(*wish));
	if (clu->has_locks || clu->has_process_locks)
		(void)say(hub, &head, name);	/* lost: it stays ours until this node is fenced */
}

static int hub_prove_dead(struct clu *clu, uint32_t nodeid)
{
	struct hub_head head = {.type = HUB_PROVE, .nodeid = nodeid};
	struct hub *hub = hub_of(clu);

	if (nodeid > HUB_NODES_MAX)
		return -ENOMEM;
	hub->proof[nodeid] = head.nr = ++hub->serial;
	return say(hub, &head, NULL);
}

static void hub_proof_release(struct clu *clu, uint32_t nodeid)
{
	struct hub_head head = {.type = HUB_RELEASE, .nodeid = nodeid};
	struct hub *hub = hub_of(clu);

	if (nodeid > HUB_NODES_MAX || !hub->proof[nodeid])
		return;
	hub->proof[nodeid] = 0;
	(void)say(hub, &head, NULL);	/* lost: it goes with the connection */
}

static int hub_kill_node(struct clu *clu, uint32_t nodeid, const char *reason)
{
	struct hub_head head = {.type = HUB_KILL, .nodeid = nodeid};

	return say(hub_of(clu), &head, reason);
}

static const struct clu_membership_ops membership_ops = {
	.group_bytes = sizeof(struct hub_group),
	.join = hub_join,
	.leave = hub_leave,
	.close = hub_close,
	.addresses = hub_addresses,
};

static const struct clu_messaging_ops messaging_ops = {
	.send = hub_send,
	.send_room = hub_send_room,
};

static const struct clu_fencing_ops fencing_ops = {
	.fencing_on = hub_fencing_on,
	.prove_dead = hub_prove_dead,
	.proof_release = hub_proof_release,
	.kill_node = hub_kill_node,
};

static const struct clu_locking_ops locking_ops = {
	.node_lock_adopted = hub_node_lock_adopted,
	.own = hub_own,
	.disown = hub_disown,
};

const struct clu_ops clu_hub_ops = {
	.name = "hub",
	.has_place = true,
	.why_not = "its hub was told so",
	.create = hub_create,
	.destroy = hub_destroy,
	.nodeid = hub_nodeid,
	.fds = hub_fds,
	.timeout_ms = hub_timeout_ms,
	.dispatch = hub_dispatch,
	.membership = &membership_ops,
	.messaging = &messaging_ops,
	.fencing = &fencing_ops,
	.locking = &locking_ops,
};
