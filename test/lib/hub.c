/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The hub's process: connections and the loop.
 */
#include "test/lib/hub.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "test/lib/hub_int.h"

#define TICK_MS		50	/* while a proof waits for the clock */
#define TELL_S		30

static struct {
	struct hub_head head;
	uint8_t rest[CLU_MSG_MAX + 1];
} in;

/* ---- connections ---- */

void conn_say(struct hub_state *hub, struct conn *conn, const struct hub_head *head,
	      const void *rest, size_t rest_bytes)
{
	struct packet *packet = malloc(sizeof(*packet) + sizeof(*head) + rest_bytes);

	CM_ASSERT(packet);
	packet->next = NULL;
	packet->len_bytes = sizeof(*head) + rest_bytes;
	memcpy(packet->buf, head, sizeof(*head));
	if (rest_bytes)
		memcpy(packet->buf + sizeof(*head), rest, rest_bytes);
	packet->due_ms = cm_clock_ms();
	if (hub->delay_ms && conn->is_member) {
		hub->chance = hub->chance * 1103515245u + 12345u;
		packet->due_ms += (hub->chance >> 16) % (hub->delay_ms + 1);
	}
	if (conn->last && packet->due_ms < conn->last->due_ms)
		packet->due_ms = conn->last->due_ms;
	if (conn->last)
		conn->last->next = packet;
	else
		conn->first = packet;
	conn->last = packet;
}

/* What is due, as much as the socket takes. */
static void conn_flush(struct conn *conn, uint64_t now_ms)
{
	struct packet *packet;

	while ((packet = conn->first) && packet->due_ms <= now_ms) {
		/* Whoever has gone is noticed when it is read. */
		if (send(conn->fd, packet->buf, packet->len_bytes, MSG_DONTWAIT | MSG_NOSIGNAL) <
		    0 && errno == EAGAIN)
			return;
		conn->first = packet->next;
		if (!conn->first)
			conn->last = NULL;
		free(packet);
	}
}

void conn_drop(struct hub_state *hub, struct conn *conn)
{
	struct node *node = &hub->node[conn->nodeid];

	if (conn->is_member) {
		locks_orphan(hub, conn);
		node->left_ms = cm_clock_ms();
		node->is_doubtful = hub->is_fencing_off;
	}
	if (hub->stopper == conn)
		hub->stopper = NULL;
	while (conn->first) {
		struct packet *packet = conn->first;

		conn->first = packet->next;
		free(packet);
	}
	close(conn->fd);
	memset(conn, 0, sizeof(*conn));
	conn->fd = -1;
}

struct conn *member_find(struct hub_state *hub, const char *group, uint32_t nodeid)
{
	struct conn *conn;

	for (conn = hub->conn; conn < hub->conn + HUB_CONNS_MAX; conn++)
		if (conn->is_member && conn->nodeid == nodeid && !strcmp(conn->group, group))
			return conn;
	return NULL;
}

void hub_changed(struct hub_state *hub)
{
	views_update(hub);
	locks_grant(hub);
}

/* ---- what a daemon says ---- */

static void hello(struct hub_state *hub, struct conn *conn, const char *group)
{
	struct hub_head head = {
		.type = HUB_WELCOME, .flags = hub->caps, .result = !hub->is_fencing_off,
	};
	char name[CLU_OWN_NAME_MAX + 1];
	struct conn *former = member_find(hub, group, in.head.nodeid);

	/* The one before has died, and we have not read so far: a view without it comes between. */
	if (former) {
		conn_drop(hub, former);
		hub_changed(hub);
	}
	conn_say(hub, conn, &head, NULL, 0);
	conn->with_locks = in.head.flags & HUB_WITH_LOCKS;
	conn->no_fencing = in.head.flags & HUB_NO_FENCING;
	if (conn->with_locks && !conn->no_fencing && hub->is_fencing_off)
		return;		/* it goes again */
	conn->nodeid = in.head.nodeid;
	conn->is_member = true;
	snprintf(conn->group, sizeof(conn->group), "%.*s", (int)sizeof(conn->group) - 1, group);
	hub->node[conn->nodeid].is_known = hub->node[conn->nodeid].is_up = true;
	hub->node[conn->nodeid].is_doubtful = false;
	node_lock_name(conn->nodeid, name);
	if (conn->with_locks)
		lock_want(hub, conn, name, true, 0);
}

