/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/quorum_probe.h"

#include <corosync/corotypes.h>
#include <corosync/cfg.h>
#include <corosync/quorum.h>
#include <poll.h>

#include "base/assert.h"

static void on_change(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring,
		      uint32_t count, const uint32_t *members)
{
	struct quorum_probe *probe;
	const void *context;

	(void)ring;
	if (quorum_context_get(handle, &context) != CS_OK)
		return;
	probe = (struct quorum_probe *)(uintptr_t)context;
	probe->state = (struct quorum_state){ .is_quorate = quorate, .own_id = probe->own_id };
	for (uint32_t i = 0; i < count && i < CM_ARRAY_COUNT(probe->state.member); i++)
		probe->state.member[probe->state.count++] = members[i];
}

static bool is_running(cs_error_t result)
{
	return result == CS_OK || result == CS_ERR_TRY_AGAIN;
}

static bool connect_probe(struct quorum_probe *probe)
{
	quorum_model_v1_data_t model = { .quorum_notify_fn = on_change };
	corosync_cfg_handle_t cfg;
	quorum_handle_t handle;
	uint32_t type;
	cs_error_t r;

	if (corosync_cfg_initialize(&cfg, NULL) != CS_OK)
		return false;
	r = corosync_cfg_local_get(cfg, &probe->own_id);
	corosync_cfg_finalize(cfg);
	if (r == CS_OK)
		r = quorum_model_initialize(&handle, QUORUM_MODEL_V1, (quorum_model_data_t *)&model,
					    &type, probe);
	if (r != CS_OK)
		return false;
	probe->handle = handle;
	return quorum_trackstart(handle, CS_TRACK_CHANGES) == CS_OK;
}

static bool await_change(const struct quorum_probe *probe, int wait_ms)
{
	struct pollfd input = { .events = POLLIN };
	int quorate;

	if (quorum_fd_get(probe->handle, &input.fd) != CS_OK)
		return false;
	if (poll(&input, 1, wait_ms) > 0)
		return is_running(quorum_dispatch(probe->handle, CS_DISPATCH_ONE_NONBLOCKING)) &&
		       !(input.revents & (POLLHUP | POLLERR));
	/* The round trip shows that corosync still responds. */
	return is_running(quorum_getquorate(probe->handle, &quorate));
}

void quorum_probe_poll(struct quorum_probe *probe, int wait_ms)
{
	bool was_connected = probe->handle;

	if ((was_connected || connect_probe(probe)) && await_change(probe, wait_ms))
		return;
	if (probe->handle)
		quorum_finalize(probe->handle);
	*probe = (struct quorum_probe){ 0 };
	if (!was_connected)
		poll(NULL, 0, wait_ms);
}
