/* SPDX-License-Identifier: GPL-2.0-only */
/* server.c - see server.h. */
#include "daemons/csnapd/server.h"

#include <inttypes.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/epoll.h>

#define LISTEN_RETRY_MS	250u
#define LOG_INTERVAL_MS	60000u

/* The log is rate-limited, because any host that reaches the port can cause this. */
static void log_rejection(struct server *server, const union clu_address *peer, const char *why)
{
	uint64_t now_ms = loop_now_ms(server->instance->loop);
	char text[CLU_ADDRESS_TEXT_BYTES];

	server->rejected++;
	if (now_ms < server->quiet_until_ms)
		return;
	server->quiet_until_ms = now_ms + LOG_INTERVAL_MS;
	instance_log(server->instance, LG_WARN,
		     "rejected a connection from %s: %s (%" PRIu64 " rejected so far)",
		     clu_address_text(peer, text), why, server->rejected);
}

/* ---- authenticated clients ---- */

static uint32_t client_index(const struct server_client *client)
{
	return (uint32_t)(client - client->server->client);
}

static void client_close(struct server_client *client)
{
	watched_fd_close(client->server->instance->loop, &client->fd);
	snap_client_closed(client->server->instance->snap, client_index(client));
}

static void client_set_blocked(struct server_client *client, bool is_blocked)
{
	client->is_blocked = is_blocked;
	if (loop_fd_mod(client->server->instance->loop, client->fd,
			is_blocked ? EPOLLOUT : EPOLLIN))
		client_close(client);
}

static void client_receive(struct server_client *client)
{
	uint8_t buf[SERVER_BUFFER_BYTES];
	ssize_t got = recv(client->fd, buf, sizeof(buf), 0);
	int r;

	if (got <= 0) {
		if (!got || errno != EAGAIN)
			client_close(client);
		return;
	}
	r = snap_client_input(client->server->instance->snap, client_index(client), buf,
			      (size_t)got);
	if (r) {
		log_rejection(client->server, &client->peer, cm_strerror(r));
		client_close(client);
	}
}

static void on_client(void *ctx, int fd, uint32_t events)
{
	struct server_client *client = ctx;

	(void)fd;
	(void)events;
	client->server->instance->is_due = true;
	if (client->is_blocked)
		client_set_blocked(client, false);
	else
		client_receive(client);
}

static bool client_has_output(struct server_client *client)
{
	if (client->sent_bytes < client->output_bytes)
		return true;
	client->sent_bytes = 0;
	client->output_bytes = snap_client_output(client->server->instance->snap,
						  client_index(client), client->output,
						  sizeof(client->output));
	return client->output_bytes > 0;
}

static void client_flush(struct server_client *client)
{
	while (client->fd >= 0 && !client->is_blocked && client_has_output(client)) {
		ssize_t sent = send(client->fd, client->output + client->sent_bytes,
				    client->output_bytes - client->sent_bytes, MSG_NOSIGNAL);

		if (sent >= 0)
			client->sent_bytes += (size_t)sent;
		else if (errno == EAGAIN)
			client_set_blocked(client, true);
		else
			client_close(client);
	}
}

/* ---- admission ---- */

static void admit(struct server *server, struct link *link, uint32_t index, const uint8_t *reply)
{
	struct server_client *client = &server->client[index];
	struct loop *loop = server->instance->loop;

	watched_fd_close(loop, &client->fd);
	*client = (struct server_client){ .server = server, .fd = link->fd, .peer = link->peer };
	if (index >= server->client_end)
		server->client_end = index + 1;
	loop_fd_del(loop, link->fd);
	if (link_send(link, reply) || loop_fd_add(loop, client->fd, EPOLLIN, on_client, client))
		client_close(client);
	link->fd = -1;
}

static void reject(struct server *server, struct link *link, const char *why)
{
	log_rejection(server, &link->peer, why);
	watched_fd_close(server->instance->loop, &link->fd);
}