/* In its view, in the order of arrival. */
static void multicast(struct hub_state *hub, const struct conn *from, size_t rest_bytes)
{
	uint32_t side = hub->node[from->nodeid].side;
	struct conn *conn;

	in.head.nodeid = from->nodeid;
	forge_keep(from->nodeid, in.rest, rest_bytes);
	for (conn = hub->conn; conn < hub->conn + HUB_CONNS_MAX; conn++)
		if (conn->is_member && hub->node[conn->nodeid].side == side &&
		    !strcmp(conn->group, from->group))
			conn_say(hub, conn, &in.head, in.rest, rest_bytes);
}

static void answer_stop(struct hub_state *hub)
{
	struct hub_head head = {.type = HUB_COMMAND};
	const char *text = in.head.result ? "yes" : "no";

	if (hub->stopper)
		conn_say(hub, hub->stopper, &head, text, strlen(text));
	hub->stopper = NULL;
}

static void member_said(struct hub_state *hub, struct conn *conn, size_t rest_bytes)
{
	const char *text = (const char *)in.rest;
	char name[CLU_OWN_NAME_MAX + 1];

	switch (in.head.type) {
	case HUB_MSG:
		multicast(hub, conn, rest_bytes);
		return;
	case HUB_LEAVE:
		if (in.head.flags & HUB_CLEAN)
			locks_free(hub, conn->group, conn->nodeid);
		conn_drop(hub, conn);
		break;
	case HUB_OWN:
		lock_want(hub, conn, text, !(in.head.flags & HUB_PROCESS_LOCK), in.head.nr);
		break;
	case HUB_DISOWN:
		lock_unwant(hub, conn, text);
		break;
	case HUB_PROVE:
		node_lock_name(in.head.nodeid, name);
		lock_want(hub, conn, name, false, in.head.nr);
		break;
	case HUB_RELEASE:
		node_lock_name(in.head.nodeid, name);
		lock_unwant(hub, conn, name);
		break;
	case HUB_KILL:
		hub->killed |= 1ull << (in.head.nodeid & 63);
		break;
	case HUB_STOP_ANSWER:
		answer_stop(hub);
		break;
	default:
		CM_UNREACHABLE();
	}
	hub_changed(hub);
}

static void command(struct hub_state *hub, struct conn *conn)
{
	struct hub_head head = {.type = HUB_COMMAND};
	char answer[HUB_ANSWER_MAX];

	if (command_run(hub, conn, (char *)in.rest, answer))
		conn_say(hub, conn, &head, answer, strlen(answer));
	hub_changed(hub);
}

