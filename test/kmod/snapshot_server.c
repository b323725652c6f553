/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/kmod/snapshot_server.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static int copy_start(struct server *server, const struct snap_effect *effect)
{
	struct csnap_extent extents[CSNAP_EXTENTS_MAX] = { 0 };

	for (uint32_t i = 0; i < effect->extent_count; i++) {
		extents[i].origin_sect = effect->extents[i].origin_sect;
		extents[i].store_sect = effect->extents[i].store_sect;
		extents[i].len_sect = effect->extents[i].len_sect;
	}
	return ksnap_copy(server->agent, effect->io, extents, effect->extent_count);
}

static int effect_run(struct server *server, const struct snap_effect *fx)
{
	switch (fx->type) {
	case SNAP_FX_MULTICAST:
		return snap_message(server->snap, 1, fx->buf, fx->len_bytes);
	case SNAP_FX_LOCK:
		snap_locked(server->snap);
		return 0;
	case SNAP_FX_READ_MARK:
		snap_mark_read(server->snap, false);
		return 0;
	case SNAP_FX_SERVER:
		return 0;
	case SNAP_FX_READ:
		return ksnap_read(server->agent, fx->io, fx->offset_bytes, fx->buf, fx->len_bytes);
	case SNAP_FX_WRITE:
		server->ios_left--;
		return ksnap_write(server->agent, fx->io, fx->offset_bytes, fx->buf, fx->len_bytes);
	case SNAP_FX_COPY:
		server->ios_left--;
		return copy_start(server, fx);
	default:
		return -EINVAL;
	}
}

static void effects_run(struct server *server)
{
	struct snap_effect effect;

	while (server->ios_left && snap_next_effect(server->snap, &effect))
		if (effect_run(server, &effect))
			kt_die("server", "an effect failed");
}

void server_step(struct server *server)
{
	struct pollfd fds[] = { { .fd = server->socket, .events = POLLIN },
				{ .fd = ksnap_fd(server->agent), .events = POLLIN } };
	struct csnap_event events[CSNAP_EVENTS_MAX];
	uint8_t buf[4096];
	ssize_t len;

	poll(fds, 2, 1);
	/* A few requests at a time, so that a batch takes several copies and commits. */
	len = recv(server->socket, buf, 200, MSG_DONTWAIT);
	if (len > 0 && snap_client_input(server->snap, server->client, buf, len))
		kt_die("server", "malformed request");
	for (int i = ksnap_events(server->agent, events); i-- > 0;) {
		if (events[i].error)
			kt_die("server", strerror(-events[i].error));
		snap_io_done(server->snap, events[i].tag, SNAP_IO_OK);
	}
	effects_run(server);
	while ((len = snap_client_output(server->snap, server->client, buf, sizeof(buf))))
		if (send(server->socket, buf, len, MSG_NOSIGNAL) != len)
			kt_die("server", "cannot answer");
}

void server_start(struct server *server, uint32_t chunk_sect)
{
	struct snap_config config = { .nodeid = 1, .chunk_sect = chunk_sect,
				      .origin_sect = ORIGIN_SECT, .store_sect = STORE_SECT };
	uint8_t hello[SNAP_HELLO_BYTES], reply[SNAP_HELLO_BYTES];

	*server = (struct server){ .agent = agent_open("a", chunk_sect), .ios_left = UINT32_MAX };
	if (snap_create(&config, &server->snap, NULL))
		kt_die("server", "cannot start");
	snap_view(server->snap, 1, &config.nodeid, 1, true);
	effects_run(server);
	snap_agent_hello(server->snap, hello);
	server->client = snap_client_accept(server->snap, hello, reply);
	server->socket = agent_connect(server->agent);
}

void server_stop(struct server *server)
{
	ksnap_close(server->agent);
	close(server->socket);
	snap_destroy(server->snap);
	server->snap = NULL;
}

void targets_load(uint32_t chunk_sect)
{
	char line[128];

	snprintf(line, sizeof(line), REAL " 1 a %u", chunk_sect);
	device_load(ORIGIN, ORIGIN_SECT, "csnap-origin", line);
	snprintf(line, sizeof(line), REAL " " COW " P %u a", chunk_sect);
	device_load(SNAPSHOT, ORIGIN_SECT, "csnap", line);
}
