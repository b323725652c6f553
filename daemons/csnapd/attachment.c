/* SPDX-License-Identifier: GPL-2.0-only */
/* attachment.c - see attachment.h. */
#include "daemons/csnapd/attachment.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"

#define RETRY_MS		250u
#define LOCKSPACE_POLL_MS	20u
#define HANDOVER_MS		5000u
#define SETTLE_MS		10000u	/* as long as I/O may wait without an alarm */

static struct attachment *attachment_at(struct list *link)
{
	return list_entry(link, struct attachment, link);
}

struct attachment *attachment_find(struct attachments *all, const char *id)
{
	struct list *link;

	list_for_each(link, &all->list)
		if (!strcmp(attachment_at(link)->record.store.id, id))
			return attachment_at(link);
	return NULL;
}

static bool should_run(const struct attachments *all, const struct attachment *attachment)
{
	return attachment->is_wanted && !all->is_exiting;
}

bool attachment_is_closed(const struct attachments *all, const struct attachment *attachment)
{
	return !attachment->service && !attachment->has_predecessor && all->opening != attachment;
}

const char *attachment_problem(const struct attachment *attachment)
{
	if (attachment->is_stopping)
		return "waiting for I/O to the store or the origin to end";
	if (attachment->service)
		return attachment->service->problem.text;
	if (attachment->error)
		return attachment->err.text;
	return "joining the DLM lockspace, which needs quorum and completed fencing";
}

/* ---- requests ---- */

/* Finds or creates the entry for @record. */
static struct attachment *define(struct attachments *all, const struct attach_record *record)
{
	struct attachment *attachment = attachment_find(all, record->store.id);

	if (!attachment) {
		attachment = calloc(1, sizeof(*attachment));
		if (!attachment)
			return NULL;
		list_add_tail(&all->list, &attachment->link);
		all->count++;
	}
	attachment->record = *record;
	(void)snprintf(attachment->name, sizeof(attachment->name), "%s/%s", record->store.vg,
		       record->store.lv);
	return attachment;
}

int attachment_add(struct attachments *all, const struct csnapd_store *store, struct cm_errmsg *err)
{
	struct attachment *attachment = attachment_find(all, store->id);

	if (all->is_exiting) {
		cm_err_set(err, "csnapd is stopping");
		return -ESHUTDOWN;
	}
	if (attachment && attachment->is_wanted) {
		cm_err_set(err, "%s already has an agent on this node", attachment->name);
		return -EEXIST;
	}
	if (!attachment && all->count >= CSNAPD_STORES_MAX) {
		cm_err_set(err, "a node can have at most %u active snapshots", CSNAPD_STORES_MAX);
		return -ENOSPC;
	}
	attachment = define(all, &(struct attach_record){ .store = *store });
	if (!attachment) {
		cm_err_set(err, "not enough memory for a snapshot");
		return -ENOMEM;
	}
	attachment->is_wanted = true;
	attachment->is_restored = false;
	attachment->settled_ms = cm_clock_ms() + SETTLE_MS;
	attachment->error = 0;
	all->is_job_outdated |= all->opening == attachment;
	return 0;
}

static void stop(struct attachment *attachment)
{
	if (!attachment->service || attachment->is_stopping)
		return;
	attachment->is_stopping = true;
	attachment->handover_end_ms = LOOP_NEVER;
	attachment->service->instance.is_due = true;
	snap_stop(attachment->service->instance.snap);
}

int attachment_remove(struct attachment *attachment, struct cm_errmsg *err)
{
	int r = csnapd_record_detach(attachment->record.store.id, err);

	if (r)
		return r;
	if (attachment->is_wanted)
		attachment->settled_ms = cm_clock_ms() + SETTLE_MS;
	attachment->is_wanted = false;
	stop(attachment);
	return 0;
}

/* ---- opening ---- */

static void open_failed(struct attachments *all, struct attachment *attachment, int error,
			const struct cm_errmsg *err)
{
	bool will_retry = error != -ESTALE &&
			  (attachment->is_restored || attachment->has_predecessor);

	if (error != attachment->error && attachment->is_wanted)
		lg_line(LG_WARN, attachment->name, "cannot attach%s: %s",
			will_retry ? " yet" : "", err->text);
	attachment->error = error;
	attachment->err = *err;
	attachment->is_wanted &= will_retry;
	attachment->retry_ms = loop_now_ms(all->cluster.loop) + RETRY_MS;
}

static int start(struct attachments *all, struct attachment *attachment)
{
	struct resources_job *job = &all->job;
	struct instance *instance = &job->service->instance;
	int r = resources_resize(instance, &job->err);	/* it may have grown during the job */

	snap_set_wait(instance->snap, all->store_wait_s * 1000);
	snap_set_extend_wait(instance->snap, all->extend_wait_s * 1000);
	instance->loop = all->cluster.loop;
	instance->clu = all->cluster.clu;
	memcpy(instance->name, attachment->name, sizeof(instance->name));
	if (!r && !attachment->is_restored)
		r = attach_record_write(&job->record, &job->err);
	if (!r)
		r = service_start(job->service, &all->marks, all->give_up_s, &job->err);
	if (r)
		return r;
	instance_log(instance, LG_INFO, "attached as a snapshot of %s/%s, TCP port %u",
		     instance->store.vg, instance->store.origin, clu_group_port(instance->group));
	attachment->service = job->service;
	attachment->error = 0;
	job->service = NULL;
	return 0;
}

