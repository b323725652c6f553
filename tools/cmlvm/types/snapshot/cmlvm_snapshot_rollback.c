/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_rollback.c - lvconvert --merge of a snapshot set.
 *
 * All origins become exclusive to this node, and one commit flags all merges. From then on, each
 * is an ordinary merge that clvmd finishes, with or without this command.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/lv_ops.h"
#include "tools/cmlvm/types/mirror/cmlvm_exclusive.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/types/snapshot/cmlvm_merge_prepare.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_merge.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_set.h"
#include "tools/cmlvm/ops/lv_check.h"

struct member {
	const struct vg_lv *snapshot;
	struct origin origin;
	bool was_shared;	/* and is exclusive now */
	enum clvmd_scope scope;
	char action[VG_NAME_MAX + 16];
};

struct rollback {
	const struct snapshot_set *set;
	const struct opts *opts;
	size_t count;
	struct member member[LV_SET_MAX];
};

#define for_each_member(m, r) \
	for (struct member *(m) = (r)->member; (m) < (r)->member + (r)->count; (m)++)

static bool is_complete(const struct snapshot_set *set, size_t selected)
{
	if (set->count != set->size || set->size < 2 || set->size > LV_SET_MAX)
		(void)fprintf(stderr, "  Snapshot set %s has %u of its %u snapshots. To merge them "
			      "anyway, name each one.\n", set->id, set->count, set->size);
	else if (selected != set->count)
		(void)fprintf(stderr, "  The command selects only a part of snapshot set %s. Use "
			      "@" SNAPSHOT_SET_TAG "%s, or name each snapshot.\n", set->id,
			      set->id);
	else
		return true;
	return false;
}

static bool is_open(const struct member *m)
{
	struct lv_user node;

	if (merge_finds_open(&m->origin.lv) || merge_finds_open(m->snapshot))
		return true;
	if (!users_find_opener(&m->origin.lv, &node))
		return false;
	(void)fprintf(stderr, "  %s or a snapshot of it is in use on %s.\n", m->origin.name,
		      node.name);
	return true;
}

static bool can_be_flagged(const struct member *m, const struct opts *opts)
{
	const struct vg_model *model = metadata_model(m->snapshot->vg, opts);
	struct cm_errmsg err;
	char *edited = NULL;
	int r = model ? merge_flag_set(m->snapshot, model->text, &edited, &err) : 0;

	if (r)
		(void)fprintf(stderr, "  %s: %s.\n", m->origin.name, err.text);
	free(edited);
	return model && !r;
}

static int check(struct rollback *r)
{
	for_each_member(m, r)
		if (origin_read(m->snapshot, r->opts, &m->origin) ||
		    change_is_refused(m->snapshot, r->opts))
			return STOCK_FAILED;
	if (clvmd_ping())
		return STOCK_FAILED;
	for_each_member(m, r) {
		int code = is_open(m) || !can_be_flagged(m, r->opts) ? STOCK_FAILED :
			   merge_test_run(m->snapshot, r->opts);

		if (code != STOCK_OK)
			return code;
	}
	return STOCK_OK;
}

static int prepare(struct rollback *r)
{
	struct merge_request requests[LV_SET_MAX], *request = requests;

	for_each_member(m, r)
		*request++ = (struct merge_request){ &m->origin.lv, m->snapshot->lv };
	return merges_prepare(requests, r->count, r->opts);
}

static bool is_shared(const struct vg_lv *lv)
{
	return change_is_live(lv) && !clvmd_is_exclusive(lv->vg, lv->lv);
}

/* The shared origins come last, because that deactivates them on the other nodes. */
static int origins_claim(struct rollback *r)
{
	for_each_member(m, r) {
		const struct vg_lv *lv = &m->origin.lv;

		if (!is_shared(lv) &&
		    (join_exclusively(lv) || snapshot_take_over(lv, r->opts)))
			return STOCK_FAILED;
	}
	for_each_member(m, r) {
		if (!is_shared(&m->origin.lv))
			continue;
		m->scope = merge_scope(&m->origin.lv);
		if (interrupts_seen() || exclusive_activate(&m->origin.lv, CLVMD_ALL, r->opts))
			return STOCK_FAILED;
		m->was_shared = true;
	}
	for_each_member(m, r)
		if (lv_refuses(m->snapshot, r->opts, DO_MERGE_LIVE))
			return STOCK_FAILED;
	return interrupts_seen() ? STOCK_FAILED : STOCK_OK;
}

static int start(struct rollback *r)
{
	struct lv_change changes[LV_SET_MAX], *change = changes;

	for_each_member(m, r) {
		(void)snprintf(m->action, sizeof(m->action), "rollback %s", m->snapshot->lv);
		*change++ = (struct lv_change){
			.vg = m->snapshot->vg, .lv = m->snapshot->origin, .kind = "snapshot",
			.action = m->action, .set = basename(r->set->id),
		};
	}
	interrupts_defer();
	if (origins_claim(r))
		return STOCK_FAILED;
	return change_send_set(changes, r->count, r->opts) ? STOCK_FAILED : STOCK_OK;
}

/* A failure after the commit has started all merges, so only the metadata tells. */
static bool is_untouched(struct rollback *r)
{
	const struct vg_model *model = metadata_model(r->member->snapshot->vg, r->opts);
	struct snapshot_set now;

	if (!model || !snapshot_set_find(model, r->member->snapshot->lv, &now) ||
	    now.count != r->count)
		return false;
	for_each_member(m, r)
		if (origin_read(m->snapshot, r->opts, &m->origin) ||
		    !strcmp(m->origin.merging, m->snapshot->lv))
			return false;
	return true;
}

static int follow(struct rollback *r)
{
	int code = STOCK_OK;

	for_each_member(m, r)
		(void)printf("  Merging of volume %s/%s started.\n", m->snapshot->vg,
			     m->snapshot->lv);
	for_each_member(m, r)
		if (origin_read(m->snapshot, r->opts, &m->origin) ||
		    (!opts_has(r->opts, "background") && merge_wait(&m->origin, r->opts)))
			code = STOCK_FAILED;
	return code;
}

static int origins_share(struct rollback *r, int code)
{
	for_each_member(m, r) {
		if (!m->was_shared)
			continue;
		if (origin_read(m->snapshot, r->opts, &m->origin) ||
		    merge_share_again(&m->origin, m->scope, r->opts))
			code = STOCK_FAILED;
	}
	return code;
}

int snapshot_set_roll_back(const struct snapshot_set *set, const struct vg_lvs *members,
			   const struct opts *opts)
{
	struct opts without_names = *opts;
	struct rollback *r;
	int code;

	if (!is_complete(set, members->count))
		return STOCK_FAILED;
	without_names.positional_count = 0;
	code = forward_run_set("lvconvert", members->lv, members->count, &without_names);
	if (code != NOT_FORWARDED)
		return code;
	if (lv_ops_of(members->lv)->merge_set)
		return lv_ops_of(members->lv)->merge_set(members, opts);
	r = cmlvm_alloc(1, sizeof(*r));
	*r = (struct rollback){ .set = set, .opts = opts, .count = members->count };
	for (size_t i = 0; i < r->count; i++)
		r->member[i].snapshot = &members->lv[i];
	code = check(r) ?: prepare(r);
	if (code == STOCK_OK && !opts_has(opts, "test"))
		code = start(r) ?: follow(r);
	if (code != STOCK_OK && is_untouched(r))
		(void)fprintf(stderr, "  No LV of snapshot set %s was rolled back.\n", set->id);
	code = join_end(opts, origins_share(r, code));
	free(r);
	return code;
}
