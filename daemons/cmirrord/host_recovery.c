/* SPDX-License-Identifier: GPL-2.0-only */
/* host_recovery.c - recovery that waits: its description in status, and the verb confirm-off. */
#include "daemons/cmirrord/host.h"

#include <errno.h>

#include "daemons/cmirrord/node_names.h"

/* If there is a node to wait for, its name precedes the reason. */
static const struct {
	const char *reason, *remedy;
} wait_text[CML_WAIT_END] = {
	[CML_WAIT_QUORUM] = { "this node has no quorum", "start more nodes of the cluster" },
	[CML_WAIT_MEMBERSHIP] = { "the cluster membership is changing",
		"if this lasts, check corosync and fencing: cmirrorctl doctor" },
	[CML_WAIT_REPLACED] = {
		"was another machine when it last wrote to this mirror, so the legs may differ",
		"make sure that the old machine is off or reinstalled, then run: cmirrorctl "
		"confirm-off" },
	[CML_WAIT_LOG_FAILED] = { "is the coordinator and cannot use the log device",
		"restore the path to the log device, or run lvconvert --repair" },
	[CML_WAIT_FENCING] = { "has left and is neither back nor fenced",
		"start cmirrord on that node, or have it fenced" },
	[CML_WAIT_MERGE] = { "has yet to read the dirty regions of a stopped node",
		"if this lasts, check the log device on that node, and run cmirrorctl doctor" },
	[CML_WAIT_LEG_FAILED] = { "has a failed leg",
		"restore the path to the leg, or run lvconvert --repair" },
	[CML_WAIT_LEGS_DIFFER] = { "has not taken over the new leg states",
		"check cmirrord, clvmd and the storage paths on that node" },
	[CML_WAIT_JOINING] = { "is joining the mirror",
		"if this lasts, run cmirrorctl status on that node" },
	[CML_WAIT_SUSPENDING] = { "is suspending the mirror",
		"if this lasts, a suspend was interrupted: run lvchange --refresh" },
	[CML_WAIT_LOG_WRITE] = { "has yet to write the out-of-sync regions to the log",
		"if this lasts, check the log device on that node, and run cmirrorctl doctor" },
	[CML_WAIT_PAUSED] = { "the resync is paused", "run cmirrorctl resync resume" },
	[CML_WAIT_RESUME] = { "must suspend and resume its table",
		"if this lasts, start clvmd on that node" },
	[CML_WAIT_STALLED] = { "has not finished synchronizing any region for a minute",
		"run cmirrorctl status on each node to look for hung I/O; constant writes to a "
		"region also delay it" },
};

void host_show_wait(struct ctl_conn *conn, const struct mlog *mlog)
{
	struct cml_wait wait = cml_recovery_wait(mlog->cml);
	const char *subject = wait.cause == CML_WAIT_STALLED ? "the cluster" : "";

	if (!wait.cause)
		return;
	if (wait.nodeid)
		subject = clu_node_name(mlog->host->clu, wait.nodeid);
	ctl_put(conn, "wait_cause", "%s", cml_wait_name(wait.cause));
	ctl_put(conn, "wait_reason", "%s%s%s", subject, *subject ? " " : "",
		wait_text[wait.cause].reason);
	if (wait.cause == CML_WAIT_REPLACED)
		ctl_put(conn, "wait_remedy", "%s %u", wait_text[wait.cause].remedy, wait.nodeid);
	else
		ctl_put(conn, "wait_remedy", "%s", wait_text[wait.cause].remedy);
}

void host_confirm_off(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct cmn_event ev = { .type = CMN_EV_CONFIRM_OFF };
	struct cm_errmsg err;
	uint32_t waiting = 0;
	uint64_t nodeid;

	if (ctl_req_get_u64(req, "node", UINT32_MAX, &nodeid, &err)) {
		ctl_error(conn, -ERANGE, "%s", err.text);
		return;
	}
	/* Until every node has said HELLO, a replaced machine is not recognized. */
	if (cmn_check(host->cmn, &err)) {
		ctl_error(conn, -EAGAIN, "%s", node_names_expand(host->clu, err.text).text);
		return;
	}
	ev.nodeid = (uint32_t)nodeid;
	for (uint32_t i = 0; i < host->mlog_count; i++)
		waiting += cml_has_replaced(host->mlog[i]->cml, ev.nodeid);
	host_step(host, &ev);
	ctl_ok(conn);
	ctl_put(conn, "waiting", "%u", waiting);
}
