/* SPDX-License-Identifier: GPL-2.0-only */
/* Service groups, their ports and process locks, with the local and hub providers. */
#include "lib/cluster/clu_port.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "test/lib/hub.h"
#include "test/lib/tap.h"

#define NODES	4u
#define MANY	60u	/* enough for names that hash to one port */

struct member {
	struct clu_group *group;
	char seen[256];
};

static char dir[] = "./t_group.XXXXXX";
static struct clu *node[NODES];
static struct member locks[NODES];

static void note(struct member *member, const char *text, size_t len)
{
	size_t at = strlen(member->seen);

	(void)snprintf(member->seen + at, sizeof(member->seen) - at, "%.*s;", (int)len, text);
}

static void on_view(void *ctx, const struct clu_view *view)
{
	char text[NODES + 1] = { view->usable ? '+' : '-' };

	for (uint32_t i = 0; i < view->member_count; i++)
		text[i + 1] = (char)('0' + view->member[i]);
	note(ctx, text, strlen(text));
}

static void on_message(void *ctx, uint32_t from_nodeid, const uint8_t *buf, size_t len_bytes)
{
	union clu_address address[CLU_ADDRESSES_MAX];
	struct member *member = ctx;

	if (clu_group_resolve(member->group, from_nodeid, address) != 1)
		note(member, "?", 1);
	note(member, (const char *)buf, len_bytes);
	if (buf[0] == '!')
		clu_group_leave(member->group);
}

static void on_owned(void *ctx, const char *name, int result)
{
	note(ctx, name, result ? 0 : strlen(name));
}

static void connect_node(uint32_t nodeid, bool is_local)
{
	static const struct clu_callbacks callbacks = { .owned = on_owned };
	char hub[64];
	const struct clu_config config = {
		.provider = is_local ? "local" : hub, .process_lockspace = "locks",
		.callbacks = &callbacks, .ctx = &locks[nodeid],
	};

	(void)snprintf(hub, sizeof(hub), "hub:%s/%u", dir, nodeid);
	CM_ASSERT(!clu_create(&config, &node[nodeid], NULL));
}

static void disconnect_node(uint32_t nodeid)
{
	clu_destroy(node[nodeid]);
	node[nodeid] = NULL;
}

static int join(uint32_t nodeid, const char *name, struct member *member)
{
	const struct clu_group_config config = {
		.name = name, .with_port = true, .view = on_view, .message = on_message,
		.ctx = member,
	};

	member->seen[0] = 0;
	return clu_group_join(node[nodeid], &config, &member->group, NULL);
}

/* Only when the layer asks for it, so that a missing wakeup fails the test. */
static void dispatch(void)
{
	for (uint32_t n = 1; n < NODES; n++) {
		struct pollfd polls[CLU_FDS_MAX];
		int fds[CLU_FDS_MAX];
		uint32_t count = node[n] ? clu_fds(node[n], fds) : 0;

		for (uint32_t i = 0; i < count; i++)
			polls[i] = (struct pollfd){ .fd = fds[i], .events = POLLIN };
		if (count && (poll(polls, count, 1) > 0 || clu_timeout_ms(node[n]) >= 0))
			clu_dispatch(node[n]);
	}
}

static void sees(struct member *member, const char *want, const char *what)
{
	for (int i = 0; i < 5 || (i < 5000 && strlen(member->seen) < strlen(want)); i++)
		dispatch();
	IS_STR(member->seen, want, "%s", what);
	member->seen[0] = 0;
}

static void say(const struct member *member, const char *text)
{
	IS_INT(clu_group_send(member->group, text, strlen(text)), 0, "send %s", text);
}

static void reaches(const struct member *from, uint32_t nodeid, const struct member *to)
{
	struct pollfd listener = { .fd = clu_group_listener(to->group), .events = POLLIN };
	union clu_address address[CLU_ADDRESSES_MAX];
	char text[CLU_ADDRESS_TEXT_BYTES];
	int fd;

	if (!IS_INT(clu_group_resolve(from->group, nodeid, address), 1, "resolve node %u", nodeid))
		return;
	fd = socket(address->any.sa_family, SOCK_STREAM, 0);
	OK(!connect(fd, &address->any, sizeof(*address)) && poll(&listener, 1, 5000) == 1,
	   "%s is its listener", clu_address_text(address, text));
	close(accept(listener.fd, NULL, NULL));
	close(fd);
}

