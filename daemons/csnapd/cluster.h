/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cluster.h - csnapd's connection to the cluster. It exists, and memory is locked, only while there
 * are stores. Connecting and leaving can block, so a helper thread does both.
 */
#ifndef CM_CSNAPD_CLUSTER_H
#define CM_CSNAPD_CLUSTER_H

#include "lib/cluster/clu.h"
#include "lib/daemon/helper.h"

/* For the loop and the helper: corosync's libraries keep a 1 MiB buffer on the stack. */
#define CLUSTER_STACK_BYTES (1280U << 10)

struct cluster {
	/* Set by the caller; the rest starts as zero. */
	struct loop *loop;
	struct helper *helper;
	const char *provider;	/* NULL: corosync if it is configured, else local */
	bool allow_no_fencing;
	void (*locked)(void *ctx, const char *name, int result);
	void *ctx;

	struct clu *clu;	/* NULL while not connected */
	bool is_needed, is_lost;
	bool has_stale_lockspace;
	int error;		/* of the last attempt to connect, until the next begins */
	struct cm_errmsg err;
	uint64_t retry_ms, leave_ms, dispatch_ms;
	int fd[CLU_FDS_MAX];
	uint32_t fd_count;
	struct {
		struct clu *clu;
		int result;
		struct cm_errmsg err;
	} job;
};

/* Arranges to leave a lockspace that a killed process has left behind. */
void cluster_init(struct cluster *cluster);
/* Runs the callbacks that are due. */
void cluster_dispatch(struct cluster *cluster);
/* Connects or leaves, and returns when to call both functions again. */
uint64_t cluster_run(struct cluster *cluster, bool is_needed, bool is_exiting);
bool cluster_is_closed(const struct cluster *cluster);

#endif
