/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_request.h - a request that every node carries out on its own: one REQUEST, and one REPLY
 * from each node. Unlike an operation it names no mirror, takes no lock and is never undone, so it
 * must be safe to repeat.
 *
 * A node has a few requests of each verb under way, and further ones wait there in order. A verb
 * that hangs thus delays no other, and a worker can make a request with another verb.
 *
 * The text of a request is a worker's verb and at most two words:
 *
 *	checkpoint-seen VG_UUID CHECKPOINT	checkpoint_peers.c
 *	confirm-off NODEID	work_confirm.c
 *	heal-yield VG [DM_UUID]	heal_pause.c
 *	late-writes VG PV_UUID	late_writes.c
 *	leg-change DM_UUID ACTION	work_leg_change.c
 *	lv-open DM_UUID		snapshot_kind.c
 *	lv-use DM_UUID		work_command.c
 *	lv-witness LV VERSION	lv_witness.c
 *	metadata-seen VG VERSION	metadata_peers.c
 *	origin-trim DM_UUID SNAPSHOT_DM_UUID	snapshot_trim.c
 *	pv-identity VG QUESTIONS	lun_peers.c
 *	redundancy		work_redundancy.c
 *	scrub-digest VG, scrub-record DM_UUID RECORD	replicas.c
 *	scrub-load		pace.c
 *	scrub-suspects VG/DM_UUID tag|review	suspect_snapshots.c
 *	snapshot-invalidate VG/DM_UUID	work_snapshot_mark.c
 *	vg-fate VG_UUID		shared_vgs.c
 *	vg-forget VG removed|missing	shared_vgs.c
 *	vg-starting VG		shared_vgs.c
 *	visible-pvs VG [VG_UUID]	metadata_peers.c
 *	witness LOG_UUID	work_witness.c
 */
#ifndef CM_CLVMD_HOST_REQUEST_H
#define CM_CLVMD_HOST_REQUEST_H

#include "base/pool.h"
#include "daemons/clvmd/common/cvw.h"
#include "daemons/clvmd/loop/child.h"
#include "lib/cluster/clu.h"
#include "lib/daemon/ctl.h"

#define REQUEST_VERB_BYTES	32

struct host;

struct request_job {		/* free while its child is not running */
	struct host *host;
	struct child child;
	struct cvw_msg reply;
	char verb[REQUEST_VERB_BYTES];
	uint64_t late_ms;	/* the node that has asked waits until then */
};

/* One that was made on this node. */
struct request {
	struct ctl_conn *conn;	/* NULL = free */
	struct cvw_msg msg;
	char verb[REQUEST_VERB_BYTES];
	uint64_t serial;
	uint32_t busy_count, resend_count;	/* of nodes that had no worker for it */
	uint64_t deadline_ms;	/* 0 while it waits for its turn */
	uint32_t pending_count, pending[CLU_NODES_MAX];	/* nodes that have not replied */
};

/* Zero at first. */
struct requests {
	uint64_t last_number;
	struct pool made, jobs;
};

/* Its upper half is the id of this node. */
uint64_t request_id_next(struct host *h);
/* The control verb "request text=...". Answers node=, nodeid=, code= and text= for each node. */
void request_start(struct host *h, struct ctl_conn *conn, const char *text);
/* A REQUEST or a REPLY. */
void request_message(struct host *h, uint32_t from, const struct cvw_msg *msg);
void request_tick(struct host *h, uint64_t now_ms);

#endif
