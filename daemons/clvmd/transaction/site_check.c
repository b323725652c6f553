/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/transaction/site_check.h"

#include <errno.h>
#include <poll.h>

#include "base/clock.h"
#include "daemons/clvmd/metadata/metadata_peers.h"
#include "lib/mirror/failure_domain.h"
#include "lib/mirror/leg_view.h"

#define ASK_MS		10000U
#define ASK_STEP_MS	500

/* Asking has every node scan its PVs, so an activation on all nodes asks only for a preference. */
static bool should_yield(const struct mir *mir, bool is_temporary)
{
	const char *preferred = domain_preferred(mir_vg_tags(mir));
	struct leg_view view;

	if (mir->is_plain || (!preferred && !is_temporary))
		return false;
	leg_view_read(mir, &view);
	for_each_leg(nr, mir_real_legs(mir) & ~leg_view_down(&view))
		if (!mir_sub_is_complete(&mir->leg[nr]) &&
		    (!preferred || domain_holds_leg(preferred, mir, &mir->leg[nr])))
			return true;
	return false;
}

/* Returns -EAGAIN for a missing answer, since clvmd serves only a few requests at a time. */
static int peers_ask(const struct metadata_view *view, const struct mir *mir, struct cm_errmsg *err)
{
	static struct metadata_peers peers;
	int r = metadata_peers_ask(view, &peers, err) ? -EAGAIN : 0;

	for (const struct commit_voter *v = peers.voter; v < peers.voter + peers.count; v++) {
		if (v->is_member && v->has_clvmd && *v->error)
			r = -EAGAIN;
		if (!v->is_member || !v->sees_more || v->sees_ours)
			continue;
		cm_err_set(err, "the storage of %s is split, and %s sees the other part: restore "
			   "the link, or run lvchange -aly %s/%s on the nodes of one site",
			   mir->vg_name, v->name, mir->vg_name, mir->lv_name);
		return -EXDEV;
	}
	return r;
}

/* A node that stays silent must not prevent a start after the loss of an array. */
int site_check(const struct metadata_view *view, const struct mir *mir, bool is_temporary,
	       struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + ASK_MS;
	int r;

	if (!should_yield(mir, is_temporary))
		return 0;
	while ((r = peers_ask(view, mir, err)) == -EAGAIN && cm_clock_ms() < end_ms)
		(void)poll(NULL, 0, ASK_STEP_MS);
	return r == -EAGAIN ? 0 : r;
}
