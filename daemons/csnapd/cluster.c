/* SPDX-License-Identifier: GPL-2.0-only */
/* cluster.c - see cluster.h. */
#include "daemons/csnapd/cluster.h"

#include <malloc.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <unistd.h>

#include "daemons/csnapd/link.h"
#include "lib/daemon/lg.h"
#include "lib/daemon/memlock.h"
#include "lib/daemon/paths.h"

#define LOCKSPACE	"csnapd"
#define HEAP_BYTES	(1u << 20)
#define RETRY_MS	1000u
/* Leaving stops the lockspace on all nodes for a moment, so let a new server get its lock first. */
#define LINGER_MS	2000u

static void on_owned(void *ctx, const char *name, int result)
{
	struct cluster *cluster = ctx;

	cluster->locked(cluster->ctx, name, result);
}

static void on_lost(void *ctx, const char *reason)
{
	struct cluster *cluster = ctx;

	lg_err("%s", reason);
	cluster->is_lost = true;
}

static bool on_may_stop(void *ctx)
{
	const struct cluster *cluster = ctx;

	if (cluster->is_needed)
		lg_warn("refused to let corosync stop: deactivate the LVs with snapshots first");
	return !cluster->is_needed;
}

static void on_readable(void *ctx, int fd, uint32_t events)
{
	struct cluster *cluster = ctx;

	(void)fd;
	(void)events;
	cluster->dispatch_ms = 0;
}

/* Returns whether all descriptors are watched. */
static bool watch(struct cluster *cluster)
{
	int fd[CLU_FDS_MAX] = { 0 };
	uint32_t count = cluster->clu ? clu_fds(cluster->clu, fd) : 0;

	if (count == cluster->fd_count && !memcmp(fd, cluster->fd, count * sizeof(*fd)))
		return true;
	while (cluster->fd_count)
		loop_fd_del(cluster->loop, cluster->fd[--cluster->fd_count]);
	for (uint32_t i = 0; i < count; i++)
		if (!loop_fd_add(cluster->loop, fd[i], EPOLLIN, on_readable, cluster))
			cluster->fd[cluster->fd_count++] = fd[i];
	return cluster->fd_count == count;
}

static void memory_release(void *job)
{
	(void)job;
	(void)munlockall();
	(void)malloc_trim(0);
}

static void connect_job(void *job)
{
	static const struct clu_callbacks callbacks = {
		.owned = on_owned, .lost = on_lost, .may_stop = on_may_stop,
	};
	struct cluster *cluster = job;
	struct clu_config config = {
		.provider = cluster->provider,
		.process_lockspace = LOCKSPACE,
		.allow_no_fencing = cluster->allow_no_fencing,
		.callbacks = &callbacks,
		.ctx = cluster,
	};

	/* Only now: the package starts csnapd before the cluster is configured. */
	if (!config.provider)
		config.provider = access(COROSYNC_CONF, F_OK) ? "local" : "corosync";
	cluster->job.result = clu_create(&config, &cluster->job.clu, &cluster->job.err);
	if (cluster->job.result)
		return;
	cluster->job.result = clu_require(cluster->job.clu,
					  CLU_CAP_MULTICAST | CLU_CAP_QUORUM | CLU_CAP_OWN,
					  &cluster->job.err);
	if (cluster->job.result)
		clu_destroy(cluster->job.clu);
}

static void connect_done(void *job)
{
	struct cluster *cluster = job;

	cluster->error = cluster->job.result;
	if (cluster->error) {
		cluster->err = cluster->job.err;
		cluster->retry_ms = loop_now_ms(cluster->loop) + RETRY_MS;
		memory_release(cluster);
		return;
	}
	cluster->clu = cluster->job.clu;
	lg_info("connected: provider %s, node %u", clu_provider(cluster->clu),
		clu_nodeid(cluster->clu));
}

static void connect_start(struct cluster *cluster)
{
	cluster->has_stale_lockspace = false;
	cluster->error = 0;
	cluster->job.result = memlock_all(CLUSTER_STACK_BYTES, HEAP_BYTES, &cluster->job.err);
	if (cluster->job.result)
		connect_done(cluster);
	else if (helper_start(cluster->helper, connect_job, connect_done, cluster))
		CM_UNREACHABLE();
}

static void leave_job(void *job)
{
	struct cluster *cluster = job;

	clu_leave_clean(cluster->job.clu);
}

static void leave_start(struct cluster *cluster)
{
	cluster->job.clu = cluster->clu;
	cluster->clu = NULL;
	cluster->is_lost = false;
	(void)watch(cluster);
	if (helper_start(cluster->helper, leave_job, memory_release, cluster))
		CM_UNREACHABLE();
}

void cluster_init(struct cluster *cluster)
{
	cluster->has_stale_lockspace = !access("/sys/kernel/dlm/" LOCKSPACE, F_OK);
}

void cluster_dispatch(struct cluster *cluster)
{
	if (cluster->clu && loop_now_ms(cluster->loop) >= cluster->dispatch_ms)
		clu_dispatch(cluster->clu);
}

static uint64_t run_disconnected(struct cluster *cluster, uint64_t now_ms)
{
	if (helper_is_busy(cluster->helper))
		return LOOP_NEVER;
	if (!cluster->is_needed && !cluster->has_stale_lockspace) {
		cluster->error = 0;
		return LOOP_NEVER;
	}
	if (now_ms >= cluster->retry_ms)
		connect_start(cluster);
	return helper_is_busy(cluster->helper) ? LOOP_NEVER : cluster->retry_ms;
}

uint64_t cluster_run(struct cluster *cluster, bool is_needed, bool is_exiting)
{
	uint64_t now_ms = loop_now_ms(cluster->loop);
	int timeout_ms;

	if (is_needed != cluster->is_needed)
		cluster->leave_ms = is_needed ? LOOP_NEVER : now_ms + LINGER_MS;
	cluster->is_needed = is_needed;
	if (!cluster->clu)
		return run_disconnected(cluster, now_ms);
	if (!is_needed && (is_exiting || cluster->is_lost || now_ms >= cluster->leave_ms)) {
		leave_start(cluster);
		return LOOP_NEVER;
	}
	timeout_ms = watch(cluster) ? clu_timeout_ms(cluster->clu) : 1;
	cluster->dispatch_ms = timeout_ms < 0 ? LOOP_NEVER : now_ms + (uint64_t)timeout_ms;
	return earlier(cluster->dispatch_ms, cluster->leave_ms);
}

bool cluster_is_closed(const struct cluster *cluster)
{
	return !cluster->clu && !helper_is_busy(cluster->helper);
}