static void open_done(void *arg)
{
	struct resources_job *job = arg;
	struct attachments *all = CM_CONTAINER_OF(job, struct attachments, job);
	struct attachment *attachment = all->opening;
	int r = job->result;

	all->opening = NULL;
	if (r != -EBUSY && r != -ENOMEM) {
		attachment->has_predecessor = false;
		if (attachment->abandoned_lock[0])
			clu_disown(all->cluster.clu, attachment->abandoned_lock);
		attachment->abandoned_lock[0] = 0;
	}
	if (!all->is_job_outdated) {
		if (job->service && should_run(all, attachment))
			r = start(all, attachment);
		if (r)
			open_failed(all, attachment, r, &job->err);
	}
	if (job->service)
		resources_release(job->service);
}

static uint64_t run_closed(struct attachments *all, struct attachment *attachment, uint64_t now_ms)
{
	bool is_probe = !should_run(all, attachment);
	const struct clu *clu = all->cluster.clu;
	int lock_fd;

	if (all->opening || (is_probe && !attachment->has_predecessor))
		return LOOP_NEVER;
	if (now_ms < attachment->retry_ms)
		return attachment->retry_ms;
	if (!is_probe && !clu) {
		if (all->cluster.error)
			open_failed(all, attachment, all->cluster.error, &all->cluster.err);
		return LOOP_NEVER;
	}
	lock_fd = is_probe ? -ENOENT : clu_lock_fd(clu);
	if (lock_fd == -EAGAIN)
		return now_ms + LOCKSPACE_POLL_MS;
	all->opening = attachment;
	all->is_job_outdated = false;
	all->job = (struct resources_job){
		.record = attachment->record,
		.is_probe = is_probe,
		.has_fencing = !all->cluster.allow_no_fencing,
		.nodeid = is_probe ? 0 : clu_nodeid(clu),
		.lock_fd = lock_fd < 0 ? -1 : lock_fd,
	};
	if (helper_start(all->helper, resources_acquire, open_done, &all->job))
		CM_UNREACHABLE();
	return LOOP_NEVER;
}

/* ---- running and closing ---- */

/* The tables stay when csnapd exits, and keep working if they are connected to another node. */
static bool awaits_successor(const struct attachments *all, const struct attachment *attachment)
{
	const struct service *service = attachment->service;

	return all->is_exiting && attachment->is_wanted && service->status.member_count > 1 &&
	       !service->is_invalid_in_kernel &&
	       (!service->agent.is_connected ||
		service->agent.server == clu_nodeid(all->cluster.clu));
}

static uint64_t run_open(struct attachments *all, struct attachment *attachment, uint64_t now_ms)
{
	struct service *service = attachment->service;
	uint64_t next_ms;

	if (all->is_exiting)
		stop(attachment);
	next_ms = service_run(service);
	if (attachment->is_wanted && service->agent.is_connected)
		attachment->settled_ms = 0;
	if (service->is_stopped) {
		if (attachment->handover_end_ms == LOOP_NEVER)
			attachment->handover_end_ms = now_ms + HANDOVER_MS;
		if (awaits_successor(all, attachment) && now_ms < attachment->handover_end_ms)
			return earlier(next_ms, attachment->handover_end_ms);
	} else if (attachment->is_stopping && service->io.waits_for_origin) {
		/* Closing cancels the copies, except one that has just reached the store. */
		attachment->has_predecessor = true;
		memcpy(attachment->abandoned_lock, service->lock_name, sizeof(service->lock_name));
	} else {
		return next_ms;
	}
	if (all->is_exiting && attachment->is_wanted)
		instance_log(&service->instance, LG_WARN,
			     "still active: writes to %s/%s may wait until csnapd runs again",
			     attachment->record.store.vg, attachment->record.store.origin);
	else
		instance_log(&service->instance, LG_INFO, "detached");
	service_end(service);
	resources_release(service);
	attachment->service = NULL;
	attachment->is_stopping = false;
	return now_ms;
}

uint64_t attachments_run(struct attachments *all)
{
	uint64_t next_ms = LOOP_NEVER, now_ms = loop_now_ms(all->cluster.loop);
	struct list *link;

	list_for_each(link, &all->list) {
		struct attachment *attachment = attachment_at(link);

		if (attachment->service)
			next_ms = earlier(next_ms, run_open(all, attachment, now_ms));
		else
			next_ms = earlier(next_ms, run_closed(all, attachment, now_ms));
	}
	return next_ms;
}

void attachments_reap(struct attachments *all)
{
	struct list *link, *ahead;

	list_for_each_safe(link, ahead, &all->list) {
		struct attachment *attachment = attachment_at(link);

		if (should_run(all, attachment) || !attachment_is_closed(all, attachment))
			continue;
		if (!attachment->is_wanted)
			attach_record_remove(attachment->record.store.id);
		list_del(link);
		all->count--;
		free(attachment);
	}
}

static void on_locked(void *ctx, const char *name, int result)
{
	struct attachments *all = ctx;
	struct list *link;

	list_for_each(link, &all->list) {
		struct service *service = attachment_at(link)->service;

		if (service && !strcmp(service->lock_name, name))
			service_locked(service, result);
	}
}

static void restore(void *ctx, const struct attach_record *record, bool is_detached)
{
	struct attachment *attachment = define(ctx, record);

	CM_ASSERT(attachment);	/* a restart is better than a store that is never served */
	attachment->is_wanted = !is_detached;
	attachment->is_restored = true;
	attachment->has_predecessor = true;
}

void attachments_init(struct attachments *all)
{
	list_init(&all->list);
	all->cluster.locked = on_locked;
	all->cluster.ctx = all;
	cluster_init(&all->cluster);
	attach_record_each(restore, all);
}