static void authenticate(struct server *server, struct link *link)
{
	uint8_t reply[SNAP_HELLO_BYTES];
	int r = link_receive(link);

	if (r == -EAGAIN)
		return;
	if (!r)
		r = snap_client_accept(server->instance->snap, link->hello, reply);
	if (r >= 0)
		admit(server, link, (uint32_t)r, reply);
	else if (r == -EAGAIN || r == -ECONNRESET)	/* usual while the server changes */
		watched_fd_close(server->instance->loop, &link->fd);
	else
		reject(server, link, r == -EACCES ? "not a known member" : cm_strerror(r));
}

static void on_pending(void *ctx, int fd, uint32_t events)
{
	struct server *server = ctx;

	(void)events;
	server->instance->is_due = true;
	for (uint32_t i = 0; i < SERVER_PENDING_MAX; i++)
		if (server->pending[i].fd == fd)
			authenticate(server, &server->pending[i]);
}

static struct link *pending_take(struct server *server)
{
	struct link *oldest = server->pending;

	for (uint32_t i = 0; i < SERVER_PENDING_MAX; i++) {
		if (server->pending[i].fd < 0)
			return &server->pending[i];
		if (server->pending[i].deadline_ms < oldest->deadline_ms)
			oldest = &server->pending[i];
	}
	reject(server, oldest, "too many unauthenticated connections");
	return oldest;
}

/* One connection per round, so that many of them cannot delay the clients. */
static void on_listener(void *ctx, int listener, uint32_t events)
{
	struct server *server = ctx;
	struct loop *loop = server->instance->loop;
	union clu_address peer;
	socklen_t len = sizeof(peer);
	int fd = accept4(listener, &peer.any, &len, SOCK_NONBLOCK | SOCK_CLOEXEC);

	(void)events;
	server->instance->is_due = true;
	if (fd >= 0) {
		struct link *link = pending_take(server);

		link->peer = peer;
		if (!link_open(link, loop, fd, EPOLLIN, on_pending, server))
			authenticate(server, link);
	} else if (errno != EAGAIN && errno != ECONNABORTED) {
		/* Out of descriptors or memory, and the listener stays readable. */
		loop_fd_del(loop, listener);
		server->listen_ms = loop_now_ms(loop) + LISTEN_RETRY_MS;
	}
}

void server_init(struct server *server, struct instance *instance, int listener)
{
	const int defer_s = 1;

	memset(server, 0, sizeof(*server));
	server->instance = instance;
	server->listener = listener;
	for (uint32_t i = 0; i < SERVER_PENDING_MAX; i++)
		server->pending[i].fd = -1;
	for (uint32_t i = 0; i < SNAP_CLIENTS_MAX; i++)
		server->client[i].fd = -1;
	/* An agent then arrives with its hello, and idle connections cannot displace it. */
	(void)setsockopt(listener, IPPROTO_TCP, TCP_DEFER_ACCEPT, &defer_s, sizeof(defer_s));
}

void server_close(struct server *server)
{
	loop_fd_del(server->instance->loop, server->listener);
	for (uint32_t i = 0; i < SERVER_PENDING_MAX; i++)
		watched_fd_close(server->instance->loop, &server->pending[i].fd);
	for (uint32_t i = 0; i < server->client_end; i++)
		watched_fd_close(server->instance->loop, &server->client[i].fd);
}

uint64_t server_run(struct server *server)
{
	struct loop *loop = server->instance->loop;
	uint64_t next_ms = LOOP_NEVER, now_ms = loop_now_ms(loop);

	for (uint32_t i = 0; i < server->client_end; i++)
		client_flush(&server->client[i]);
	for (uint32_t i = 0; i < SERVER_PENDING_MAX; i++) {
		struct link *link = &server->pending[i];

		if (link->fd >= 0 && now_ms >= link->deadline_ms)
			reject(server, link, "it did not authenticate in time");
		if (link->fd >= 0)
			next_ms = earlier(next_ms, link->deadline_ms);
	}
	if (now_ms >= server->listen_ms) {
		int r = loop_fd_add(loop, server->listener, EPOLLIN, on_listener, server);

		server->listen_ms = r ? now_ms + LISTEN_RETRY_MS : LOOP_NEVER;
	}
	return earlier(next_ms, server->listen_ms);
}
