/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_thin_rollback.c - lvconvert --merge of thin snapshots, alone or as a set.
 *
 * No data moves: one commit gives each origin the device of its snapshot. Before that, this node
 * has stopped and locked all of them, and afterwards the origins are active where they were.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/thin_edit.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"

struct member {
	const struct vg_lv *snapshot;
	struct vg_lv origin;
	struct pool_volume snapshot_before, origin_before;
	struct lv_users users;	/* the other nodes that had the origin */
};

struct rollback {
	struct open_pools pools;
	size_t count;
	struct member member[POOL_TASKS_MAX];
};

#define for_each_member(m, r) \
	for (typeof(&*(r)->member)(m) = (r)->member; (m) < (r)->member + (r)->count; (m)++)

static int members_edit(struct open_pool *p, const void *ctx, const char *text, char **edited,
			struct cm_errmsg *err)
{
	const struct rollback *r = ctx;
	ARGS_AUTO names = {};

	for_each_member(m, r) {
		char name[VG_NAME_MAX];
		int result;

		if (strcmp(m->snapshot->pool_dm_uuid, p->lv->pool_dm_uuid) != 0)
			continue;
		result = pool_volume_name(p, m->snapshot->dm_uuid, text, name, err);
		if (result)
			return result;
		args_add(&names, name);
	}
	return thin_edit_roll_back(text, p->lv->vg, (const char *const *)names.word, edited, err);
}

/* Another command may have changed the snapshot's origin until both are locked. */
static int member_stop(struct open_pool *p, const struct member *m)
{
	const struct thin_volume *snapshot;

	if (pool_volume_stop(p, m->snapshot->dm_uuid) || pool_volume_stop(p, m->origin.dm_uuid))
		return STOCK_FAILED;
	snapshot = pool_volume(p, m->snapshot->dm_uuid);
	cm_err_set(&p->err, "the origin of %s has changed meanwhile", m->snapshot->lv);
	return pool_verdict(p, !snapshot || !snapshot->origin ||
			    strcmp(snapshot->origin->dm_uuid, m->origin.dm_uuid) != 0);
}

static int roll_back_here(struct rollback *r)
{
	int code = STOCK_OK;

	for_each_member(m, r) {
		const struct open_pool *p = pools_find(&r->pools, m->snapshot);

		m->snapshot_before = pool_volume_state(p, m->snapshot->dm_uuid);
		m->origin_before = pool_volume_state(p, m->origin.dm_uuid);
	}
	for_each_member(m, r)
		code = code ?: member_stop(pools_find(&r->pools, m->snapshot), m);
	code = code ?: pools_change(&r->pools, members_edit, r, NULL);
	for_each_member(m, r)
		if (code == STOCK_OK)
			(void)printf("  Volume %s/%s replaced origin %s/%s.\n", m->origin.vg,
				     m->snapshot->lv, m->origin.vg, m->origin.lv);
	for_each_member(m, r) {
		struct open_pool *p = pools_find(&r->pools, m->snapshot);

		if (pool_volume_restore(p, m->snapshot->dm_uuid, &m->snapshot_before))
			code = STOCK_FAILED;
		if (pool_volume_restore(p, m->origin.dm_uuid, &m->origin_before))
			code = STOCK_FAILED;
	}
	return code;
}

static int origin_find(struct member *m, const struct opts *opts)
{
	const struct vg_lv *lv = m->snapshot;

	if (*lv->origin && change_find_in(opts, lv->vg, lv->origin, &m->origin) &&
	    !strcmp(m->origin.pool_dm_uuid, lv->pool_dm_uuid))
		return STOCK_OK;
	(void)fprintf(stderr, "  %s/%s is not a snapshot of a volume in its pool.\n", lv->vg,
		      lv->lv);
	return STOCK_FAILED;
}

static int users_change(const struct member *m, bool activates)
{
	int code = STOCK_OK;

	for (const struct lv_user *u = m->users.node; u < m->users.node + m->users.count; u++) {
		const char *on = u->is_exclusive ? "--activate=ey" : "--activate=ly";

		code = stock_worst(code, volume_change_on(u, &m->origin,
							  activates ? on : "--activate=ln"));
	}
	return code;
}

static int roll_back_everywhere(struct rollback *r, const struct vg_lvs *snapshots,
				const struct opts *opts)
{
	int code = STOCK_OK;

	for_each_member(m, r)
		code = code ?: volume_others_stop(m->snapshot) ?:
		       volume_others_list(&m->origin, false, &m->users) ?:
		       users_change(m, false);
	code = code ?: pools_open(&r->pools, snapshots->lv, r->count, opts) ?: roll_back_here(r);
	code = pools_close(&r->pools, code);
	for_each_member(m, r)
		code = stock_worst(code, users_change(m, true));
	return code;
}

int thin_roll_back(const struct vg_lvs *snapshots, const struct opts *opts)
{
	struct opts without_names = *opts;
	struct lv_user owner;
	struct rollback *r;
	int code = STOCK_OK;

	CM_ASSERT(snapshots->count <= POOL_TASKS_MAX);
	without_names.positional_count = 0;
	if (forward_pool_target(snapshots->lv, opts, &owner))
		return forward_run_on(&owner, "lvconvert", snapshots->lv, snapshots->count,
				      &without_names);
	r = cmlvm_alloc(1, sizeof(*r));
	r->count = snapshots->count;
	for_each_member(m, r) {
		m->snapshot = &snapshots->lv[m - r->member];
		code = code ?: origin_find(m, opts);
	}
	if (code == STOCK_OK && !opts_has(opts, "test"))
		code = roll_back_everywhere(r, snapshots, opts);
	free(r);
	return code;
}

static int pending_edit(struct open_pool *p, const void *dm_uuid, const char *text, char **edited,
			struct cm_errmsg *err)
{
	char name[VG_NAME_MAX];

	return pool_volume_name(p, dm_uuid, text, name, err) ?:
	       thin_edit_roll_back(text, p->lv->vg, (const char *[]){ name, NULL }, edited, err);
}

int thin_merge_finish(struct open_pool *p)
{
	char dm_uuid[POOL_DM_UUID_BYTES] = "";
	int code;

	for (size_t i = 0; i < p->pool->volume_count; i++) {
		const struct thin_volume *v = &p->pool->volume[i];

		if (v->is_merging && !strcmp(v->origin->dm_uuid, p->lv->dm_uuid))
			(void)snprintf(dm_uuid, sizeof(dm_uuid), "%s", v->dm_uuid);
	}
	if (!*dm_uuid)
		return STOCK_OK;
	code = pool_volume_stop(p, p->lv->dm_uuid) ?: pool_change(p, pending_edit, dm_uuid);
	return stock_worst(code, pool_volume_release(p, p->lv->dm_uuid));
}
