/* SPDX-License-Identifier: GPL-2.0-only */
/* dlmd.h - the main thread of cmirror-dlmd, which controls the kernel DLM and answers requests. */
#ifndef CM_DLMD_DLMD_H
#define CM_DLMD_DLMD_H

#include "daemons/cmirror-dlmd/dlm_kernel.h"
#include "daemons/cmirror-dlmd/heartbeat.h"
#include "lib/cluster/o2cb_state.h"
#include "lib/daemon/ctl.h"

struct dlmd {
	struct heartbeat hb;
	struct loop *loop;
	struct dlm_kernel kernel;
	struct control control;
	struct control_input input;
	struct o2cb_state state;	/* as last published */
	int state_fd;
	bool is_serving;		/* the kernel is open */
	bool has_failed;		/* the kernel refused an effect; a reset follows */
	bool should_stop;		/* when no lockspace is left */
	uint64_t start_ms, plock_warning_ms;
	struct cm_errmsg error;		/* why the start has failed */
	struct region_request {
		struct ctl_conn *conn;	/* waits for the region with this index */
		uint64_t end_ms;
		struct cm_errmsg error;
	} request[HB_REGIONS_MAX];
};

/* lockspaces.c */

/* Opens the kernel and watches its requests. Returns 0, or a negative errno with d->error. */
int lockspaces_start(struct dlmd *d) CM_MUST_CHECK;
void lockspaces_step(struct dlmd *d);

/*
 * requests.c: "join device=PATH", "leave name=LOCKSPACE" and "status". The objects of
 * the status are described in cmirrorctl(8).
 */
ctl_handler_fn requests_handle;
/* Answers the joins and leaves that have finished. With the mutex held. */
void requests_finish(struct dlmd *d);

#endif
