/* SPDX-License-Identifier: GPL-2.0-only */
/* attachment.h - the stores of this node: opens those that are wanted, and closes the others. */
#ifndef CM_CSNAPD_ATTACHMENT_H
#define CM_CSNAPD_ATTACHMENT_H

#include "base/list.h"
#include "daemons/csnapd/cluster.h"
#include "daemons/csnapd/resources.h"

struct attachment {
	struct list link;
	struct attach_record record;
	char name[2 * CSNAPD_NAME_BYTES];
	bool is_wanted;
	bool is_restored;		/* from a record, so failures are retried */
	/* An earlier agent may still write and hold the lock, so we must stay in the lockspace. */
	bool has_predecessor;
	char abandoned_lock[CLU_OWN_NAME_MAX + 1];	/* to release after that, or "" */
	bool is_stopping;
	struct service *service;	/* NULL while it is not open */
	int error;			/* of the last attempt to open it */
	struct cm_errmsg err;
	uint64_t retry_ms, handover_end_ms;
	uint64_t settled_ms;		/* until then, a request explains a missing server */
};

struct attachments {
	/* Set by the caller; the rest starts as zero. */
	struct cluster cluster;
	struct helper *helper;
	struct mark_backend marks;
	uint32_t give_up_s, store_wait_s, extend_wait_s;
	bool is_exiting;		/* close all stores, but keep their records */

	struct list list;
	uint32_t count;
	struct attachment *opening;	/* the subject of the job; NULL = none */
	bool is_job_outdated;		/* it was attached again meanwhile */
	struct resources_job job;
};

/* Restores the stores of the previous process. */
void attachments_init(struct attachments *all);
/* Does what is due, and returns when to call again at the latest. */
uint64_t attachments_run(struct attachments *all);
/* Frees those that are closed and no longer wanted. */
void attachments_reap(struct attachments *all);

struct attachment *attachment_find(struct attachments *all, const char *id);
/* These start the change, and return 0 or a negative errno with @err. */
int attachment_add(struct attachments *all, const struct csnapd_store *store,
		   struct cm_errmsg *err) CM_MUST_CHECK;
int attachment_remove(struct attachment *attachment, struct cm_errmsg *err) CM_MUST_CHECK;
bool attachment_is_closed(const struct attachments *all, const struct attachment *attachment);
/* What it is waiting for, or "" if it is connected to a server. */
const char *attachment_problem(const struct attachment *attachment);

#endif
