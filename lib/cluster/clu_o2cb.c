/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/clu_o2cb.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "lib/cluster/clu_ops.h"
#include "lib/cluster/o2cb_state.h"

#define CAPS	(CLU_CAP_MEMBERSHIP | CLU_CAP_QUORUM | CLU_CAP_PROVE_DEAD)
#define POLL_MS	250

struct o2cb {
	struct clu base;
	struct o2cb_state state, next;
	uint32_t proofs;			/* nodes that were asked about */
	uint32_t proof_epoch[HB_NODES];
};

struct region_group {
	struct clu_group base;
	struct o2cb_group announced;
};

static struct o2cb *o2cb_of(const struct clu *clu)
{
	return CM_CONTAINER_OF((struct clu *)(uintptr_t)clu, struct o2cb, base);
}

static int create(const struct clu_config *config, struct clu **out, struct cm_errmsg *err)
{
	struct o2cb *o2cb = calloc(1, sizeof(*o2cb));
	int r = 0;

	if (!o2cb) {
		cm_err_set(err, "provider o2cb: %s", cm_strerror(-ENOMEM));
		return -ENOMEM;
	}
	clu_base_init(&o2cb->base, &clu_o2cb_ops, CAPS, config);
	if (config->with_locks || config->process_lockspace)
		r = clu_require(&o2cb->base, CLU_CAP_MULTICAST | CLU_CAP_OWN, err);
	if (!r && o2cb_state_read(&o2cb->state)) {
		cm_err_set(err, "provider o2cb needs a running cmirror-dlmd of the same version");
		r = CM_E_CLU_LOST;
	}
	if (r)
		free(o2cb);
	else
		*out = &o2cb->base;
	return r;
}

static void destroy(struct clu *clu, bool leave_clean)
{
	(void)leave_clean;
	free(o2cb_of(clu));
}

static uint32_t own_nodeid(const struct clu *clu)
{
	return o2cb_of(clu)->state.self + 1;
}

static uint32_t no_fds(const struct clu *clu, int fds[CLU_FDS_MAX])
{
	(void)clu;
	(void)fds;
	return 0;
}

static int timeout_ms(const struct clu *clu)
{
	return clu->is_lost ? -1 : POLL_MS;
}

static const struct o2cb_group *find_region(const struct clu *clu, const char *name)
{
	const struct o2cb_state *state = &o2cb_of(clu)->state;

	for (uint32_t i = 1; i < O2CB_GROUPS_MAX; i++)
		if (!strcmp(state->group[i].name, name))
			return &state->group[i].group;
	return NULL;
}

enum o2cb_change clu_o2cb_last_change(const struct clu *clu, const char *group, uint32_t nodeid)
{
	const struct o2cb_group *found = clu->ops == &clu_o2cb_ops ? find_region(clu, group) : NULL;

	return found && nodeid - 1 < HB_NODES ? found->node[nodeid - 1].change : O2CB_NODE_ABSENT;
}

static int join(struct clu_group *group, struct cm_errmsg *err)
{
	if (find_region(group->clu, group->name))
		return 0;
	cm_err_set(err, "this node has no active heartbeat region named %s", group->name);
	return -ENOENT;
}

static void close_group(struct clu_group *group)
{
	(void)group;
}

static const char *node_name(const struct clu *clu, uint32_t nodeid)
{
	const char *name = nodeid - 1 < HB_NODES ? o2cb_of(clu)->state.node_name[nodeid - 1] : "";

	return name[0] ? name : NULL;
}

static void announce(struct clu_group *group, const struct o2cb_group *region, uint32_t members)
{
	struct clu_view view = { .usable = members == region->members, .quorate = true };

	for (uint32_t n = 0; n < HB_NODES; n++) {
		uint64_t generation = htole64(region->node[n].generation);

		if (!(members & hb_bit(n)))
			continue;
		view.member[view.member_count++] = n + 1;
		view.nr = cm_hash64(view.nr, &generation, sizeof(generation)) | 1;
	}
	if (view.nr == group->view.nr)
		clu_emit_view_change(group, view.usable, true);
	else
		clu_emit_view(group, &view);
}

static void update_group(struct region_group *group)
{
	const struct o2cb_group *region = find_region(group->base.clu, group->base.name);
	uint32_t stayed, returned = 0;

	if (!region) {
		clu_emit_view_change(&group->base, false, true);
		return;
	}
	stayed = region->members & group->announced.members;
	for (uint32_t n = 0; n < HB_NODES; n++)
		if (n + 1 != own_nodeid(group->base.clu) &&
		    (region->node[n].arrivals != group->announced.node[n].arrivals ||
		     region->node[n].generation != group->announced.node[n].generation))
			returned |= stayed & hb_bit(n);
	group->announced = *region;
	/* A node that has left and returned must be seen to leave. */
	if (returned)
		announce(&group->base, region, stayed & ~returned);
	announce(&group->base, region, region->members);
}

static void dispatch(struct clu *clu)
{
	struct o2cb *o2cb = o2cb_of(clu);
	const struct o2cb_group *cluster = &o2cb->state.group[0].group;
	struct list *link;

	if (clu->is_lost)
		return;
	if (o2cb_state_read(&o2cb->next) || o2cb->next.instance != o2cb->state.instance) {
		clu_emit_lost(clu, "cmirror-dlmd has stopped");
		return;
	}
	o2cb->state = o2cb->next;
	list_for_each(link, &clu->groups)
		update_group(list_entry(link, struct region_group, base.link));
	for (uint32_t n = 0; n < HB_NODES; n++) {
		bool is_same_member = cluster->members & hb_bit(n) &&
				      cluster->node[n].epoch == o2cb->proof_epoch[n];

		if (!(o2cb->proofs & hb_bit(n)) || is_same_member)
			continue;
		o2cb->proofs &= ~hb_bit(n);
		clu_emit_dead(clu, n + 1, 0);
	}
}

static bool fencing_on(const struct clu *clu)
{
	return !clu->is_lost;
}

static int prove_dead(struct clu *clu, uint32_t nodeid)
{
	struct o2cb *o2cb = o2cb_of(clu);
	uint32_t n = nodeid - 1;

	if (n >= HB_NODES)
		return -EINVAL;
	if (!(o2cb->proofs & hb_bit(n)))
		o2cb->proof_epoch[n] = o2cb->state.group[0].group.node[n].epoch;
	o2cb->proofs |= hb_bit(n);
	return clu->is_lost ? CM_E_CLU_LOST : 0;
}

static void proof_release(struct clu *clu, uint32_t nodeid)
{
	if (nodeid - 1 < HB_NODES)
		o2cb_of(clu)->proofs &= ~hb_bit(nodeid - 1);
}

static const struct clu_membership_ops membership = {
	.group_bytes = sizeof(struct region_group),
	.join = join,
	.close = close_group,
	.node_name = node_name,
};

static const struct clu_fencing_ops fencing = {
	.fencing_on = fencing_on,
	.prove_dead = prove_dead,
	.proof_release = proof_release,
};

const struct clu_ops clu_o2cb_ops = {
	.name = "o2cb",
	.why_not = "it has only membership and fencing; use provider corosync, which also works "
		   "with cmirror-dlmd",
	.create = create,
	.destroy = destroy,
	.nodeid = own_nodeid,
	.fds = no_fds,
	.timeout_ms = timeout_ms,
	.dispatch = dispatch,
	.membership = &membership,
	.fencing = &fencing,
};
