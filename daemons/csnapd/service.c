/* SPDX-License-Identifier: GPL-2.0-only */
/* service.c - see service.h. */
#include "daemons/csnapd/service.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>

#include "base/hash.h"

#define LOCK_RETRY_MS	1000u

/* ---- events ---- */

static void on_view(void *ctx, const struct clu_view *view)
{
	struct service *service = ctx;

	service->is_quorate = view->quorate;
	service->has_logged_message = false;
	service->instance.is_due = true;
	snap_view(service->instance.snap, view->nr, view->member, view->member_count, view->usable);
}

static void on_message(void *ctx, uint32_t from_nodeid, const uint8_t *buf, size_t len_bytes)
{
	struct service *service = ctx;
	int r = snap_message(service->instance.snap, from_nodeid, buf, len_bytes);

	service->instance.is_due = true;
	if (!r || service->has_logged_message)
		return;
	service->has_logged_message = true;
	instance_log(&service->instance, LG_WARN, "ignored a message from %s: %s",
		     clu_node_name(service->instance.clu, from_nodeid), cm_strerror(r));
}

static void on_kernel(void *ctx, int fd, uint32_t events)
{
	struct csnap_event event[CSNAP_EVENTS_MAX];
	struct service *service = ctx;
	int count = ksnap_events(service->instance.ksnap, event);

	(void)fd;
	(void)events;
	service->instance.is_due = true;
	for (int i = 0; i < count; i++) {
		if (event[i].type == CSNAP_EVENT_DISCONNECTED)
			agent_disconnected(&service->agent, event[i].error);
		else
			store_io_complete(&service->io, &event[i]);
	}
}

void service_locked(struct service *service, int result)
{
	service->instance.is_due = true;
	if (!result) {
		snap_locked(service->instance.snap);
		return;
	}
	instance_log(&service->instance, LG_ERR, "cannot lock the store, will retry: %s",
		     cm_strerror(result));
	service->lock_retry_ms = loop_now_ms(service->instance.loop) + LOCK_RETRY_MS;
}

/* ---- effects ---- */

static void lock_request(struct service *service)
{
	int r = clu_own(service->instance.clu, service->lock_name);

	service->lock_retry_ms = LOOP_NEVER;
	if (r)
		service_locked(service, r);
}

static void perform(struct service *service, const struct snap_effect *effect)
{
	switch (effect->type) {
	case SNAP_FX_MULTICAST:
		CM_ASSERT(effect->len_bytes <= sizeof(service->unsent));
		memcpy(service->unsent, effect->buf, effect->len_bytes);
		service->unsent_bytes = effect->len_bytes;
		break;
	case SNAP_FX_LOCK:
		lock_request(service);
		break;
	case SNAP_FX_UNLOCK:
		service->lock_retry_ms = LOOP_NEVER;
		clu_disown(service->instance.clu, service->lock_name);
		break;
	case SNAP_FX_READ:
	case SNAP_FX_WRITE:
	case SNAP_FX_COPY:
		store_io_submit(&service->io, effect);
		break;
	case SNAP_FX_READ_MARK:
		service->mark_read.is_wanted = true;
		break;
	case SNAP_FX_WRITE_MARK:
		service->mark_write.is_wanted = true;
		break;
	case SNAP_FX_SERVER:
		agent_set_server(&service->agent, effect->nodeid);
		break;
	case SNAP_FX_STOPPED:
		service->is_stopped = true;
		break;
	}
}

/* While the group's queue is full, further effects stay in the state machine. */
static bool multicast_flush(struct service *service)
{
	if (service->unsent_bytes &&
	    !clu_group_send(service->instance.group, service->unsent, service->unsent_bytes))
		service->unsent_bytes = 0;
	return !service->unsent_bytes;
}

static int mode_set(const struct service *service)
{
	return ksnap_mode(service->instance.ksnap, CSNAP_MODE_FAIL_FAST |
			  (service->status.store_is_away ? CSNAP_MODE_STORE_AWAY : 0));
}

static void step(struct service *service, uint64_t now_ms)
{
	struct snap *snap = service->instance.snap;
	bool was_away = service->status.store_is_away;
	struct snap_effect effect;

	if (now_ms >= service->tick_ms) {
		service->tick_ms = LOOP_NEVER;
		store_io_tick(&service->io);
		snap_tick(snap);
	}
	if (now_ms >= service->lock_retry_ms)
		lock_request(service);
	while (multicast_flush(service) && snap_next_effect(snap, &effect))
		perform(service, &effect);
	if (snap_wants_tick(snap) || store_io_wants_tick(&service->io) || service->unsent_bytes)
		service->tick_ms = earlier(service->tick_ms, now_ms + SNAP_TICK_MS);
	snap_status(snap, &service->status);
	if (service->status.store_is_away != was_away)
		(void)mode_set(service);
	if (service->status.health == SNAP_INVALID && !service->is_invalid_in_kernel)
		service->is_invalid_in_kernel = !ksnap_invalidate(service->instance.ksnap);
}

/* ---- status ---- */

