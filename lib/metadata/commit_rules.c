/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/commit_rules.h"

#include <errno.h>

static int member_check(const struct commit_request *request, const struct commit_voter *voter,
			struct cm_errmsg *err)
{
	if (*voter->error && (voter->has_clvmd || !(request->flags & COMMIT_ANY_NODE))) {
		cm_err_set(err, "a PV of %s is missing, and %s does not say which PVs it sees "
			   "(%s): repair or stop that node", request->vg, voter->name,
			   voter->error);
		return -EHOSTDOWN;
	}
	if (voter->sees_more && !voter->sees_ours)
		cm_err_set(err, "the storage of %s is split: %s sees a PV that this node lacks, "
			   "and would not see the change. Restore the link, or stop the nodes of "
			   "one site", request->vg, voter->name);
	else if (voter->sees_more &&
		 (request->flags & (COMMIT_ANY_NODE | COMMIT_HERE)) == COMMIT_ANY_NODE)
		cm_err_set(err, "%s sees a PV that this node lacks", voter->name);
	else
		return 0;
	return -EXDEV;
}

/* The automatic commits only protect data, and must not wait. */
static int record_check(const struct commit_request *request, const struct commit_voter *voter,
			uint32_t count, struct cm_errmsg *err)
{
	const struct commit_voter *unable = NULL;

	for (const struct commit_voter *v = voter; v < voter + count; v++) {
		if (v->cannot_store)
			unable = v;
		else if (!*v->error)
			return 0;
	}
	if (!unable || (request->flags & (COMMIT_ANY_NODE | COMMIT_FORCED)))
		return 0;
	cm_err_set(err, "a PV of %s is missing, and no node can note that it misses this change: "
		   "make " CM_STATE_DIR " writable on %s, or start another node", request->vg,
		   unable->name);
	return -EHOSTDOWN;
}

int commit_rules_apply(const struct commit_request *request, const struct commit_voter *voter,
		       uint32_t count, uint64_t *highest_seqno, struct cm_errmsg *err)
{
	const struct commit_voter *silent = NULL, *ahead = NULL;
	bool is_forced = request->flags & COMMIT_FORCED, is_informed = false;
	uint64_t highest = request->seqno;

	for (const struct commit_voter *v = voter; v < voter + count; v++) {
		int r = v->is_member ? member_check(request, v, err) : 0;

		if (r)
			return r;
		if (*v->error)
			silent = v;
		if (v->seqno >= request->seqno && v->content != request->content)
			ahead = v;
		if (v->seqno > highest)
			highest = v->seqno;
		is_informed |= v->is_informed;
	}
	if (ahead && !is_forced) {
		cm_err_set(err, "%s has seen newer metadata of %s on a missing PV: restore that "
			   "PV, or give up its changes with: cmirrorctl force-metadata %s %s",
			   ahead->name, request->vg, request->vg, request->pv);
		return -ESTALE;
	}
	if (silent && !is_informed && request->lacks_written_pv && !is_forced) {
		cm_err_set(err, "a missing PV of %s may have newer metadata, and %s, which would "
			   "know, does not answer: start it, or run: cmirrorctl force-metadata %s "
			   "%s", request->vg, silent->name, request->vg, request->pv);
		return -EHOSTDOWN;
	}
	if (record_check(request, voter, count, err))
		return -EHOSTDOWN;
	*highest_seqno = highest + (ahead != NULL);
	return 0;
}