static void test_one_node(bool is_local)
{
	static struct member many[MANY];
	bool is_used[CLU_PORT_COUNT] = { false };
	union clu_address address[CLU_ADDRESSES_MAX];
	struct member other;
	uint32_t ports = 0;
	char name[16];

	connect_node(1, is_local);
	for (uint32_t i = 0; i < MANY; i++) {
		(void)snprintf(name, sizeof(name), "g%u", i);
		CM_ASSERT(!join(1, name, &many[i]));
		ports += !is_used[clu_group_port(many[i].group) - CLU_PORT_FIRST];
		is_used[clu_group_port(many[i].group) - CLU_PORT_FIRST] = true;
	}
	IS_U64(ports, MANY, "each group has its own port");
	IS_STR(many[0].seen, "", "joining calls nothing back");
	IS_INT(join(1, "g0", &other), -EEXIST, "a second join");
	IS_INT(join(1, "", &other), -EINVAL, "an empty name");
	IS_INT(clu_send(node[1], "x", 1), -ENOTSUP, "there is no primary group");
	sees(&many[0], "+1;", "the first view");
	IS_INT(clu_group_send(many[0].group, many, CLU_GROUP_MSG_MAX + 1), -EMSGSIZE, "too long");
	say(&many[0], "a");
	say(&many[0], "!");
	say(&many[0], "b");
	sees(&many[0], "a;!;", "nothing is delivered after leaving in a callback");
	sees(&many[1], "+1;", "another group has heard none of it");
	IS_INT(clu_group_resolve(many[1].group, 2, address), -ENOENT, "a node that is no member");
	clu_group_leave(many[1].group);
	IS_INT(join(1, "g1", &other), 0, "rejoin at once");
	sees(&other, "+1;", "a new view");
	say(&other, "c");
	sees(&other, "c;", "and messages");
	reaches(&other, 1, &other);
	disconnect_node(1);
}

static void test_two_nodes(void)
{
	struct member first, second;
	uint16_t usual_port;
	int foreign;

	IS_INT(join(1, "s", &first), 0, "node 1 joins");
	sees(&first, "+1;", "alone");
	IS_INT(join(2, "s", &second), 0, "node 2 joins");
	sees(&first, "+12;", "together");
	say(&first, "a");
	sees(&second, "+12;a;", "the newcomer can resolve the sender");
	reaches(&second, 1, &first);

	usual_port = clu_group_port(second.group);
	foreign = dup(clu_group_listener(second.group));
	say(&second, "last");
	clu_group_leave(second.group);
	sees(&first, "a;last;+1;", "a queued message precedes the leave");
	IS_INT(join(2, "s", &second), 0, "node 2 returns while a foreign socket has its port");
	OK(clu_group_port(second.group) != usual_port, "it gets another one");
	sees(&second, "+12;", "together again");
	say(&second, "b");
	sees(&first, "+12;b;", "node 1 has heard from it");
	reaches(&first, 2, &second);
	say(&second, "!");
	close(foreign);
	sees(&first, "!;", "both leave");
	sees(&second, "b;!;", "in the callback");
}

static void test_process_lock(void)
{
	IS_INT(clu_own(node[1], "x"), 0, "node 1 asks for a lock");
	sees(&locks[1], "x;", "and gets it");
	IS_INT(clu_own(node[2], "x"), 0, "node 2 asks");
	sees(&locks[2], "", "and waits");
	disconnect_node(1);
	sees(&locks[2], "x;", "the lock ends with the process");
	IS_STR(hub_tell(dir, "partition 1,3 2"), "", "the holder is partitioned");
	IS_INT(clu_own(node[3], "x"), 0, "node 3 asks");
	sees(&locks[3], "", "and waits for fencing");
	IS_STR(hub_tell(dir, "fenced 2"), "", "the holder is fenced");
	disconnect_node(2);
	sees(&locks[3], "x;", "then the lock moves");
}

static void test_endpoint(void)
{
	static const uint8_t wire[] = { 2, 0x6c, 0x52, 2, 4, 192, 0, 2, 1,
					6, 0x20, 0x01, 0x0d, 0xb8, [25] = 1 };
	static struct clu_port port;
	union clu_address address[CLU_ADDRESSES_MAX];
	uint8_t buf[CLU_ENDPOINT_BYTES_MAX];
	char text[CLU_ADDRESS_TEXT_BYTES];
	struct clu_endpoint endpoint;

	clu_port_message(&port, 7, wire, sizeof(wire));
	IS_INT(clu_port_resolve(&port, 7, address), 2, "a node with two links");
	IS_STR(clu_address_text(&address[0], text), "192.0.2.1:21100", "IPv4");
	IS_STR(clu_address_text(&address[1], text), "[2001:db8::1]:21100", "IPv6");
	IS_U64(clu_endpoint_encode(buf, &port.member[0]), sizeof(wire), "encoded length");
	IS_MEM(buf, wire, sizeof(wire), "encoded bytes");
	IS_INT(clu_endpoint_decode(buf, sizeof(wire) - 1, &endpoint), CM_E_WIRE_SHORT, "truncated");
	buf[3] = CLU_ADDRESSES_MAX + 1;
	IS_INT(clu_endpoint_decode(buf, sizeof(wire), &endpoint), CM_E_WIRE_FIELD, "nine links");
	clu_port_view(&port, &(struct clu_view){ .member_count = 1, .member = { 1 } });
	IS_INT(clu_port_resolve(&port, 7, address), -EAGAIN, "a node that left is forgotten");
}

int main(void)
{
	char path[64];
	pid_t hub;

	alarm(tap_hang_limit(120));
	CM_ASSERT(mkdtemp(dir));
	hub = hub_start(dir);
	CM_ASSERT(hub > 0);
	test_endpoint();
	test_one_node(true);
	test_one_node(false);
	for (uint32_t n = 1; n < NODES; n++)
		connect_node(n, false);
	test_two_nodes();
	test_process_lock();
	disconnect_node(3);
	(void)kill(hub, SIGKILL);
	(void)waitpid(hub, NULL, 0);
	(void)snprintf(path, sizeof(path), "%s/hub", dir);
	OK(!unlink(path) && !rmdir(dir), "nothing is left");
	return tap_done();
}
