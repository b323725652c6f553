/* SPDX-License-Identifier: GPL-2.0-only */
/* service.h - runs the state machine of one open store. Only service_start() allocates. */
#ifndef CM_CSNAPD_SERVICE_H
#define CM_CSNAPD_SERVICE_H

#include "daemons/csnapd/agent.h"
#include "daemons/csnapd/journal.h"
#include "daemons/csnapd/mark.h"
#include "daemons/csnapd/server.h"
#include "daemons/csnapd/store_io.h"

/* Zero at first, except for the instance, which lacks only its group. */
struct service {
	struct instance instance;
	struct agent agent;
	struct server server;
	struct store_io io;
	struct mark_request mark_read, mark_write;
	struct journal journal;
	struct snap_status status;	/* after the last run, as is */
	struct cm_errmsg problem;	/* why writes wait, or "" */
	char lock_name[CLU_OWN_NAME_MAX + 1];
	uint64_t lock_retry_ms, tick_ms, next_run_ms;
	uint8_t unsent[CLU_GROUP_MSG_MAX];
	size_t unsent_bytes;
	bool is_quorate, has_logged_message, is_invalid_in_kernel;
	bool is_stopped;		/* SNAP_FX_STOPPED */
};

/* Joins the group. Returns 0, or a negative errno with @err. */
int service_start(struct service *service, struct mark_backend *marks, uint32_t give_up_s,
		  struct cm_errmsg *err) CM_MUST_CHECK;
/* Undoes service_start(). Unless is_stopped, the caller must release the lock later. */
void service_end(struct service *service);
/* Does what is due, and returns when to call again at the latest. */
uint64_t service_run(struct service *service);
/* The result of the request for lock_name. */
void service_locked(struct service *service, int result);
/* Fills in all but status->store. */
void service_status(const struct service *service, struct csnapd_status *status);

#endif