static void conn_read(struct hub_state *hub, struct conn *conn)
{
	ssize_t got = recv(conn->fd, &in, sizeof(in) - 1, MSG_DONTWAIT);
	size_t rest_bytes;

	if (got < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (got < (ssize_t)sizeof(in.head)) {
		conn_drop(hub, conn);
		hub_changed(hub);
		return;
	}
	rest_bytes = (size_t)got - sizeof(in.head);
	in.rest[rest_bytes] = 0;
	if (conn->is_member) {
		member_said(hub, conn, rest_bytes);
	} else if (in.head.type == HUB_COMMAND) {
		command(hub, conn);
	} else if (in.head.type == HUB_HELLO && in.head.nodeid &&
		   in.head.nodeid <= HUB_NODES_MAX) {
		hello(hub, conn, (const char *)in.rest);
		hub_changed(hub);
	}
}

static void conn_accept(struct hub_state *hub)
{
	int fd = accept4(hub->listen_fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	uint32_t i;

	for (i = 0; fd >= 0 && i < HUB_CONNS_MAX; i++)
		if (hub->conn[i].fd < 0) {
			hub->conn[i].fd = fd;
			return;
		}
	if (fd >= 0)
		close(fd);
}

/* ---- the process ---- */

static int listen_in(const char *dir)
{
	struct sockaddr_un addr = {.sun_family = AF_UNIX};
	int fd, r;

	if (snprintf(addr.sun_path, sizeof(addr.sun_path), "%s" HUB_SOCKET, dir) >=
	    (int)sizeof(addr.sun_path))
		return -ENAMETOOLONG;
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return -errno;
	(void)unlink(addr.sun_path);
	if (!bind(fd, (const struct sockaddr *)&addr, sizeof(addr)) && !listen(fd, 64))
		return fd;
	r = -errno;
	close(fd);
	return r;
}

/* Until the first packet is due. */
static int wait_ms(const struct hub_state *hub, uint64_t now_ms)
{
	uint64_t at_ms = UINT64_MAX;
	uint32_t i;

	for (i = 0; i < HUB_CONNS_MAX; i++)
		if (hub->conn[i].first && hub->conn[i].first->due_ms < at_ms)
			at_ms = hub->conn[i].first->due_ms;
	for (i = 0; i < hub->claim_count; i++)
		if (!hub->claim[i].is_told && at_ms > now_ms + TICK_MS)
			at_ms = now_ms + TICK_MS;
	if (at_ms == UINT64_MAX)
		return -1;
	return at_ms > now_ms ? (int)(at_ms - now_ms) : 1;
}

static void round_run(struct hub_state *hub)
{
	struct pollfd fds[HUB_CONNS_MAX + 1];
	uint64_t now_ms = cm_clock_ms();
	uint32_t i;

	for (i = 0; i < HUB_CONNS_MAX; i++) {
		if (hub->conn[i].fd >= 0)
			conn_flush(&hub->conn[i], now_ms);
		fds[i] = (struct pollfd){.fd = hub->conn[i].fd, .events = POLLIN};
	}
	fds[i] = (struct pollfd){.fd = hub->listen_fd, .events = POLLIN};
	(void)poll(fds, HUB_CONNS_MAX + 1, wait_ms(hub, now_ms));
	/* Somebody may have been dropped, and its place taken, by what another said. */
	for (i = 0; i < HUB_CONNS_MAX; i++)
		if (fds[i].revents && hub->conn[i].fd == fds[i].fd)
			conn_read(hub, &hub->conn[i]);
	if (fds[i].revents)
		conn_accept(hub);
	locks_grant(hub);
}

static void serve(int listen_fd) __attribute__((noreturn));

static void serve(int listen_fd)
{
	static struct hub_state hub;
	uint32_t i;

	hub.listen_fd = listen_fd;
	hub.caps = (1u << 6) - 1;
	hub.unfenced_ms = 60000;
	for (i = 0; i < HUB_CONNS_MAX; i++)
		hub.conn[i].fd = -1;
	for (;;)
		round_run(&hub);
}

pid_t hub_start(const char *dir)
{
	int fd = listen_in(dir);
	pid_t pid;

	if (fd < 0)
		return fd;
	pid = fork();
	if (!pid) {
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void)prctl(PR_SET_NAME, "hub");
		serve(fd);
	}
	close(fd);
	return pid < 0 ? -errno : pid;
}

/* ---- in the test ---- */

const char *hub_tell(const char *dir, const char *fmt, ...)
{
	static char answer[sizeof(struct hub_head) + HUB_ANSWER_MAX + 1];
	struct timeval patience = {.tv_sec = TELL_S};
	struct hub_head head = {.type = HUB_COMMAND};
	struct sockaddr_un addr = {.sun_family = AF_UNIX};
	char line[sizeof(head) + 512];
	va_list args;
	ssize_t got = -1;
	int fd, len;

	memcpy(line, &head, sizeof(head));
	va_start(args, fmt);
	len = vsnprintf(line + sizeof(head), sizeof(line) - sizeof(head), fmt, args);
	va_end(args);
	(void)snprintf(addr.sun_path, sizeof(addr.sun_path), "%s" HUB_SOCKET, dir);
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	if (fd >= 0 && len >= 0 && len < 512 &&
	    !setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)) &&
	    !connect(fd, (const struct sockaddr *)&addr, sizeof(addr)) &&
	    send(fd, line, sizeof(head) + (size_t)len, MSG_NOSIGNAL) > 0)
		got = recv(fd, answer, sizeof(answer) - 1, 0);
	if (fd >= 0)
		close(fd);
	if (got < (ssize_t)sizeof(head))
		return "error: no hub answers";
	answer[got] = 0;
	return answer + sizeof(head);
}
