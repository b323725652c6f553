/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/transaction/mirror_up.h"

#include <errno.h>
#include <strings.h>

#include "daemons/clvmd/transaction/other_cluster.h"
#include "lib/activate/scrub_legs.h"

int mirror_up_prepare(struct mirror_up *up, const struct work *w, struct cm_errmsg *err)
{
	struct cmq_outsiders outsiders = { .count = 0 };
	int r;

	up->act.allows_missing = true;
	up->act.awaits_links = true;
	r = act_log_up(&up->act, err) ?: act_legs_up(&up->act, err);
	if (r)
		return r;
	r = degraded_prepare(w, &up->act, &up->pin, err);
	if (r && *up->act.warning.text)
		cm_err_wrap(err, "%s", up->act.warning.text);
	if (!r)
		r = cmq_preflight(w->mir, &up->act.devs, &outsiders, err);
	return r ? r : other_cluster_check(w->mir, &outsiders, err);
}

/* The RESUME ioctl succeeds whatever the log's server said: ask the server. */
static int check_served(const struct work *w, struct cm_errmsg *err)
{
	struct cmq_status s;
	int r = cmq_status(w->mir->log_uuid, &s, err);

	if (r)
		return r;
	if (!s.has_log) {
		cm_err_set(err, "cmirrord does not know the log of %s/%s", w->vg, w->lv);
		return -ENOENT;
	}
	if (!strcasecmp(s.state, "REFUSED") || !strcasecmp(s.state, "FAILED")) {
		cm_err_set(err, "cmirrord refuses %s/%s: %s", w->vg, w->lv,
			   *s.why && strcasecmp(s.why, s.state) ? s.why : "see its journal");
		return -EIO;
	}
	return 0;
}

int mirror_up_start(struct mirror_up *up, const struct work *w, struct cm_errmsg *err)
{
	int r = act_mirror_load(&up->act, up->client, err);

	if (*up->act.warning.text)
		work_say("log %s", up->act.warning.text);
	if (!r)
		r = degraded_admit(&up->act, &up->pin, err);
	if (!r)
		r = act_mirror_start(&up->act, err);
	if (!r)
		r = check_served(w, err);
	if (!r)
		r = cmq_legs(w->mir->log_uuid, up->act.devs.leg, w->mir->leg_count, err);
	if (!r)
		work_read_policy_apply(w->mir);
	/* A core log cannot keep this fact, and the first online change drops LVM's flag. */
	if (!r && (w->mir->has_log ? w->mir->is_notsynced : w->mir->is_synced))
		scrub_legs_store_nosync(w->mir);
	return r;
}
