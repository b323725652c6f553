/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * retire.c - suspended tables that nobody may need any more.
 *
 * A suspended mirror gets a table of another shape: longer, with other legs, on another log device.
 *
 * The kernel makes the new instance (CTR) while the old one is there, and destroys that only when
 * the new one has been resumed. To the core a log has one shape for as long as it lives. So when
 * every instance of a log is suspended and this node has left it, the log is closed, and the CTR of
 * another shape opens it anew, as after a deactivation. What the kernel still has is *retired*. So
 * is what a former process left suspended, from our start on:
 *
 *	t0	a mirror is suspended for a change, and cmirrord is killed
 *	t1	somebody asks for the mirror's status. To -ESRCH the kernel would replay CTR and
 *		RESUME of the old table, and this node would open the log that is at rest, while
 *		the metadata change
 *	t2	the new table would be refused for ever: no POSTSUSPEND comes of what is suspended
 *
 * The stock client's RESUME looks alike whether it is a replay or somebody takes the old table
 * back. But a suspended mirror has no I/O, and copies nothing. So not the RESUME tells, but what
 * comes next:
 *
 *	CTR, RESUME, suspends, clears	0, and nothing runs
 *	status, count in sync		-EINVAL: the kernel shows no log, and counts 0
 *	anything else			it runs, since a RESUME that was answered 0, or met no
 *					daemon. Nothing was told to it since. It is forgotten, and
 *					-ESRCH makes its kernel tell all anew, and ask again
 *
 * mirror_resume() asks for GET_RESYNC_WORK at once, so nobody waits for a write to find out.
 */
#include <errno.h>

#include "daemons/cmirrord/host.h"
#include "lib/daemon/lg.h"

static void retired_dtr(void *ctx, struct reg_inst *inst)
{
	orphan_dtr(ctx, inst->uuid, inst->luid);
}

static int retired_error(const struct kabi_req *req)
{
	if (req->type == KABI_STATUS_INFO || req->type == KABI_GET_SYNC_COUNT)
		return -EINVAL;
	return rest_is_disproved_by(req) ? -ESRCH : 0;
}

static void retired_request(void *ctx, struct reg_inst *inst, const struct kabi_req *req)
{
	int error = retired_error(req);

	if (error == -ESRCH)
		retire_undo(ctx, inst);
	host_reply(ctx, req, error);
}

static uint32_t retired_region_size_sect(void *ctx, const struct reg_inst *inst)
{
	(void)ctx;
	(void)inst;
	return 0;
}

void retire_type_init(struct host *host)
{
	host->type_retired = (struct log_type){
		.word = "retired", .ctx = host, .dtr = retired_dtr, .request = retired_request,
		.region_size_sect = retired_region_size_sect,
	};
}

bool retire_is_of(const struct reg_inst *inst)
{
	return inst->type->dtr == retired_dtr;
}

void retire_add(struct host *host, const char *uuid, uint64_t luid)
{
	struct reg_inst *inst;

	if (registry_find(host->registry, uuid, luid))
		return;		/* twice in a file that is damaged */
	if (registry_add(host->registry, uuid, luid, &host->type_retired, NULL, &inst))
		lg_line(LG_WARN, uuid, "too many suspended tables to track");
}

void retire_undo(struct host *host, struct reg_inst *inst)
{
	registry_del(host->registry, inst);
}

static void instances_retire(struct mlog *mlog)
{
	const struct persist_head *head = mlog->persist.head;
	struct host *host = mlog->host;
	struct reg_inst *inst;

	for (uint32_t i = 0; i < CML_LUIDS_MAX; i++) {
		inst = registry_find(host->registry, mlog->uuid, head->luid[i]);
		if (!inst)	/* 0: a free place, and no instance's number */
			continue;
		inst->type = &host->type_retired;
		inst->log = NULL;
	}
}

/* Its last table has left the cluster, in order. One that was only loaded may be resumed yet. */
static bool is_at_rest(const struct mlog *mlog)
{
	return mlog->has_run && mlog_has_left(mlog) && !persist_running_count(mlog->persist.head);
}

/*
 * What the core has not ended yet, a lock or an event under way, ends in a moment: then the log
 * goes with the next chores, this CTR is refused, and whoever loads the table tries again.
 */
bool retire_for(struct mlog *mlog, const struct kabi_ctr *ctr)
{
	struct host *host = mlog->host;
	uint32_t i = 0;

	if (kabi_ctr_same_shape(&mlog->ctr, ctr) || !is_at_rest(mlog))
		return false;
	lg_line(LG_INFO, mlog->subject, "closed because its layout changes");
	instances_retire(mlog);
	mlog_instances_forget(mlog);
	mlog->inst_count = 0;
	if (!cml_is_idle(mlog->cml) || host->late_count) {
		host->has_chores = true;
		return false;
	}
	while (host->mlog[i] != mlog)
		i++;
	host->mlog[i] = host->mlog[--host->mlog_count];
	mlog_free(mlog);
	return true;
}
