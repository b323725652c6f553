/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The table of providers, and what is the same for all of them: checks of arguments, counts.
 */
#include "lib/cluster/clu.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/cluster/clu_ops.h"

static const struct clu_ops *const providers[] = {
	&clu_corosync_ops,
	&clu_local_ops,
	&clu_o2cb_ops,
	&clu_hub_ops,
};

/* In the order of enum clu_cap; each completes "cannot ...". */
static const char *const cap_text[] = {
	"multicast",
	"tell quorum",
	"hold locks",
	"confirm that a node is fenced",
	"kill a node",
	"refuse to stop",
	"report membership",
};

/* "name", or "name:place" of one that has a place. */
static bool is_named(const struct clu_ops *ops, const char *provider)
{
	size_t len = strlen(ops->name);

	return !strncmp(provider, ops->name, len) && provider[len] == (ops->has_place ? ':' : 0);
}

static void close_connection(struct clu *clu, bool leave_clean)
{
	/* Groups first: a node that sees us leave may ask for our locks. */
	clu_groups_close(clu);
	clu->ops->destroy(clu, leave_clean);
}

static int open_connection(const struct clu_ops *ops, const struct clu_config *config,
			   struct clu **out, struct cm_errmsg *err)
{
	struct clu *clu;
	int r = ops->create(config, &clu, err);

	if (r)
		return r;
	r = config->group ? clu_groups_join_primary(clu, config->group, err) : 0;
	if (r)
		close_connection(clu, false);	/* a former process's mirrors may need its locks */
	else
		*out = clu;
	return r;
}

int clu_create(const struct clu_config *config, struct clu **out, struct cm_errmsg *err)
{
	size_t i;

	CM_ASSERT(config->callbacks);
	CM_ASSERT(!config->group || (config->group[0] && strlen(config->group) < CLU_NAME_MAX));
	CM_ASSERT(!config->with_locks || (config->group && !config->process_lockspace));
	for (i = 0; i < CM_ARRAY_COUNT(providers); i++)
		if (config->provider && is_named(providers[i], config->provider))
			return open_connection(providers[i], config, out, err);
	cm_err_set(err, "unknown cluster provider \"%s\": corosync, o2cb and local are known",
		   config->provider ? config->provider : "");
	return -EINVAL;
}

void clu_base_init(struct clu *clu, const struct clu_ops *ops, uint32_t caps,
		   const struct clu_config *config)
{
	memset(clu, 0, sizeof(*clu));
	clu->ops = ops;
	clu->caps = caps;
	clu->callbacks = config->callbacks;
	clu->ctx = config->ctx;
	clu->has_locks = config->with_locks;
	clu->decides_remainder = config->decides_remainder;
	clu->has_process_locks = config->process_lockspace != NULL;
	clu->groups_fd = -1;
	list_init(&clu->groups);
}

void clu_destroy(struct clu *clu)
{
	if (clu)
		close_connection(clu, false);
}

void clu_leave_clean(struct clu *clu)
{
	close_connection(clu, true);
}

uint32_t clu_caps(const struct clu *clu)
{
	return clu->caps | (clu->caps & CLU_CAP_MULTICAST ? CLU_CAP_MEMBERSHIP : 0u);
}

uint32_t clu_nodeid(const struct clu *clu)
{
	return clu->ops->nodeid(clu);
}

const char *clu_provider(const struct clu *clu)
{
	return clu->ops->name;
}

bool clu_fencing_on(const struct clu *clu)
{
	return clu->ops->fencing && clu->ops->fencing->fencing_on(clu);
}

bool clu_node_lock_adopted(const struct clu *clu)
{
	return clu->ops->locking && clu->ops->locking->node_lock_adopted(clu);
}

void clu_stats(const struct clu *clu, struct clu_stats *stats)
{
	*stats = clu->stats;
}

int clu_require(const struct clu *clu, uint32_t caps, struct cm_errmsg *err)
{
	size_t i;

	for (i = 0; i < CM_ARRAY_COUNT(cap_text); i++) {
		if (!(caps & 1u << i) || clu_caps(clu) & 1u << i)
			continue;
		cm_err_set(err, "provider %s cannot %s: %s", clu->ops->name, cap_text[i],
			   clu->ops->why_not);
		return -ENOTSUP;
	}
	return 0;
}

uint32_t clu_fds(const struct clu *clu, int fds[CLU_FDS_MAX])
{
	uint32_t count;

	if (clu->is_lost)
		return 0;
	count = clu->ops->fds(clu, fds);
	CM_ASSERT(count <= CLU_FDS_MAX - 2);
	if (clu->primary && clu->primary->fd >= 0)
		fds[count++] = clu->primary->fd;
	if (clu->groups_fd >= 0)
		fds[count++] = clu->groups_fd;
	return count;
}

