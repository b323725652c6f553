/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_leg_remote.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/cluster_request.h"
#include "lib/daemon/temporary.h"
#include "lib/mirror/leg_view.h"

#define TIMEOUT_S 60

/* Succeeds if a node has committed the change for all. -ENOENT: no node runs the mirror. */
static int nodes_ask(const struct inventory_mirror *mirror, enum leg_request request, uint32_t legs,
		     struct cm_errmsg *err)
{
	static const char *const action[] = {
		[LEG_REQUEST_OFFLINE] = "offline", [LEG_REQUEST_ONLINE] = "online",
		[LEG_REQUEST_OVERWRITE] = "overwrite",
	};
	char ids[LEGS_MAX * 9 + 1] = "";
	REPLY_AUTO reply = {};
	bool is_done = false, has_failed;

	for_each_leg(nr, legs)
		(void)snprintf(ids + strlen(ids), 10, ",%x", mirror->legs.set.id[nr]);
	has_failed = cluster_request(TIMEOUT_S, reply_add, &reply, err, "leg-change %s %s%s",
				     mirror->mir->dm_uuid, action[request], ids) || reply.is_short;
	if (!has_failed)
		cm_err_set(err, "it is not active on any node");
	for (const struct object *node = reply.object; node < reply.object + reply.count; node++) {
		if (!strcmp(object_get(node, "code"), "0")) {
			is_done |= object_number(node, "text") != 0;
			continue;
		}
		has_failed = true;
		cm_err_set(err, "%s: %s", object_get(node, "node"), object_get(node, "text"));
	}
	if (is_done)
		return 0;
	return has_failed ? -EIO : -ENOENT;
}

const char *remote_leg_check(struct inventory_mirror *mirror, enum leg_request request)
{
	struct cm_errmsg ignored;
	struct leg_view view;
	uint32_t remaining;
	int r;

	leg_view_read(mirror->mir, &view);
	if (request != LEG_REQUEST_OFFLINE)
		mirror->selected &= view.states.offline;
	if (!mirror->selected)
		return NULL;
	r = nodes_ask(mirror, request, 0, &ignored);
	mirror->is_active_elsewhere = !r;
	mirror->may_be_in_use = r != -ENOENT;
	if (request == LEG_REQUEST_ONLINE && (mirror->selected & view.states.diverged))
		return OBSTACLE_DIVERGED;
	if (request != LEG_REQUEST_OFFLINE)
		return NULL;
	/* Then cmirrord knows more, and checks the request. */
	if (mirror->mir->has_log ? !view.states.gen : mirror->is_active_elsewhere)
		return NULL;
	remaining = (view.states.gen ? view.states.current : leg_bit(0)) & ~mirror->selected;
	return leg_offline_obstacle(remaining, view.legs.set.images,
				    mirror->mir->has_log ? view.legs.set.logs : 0);
}

static int inactive_change(struct inventory_mirror *mirror, enum leg_request request,
			   struct cm_errmsg *err)
{
	const struct mir *mir = mirror->mir;
	int lease;
	int r = temporary_activate_leased(mir->vg_name, mir->top_name, mir->top_dm_uuid, &lease,
					  err);
	struct cm_errmsg ignored;

	/* Plain LVM runs it, here or under another node's lock. */
	mirror->may_be_in_use |= r == -ETXTBSY || r == -EBUSY || r == -EAGAIN;
	if (!r)
		r = nodes_ask(mirror, request, mirror->selected, err);
	(void)close(lease);
	/* Otherwise, or if this fails, clvmd ends the activation after the rebuild. */
	if (request == LEG_REQUEST_OFFLINE)
		(void)!temporary_end(mir->vg_name, mir->top_name, &ignored);
	return r;
}

int remote_leg_change(struct inventory_mirror *mirror, enum leg_request request,
		      struct cm_errmsg *err)
{
	int r = mirror->is_active_elsewhere ? nodes_ask(mirror, request, mirror->selected, err) :
					      inactive_change(mirror, request, err);

	if (r)
		return r;
	for_each_leg(nr, mirror->selected)
		printf("%s: leg %u %s is %s.\n", mirror->name, nr,
		       mir_legs_sub(mirror->mir, &mirror->legs, nr)->seg->area->pv_device,
		       request == LEG_REQUEST_OFFLINE ? "offline on all nodes" :
			"online, and returns when all nodes reach it");
	(void)fflush(stdout);
	return 0;
}
