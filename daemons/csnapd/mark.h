/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mark.h - reads or writes a snapshot's invalidation mark, and retries until that succeeds.
 *
 * In a cluster, clvmd keeps the mark in the LVM metadata. With the local provider there is no
 * clvmd, and the mark is a file in CM_STATE_DIR.
 */
#ifndef CM_CSNAPD_MARK_H
#define CM_CSNAPD_MARK_H

#include "daemons/csnapd/instance.h"
#include "lib/daemon/helper.h"

/* Shared by all stores. */
struct mark_backend {
	uint32_t open_requests;		/* to clvmd */
	struct helper *helper;		/* for the files; the rest describes its job */
	struct mark_request *owner;	/* NULL once cancelled */
	char file[CSNAPD_ID_CHARS + 32];
	bool is_write;
	int result;
};

struct mark_request {
	struct instance *instance;
	struct mark_backend *backend;
	bool is_write;
	bool is_wanted;			/* set this to start */
	int fd;
	uint64_t due_ms;		/* of the next attempt, or the end of this one */
	struct cm_errmsg error;		/* of the last attempt */
};

void mark_init(struct mark_request *request, struct instance *instance,
	       struct mark_backend *backend, bool is_write);
void mark_close(struct mark_request *request);
uint64_t mark_run(struct mark_request *request);

#endif