int clu_membership_fd(const struct clu *clu)
{
	return clu->ops->membership->membership_fd ? clu->ops->membership->membership_fd(clu) : -1;
}

int clu_timeout_ms(const struct clu *clu)
{
	return clu_timeout_min(clu->ops->timeout_ms(clu), clu_groups_timeout_ms(clu));
}

void clu_dispatch(struct clu *clu)
{
	CM_ASSERT(!clu->is_dispatching);
	clu->is_dispatching = true;
	clu->ops->dispatch(clu);
	clu_groups_dispatch(clu);
	clu->is_dispatching = false;
}

int clu_send(struct clu *clu, const void *buf, size_t len_bytes)
{
	if (len_bytes == 0 || len_bytes > CLU_MSG_MAX)
		return -EMSGSIZE;
	return clu->primary ? clu_group_multicast(clu->primary, buf, len_bytes) : -ENOTSUP;
}

size_t clu_send_room(const struct clu *clu)
{
	if (!clu->primary || !clu->ops->messaging)
		return 0;
	return clu->ops->messaging->send_room(clu->primary);
}

int clu_own(struct clu *clu, const char *name)
{
	size_t len = strlen(name);

	if (!(clu->has_locks || clu->has_process_locks) || !(clu->caps & CLU_CAP_OWN))
		return -ENOTSUP;
	if (len == 0 || len > CLU_OWN_NAME_MAX || strncmp(name, "node:", 5) == 0)
		return -EINVAL;
	return clu->ops->locking->own(clu, name);
}

void clu_disown(struct clu *clu, const char *name)
{
	if (clu->ops->locking)
		clu->ops->locking->disown(clu, name);
}

int clu_lock_fd(const struct clu *clu)
{
	if (!clu->has_process_locks || !clu->ops->locking || !clu->ops->locking->lock_fd)
		return -ENOENT;
	return clu->ops->locking->lock_fd(clu);
}

int clu_prove_dead(struct clu *clu, uint32_t nodeid)
{
	/* A provider that has locks confirms fencing through the node locks. */
	if ((clu->ops->locking && !clu->has_locks) || !(clu->caps & CLU_CAP_PROVE_DEAD))
		return -ENOTSUP;
	if (nodeid == 0 || nodeid == clu_nodeid(clu))
		return -EINVAL;
	return clu->ops->fencing->prove_dead(clu, nodeid);
}

void clu_proof_release(struct clu *clu, uint32_t nodeid)
{
	if (clu->ops->fencing)
		clu->ops->fencing->proof_release(clu, nodeid);
}

int clu_kill_node(struct clu *clu, uint32_t nodeid, const char *reason)
{
	if (!(clu->caps & CLU_CAP_KILL_NODE))
		return -ENOTSUP;
	return clu->ops->fencing->kill_node(clu, nodeid, reason);
}

const char *clu_node_name(const struct clu *clu, uint32_t nodeid)
{
	/* The spare names are scratch memory, not state: the caller's view stays const. */
	struct clu *scratch = (struct clu *)(uintptr_t)clu;
	const struct clu_membership_ops *ops = clu->ops->membership;
	const char *name = ops->node_name ? ops->node_name(clu, nodeid) : NULL;
	char *spare;

	if (name)
		return name;
	spare = scratch->spare_name[scratch->spare_next++ % CLU_NAMES_SPARE];
	snprintf(spare, sizeof(scratch->spare_name[0]), "node %u", nodeid);
	return spare;
}

/* ---- for the providers ---- */

/* Out of clu_dispatch() only: whoever calls another function may be in the middle of something. */
static const struct clu_callbacks *callbacks(const struct clu *clu)
{
	CM_ASSERT(clu->is_dispatching);
	return clu->callbacks;
}

void clu_emit_owned(struct clu *clu, const char *name, int result)
{
	callbacks(clu)->owned(clu->ctx, name, result);
}

void clu_emit_dead(struct clu *clu, uint32_t nodeid, int result)
{
	callbacks(clu)->dead(clu->ctx, nodeid, result);
}

void clu_emit_node_lock(struct clu *clu, bool held)
{
	callbacks(clu)->node_lock(clu->ctx, held);
}

void clu_emit_lost(struct clu *clu, const char *reason)
{
	struct list *link;

	clu->is_lost = true;
	list_for_each(link, &clu->groups) {
		struct clu_group *group = list_entry(link, struct clu_group, link);

		clu_emit_view_change(group, false, group->view.quorate);
	}
	callbacks(clu)->lost(clu->ctx, reason);
}

bool clu_emit_may_stop(struct clu *clu)
{
	return callbacks(clu)->may_stop(clu->ctx);
}
