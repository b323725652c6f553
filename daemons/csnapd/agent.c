/* SPDX-License-Identifier: GPL-2.0-only */
/* agent.c - see agent.h. */
#include "daemons/csnapd/agent.h"

#include <sys/epoll.h>

#define RETRY_STEP_MS	20u
#define RETRY_MAX_MS	500u

void agent_init(struct agent *agent, struct instance *instance)
{
	*agent = (struct agent){ .instance = instance, .link.fd = -1 };
}

void agent_close(struct agent *agent)
{
	watched_fd_close(agent->instance->loop, &agent->link.fd);
}

void agent_set_server(struct agent *agent, uint32_t nodeid)
{
	int r = ksnap_connect(agent->instance->ksnap, -1);

	if (r)
		instance_log(agent->instance, LG_WARN, "cannot disconnect from the old server: %s",
			     cm_strerror(r));
	agent_close(agent);
	agent_init(agent, agent->instance);
	agent->server = nodeid;
}

static void retry_later(struct agent *agent, int error)
{
	agent_close(agent);
	agent->is_connected = false;
	agent->error = error;
	agent->failed_peer = agent->link.peer;
	agent->failures++;
	agent->retry_ms = loop_now_ms(agent->instance->loop) +
			  earlier((uint64_t)agent->failures * RETRY_STEP_MS, RETRY_MAX_MS);
}

void agent_disconnected(struct agent *agent, int error)
{
	if (!agent->is_connected)
		return;
	instance_log(agent->instance, error == -EPROTO ? LG_ERR : LG_DBG,
		     "lost the connection to the server on %s: %s",
		     clu_node_name(agent->instance->clu, agent->server), cm_strerror(error));
	retry_later(agent, error);
}

static int hello_send(struct agent *agent)
{
	uint8_t hello[SNAP_HELLO_BYTES];
	int r;

	snap_agent_hello(agent->instance->snap, hello);
	agent->has_sent_hello = true;
	r = link_send(&agent->link, hello);	/* also reports a failed connect() */
	return r ? r : loop_fd_mod(agent->instance->loop, agent->link.fd, EPOLLIN);
}

static int reply_receive(struct agent *agent)
{
	int r = link_receive(&agent->link);

	if (r == -EAGAIN)
		return 0;
	if (!r)
		r = snap_agent_check(agent->instance->snap, agent->link.hello);
	if (!r)
		r = ksnap_connect(agent->instance->ksnap, agent->link.fd);
	if (r)
		return r;
	agent_close(agent);
	agent->is_connected = true;
	agent->failures = 0;
	return 0;
}

static void on_socket(void *ctx, int fd, uint32_t events)
{
	struct agent *agent = ctx;
	int r = agent->has_sent_hello ? reply_receive(agent) : hello_send(agent);

	(void)fd;
	(void)events;
	if (r)
		retry_later(agent, r);
	agent->instance->is_due = true;
}

static int connect_start(struct agent *agent)
{
	union clu_address address[CLU_ADDRESSES_MAX], *peer = &agent->link.peer;
	int fd, r = clu_group_resolve(agent->instance->group, agent->server, address);

	if (r <= 0)
		return -EHOSTUNREACH;
	*peer = address[agent->failures % (uint32_t)r];
	fd = socket(peer->any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	agent->has_sent_hello = false;
	r = link_open(&agent->link, agent->instance->loop, fd, EPOLLOUT, on_socket, agent);
	if (!r && connect(fd, &peer->any, sizeof(*peer)) && errno != EINPROGRESS)
		r = -errno;
	return r;
}

uint64_t agent_run(struct agent *agent)
{
	uint64_t now_ms = loop_now_ms(agent->instance->loop);
	int r = 0;

	if (agent->is_connected || !agent->server)
		return LOOP_NEVER;
	if (agent->link.fd >= 0 && now_ms >= agent->link.deadline_ms)
		r = -ETIMEDOUT;
	else if (agent->link.fd < 0 && now_ms >= agent->retry_ms)
		r = connect_start(agent);
	if (r)
		retry_later(agent, r);
	return agent->link.fd >= 0 ? agent->link.deadline_ms : agent->retry_ms;
}