static void find_problem(const struct service *service, struct cm_errmsg *problem)
{
	const struct snap_status *status = &service->status;
	const struct agent *agent = &service->agent;
	char address[CLU_ADDRESS_TEXT_BYTES];

	problem->text[0] = 0;
	if (service->is_invalid_in_kernel)
		return;
	if (!status->member_count)
		cm_err_set(problem, "joining the service group");
	else if (!service->is_quorate)
		cm_err_set(problem, "no quorum");
	else if (service->mark_write.error.text[0])
		cm_err_set(problem, "cannot mark the snapshot invalid: %s",
			   service->mark_write.error.text);
	else if (status->health == SNAP_FAILED && status->server)
		cm_err_set(problem, "the server is invalidating the snapshot");
	else if (status->role == SNAP_JOINING && service->mark_read.error.text[0])
		cm_err_set(problem, "cannot check whether the snapshot is valid: %s",
			   service->mark_read.error.text);
	else if (status->role == SNAP_CANDIDATE)
		cm_err_set(problem, "waiting for fencing, or for the previous server's last write");
	else if (!agent->server)
		cm_err_set(problem, "no server is active yet");
	else if (agent->failures)
		cm_err_set(problem, "cannot connect to the server on %s at TCP %s: %s",
			   clu_node_name(service->instance.clu, agent->server),
			   clu_address_text(&agent->failed_peer, address),
			   cm_strerror(agent->error));
	else if (!agent->is_connected)
		cm_err_set(problem, "connecting to the server");
}

void service_status(const struct service *service, struct csnapd_status *status)
{
	const struct snap_status *core = &service->status;

	*status = (struct csnapd_status){
		.role = core->role,
		.health = core->health,
		.cause = core->cause,
		.server = core->server,
		.member_count = core->member_count,
		.port = clu_group_port(service->instance.group),
		.is_connected = service->agent.is_connected,
		.is_unreadable = core->store_unreadable,
		.is_hung = service->io.is_hung,
		.is_full = core->is_full,
		.exceptions = core->exceptions,
		.used_chunks = core->used_chunks,
		.store_chunks = core->store_chunks,
		.memory_bytes = core->memory_bytes + sizeof(*service),
		.requests = core->requests,
		.copies = core->copies,
		.commits = core->commits,
	};
	CM_STATIC_ASSERT(sizeof(status->member) == sizeof(core->member));
	memcpy(status->member, core->member, sizeof(status->member));
	if (core->server)
		(void)snprintf(status->server_name, sizeof(status->server_name), "%s",
			       clu_node_name(service->instance.clu, core->server));
}

uint64_t service_run(struct service *service)
{
	uint64_t next_ms, now_ms = loop_now_ms(service->instance.loop);

	if (!service->instance.is_due && now_ms < service->next_run_ms)
		return service->next_run_ms;
	service->instance.is_due = false;
	step(service, now_ms);
	next_ms = earlier(service->tick_ms, service->lock_retry_ms);
	next_ms = earlier(next_ms, server_run(&service->server));
	next_ms = earlier(next_ms, agent_run(&service->agent));
	next_ms = earlier(next_ms, mark_run(&service->mark_read));
	next_ms = earlier(next_ms, mark_run(&service->mark_write));
	find_problem(service, &service->problem);
	next_ms = earlier(next_ms, journal_run(&service->journal, &service->instance,
					       &service->status, service->problem.text));
	service->next_run_ms = next_ms;
	return next_ms;
}

/* ---- start and end ---- */

int service_start(struct service *service, struct mark_backend *marks, uint32_t give_up_s,
		  struct cm_errmsg *err)
{
	struct instance *instance = &service->instance;
	const char *id = instance->store.id;
	char name[CLU_NAME_MAX];
	const struct clu_group_config config = {
		.name = name, .with_port = true, .view = on_view, .message = on_message,
		.ctx = service,
	};
	int r;

	/* Both names are part of the protocol. The whole id is too long for a lock. */
	(void)snprintf(name, sizeof(name), CSNAPD_GROUP_PREFIX "%s", id);
	(void)snprintf(service->lock_name, sizeof(service->lock_name), "%016" PRIx64 ":%.32s",
		       cm_hash64(0, id, SNAP_UUID_BYTES), id + SNAP_UUID_BYTES);
	r = clu_group_join(instance->clu, &config, &instance->group, err);
	if (r)
		return r;
	service->lock_retry_ms = service->tick_ms = LOOP_NEVER;
	service->io = (struct store_io){ .instance = instance, .give_up_s = give_up_s };
	if (!mode_set(service))
		snap_set_fails_reads(instance->snap);
	agent_init(&service->agent, instance);
	server_init(&service->server, instance, clu_group_listener(instance->group));
	mark_init(&service->mark_read, instance, marks, false);
	mark_init(&service->mark_write, instance, marks, true);
	r = loop_fd_add(instance->loop, ksnap_fd(instance->ksnap), EPOLLIN, on_kernel, service);
	if (r) {
		cm_err_set(err, "event loop: %s", cm_strerror(r));
		service_end(service);
	}
	return r;
}

void service_end(struct service *service)
{
	loop_fd_del(service->instance.loop, ksnap_fd(service->instance.ksnap));
	mark_close(&service->mark_read);
	mark_close(&service->mark_write);
	server_close(&service->server);
	agent_close(&service->agent);
	clu_group_leave(service->instance.group);
}
