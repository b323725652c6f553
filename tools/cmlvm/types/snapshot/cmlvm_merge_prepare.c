/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/snapshot/cmlvm_merge_prepare.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/merge_room.h"
#include "lib/mirror/store_budget.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"
#include "tools/common/ctl_screen.h"

#define POLL_MS 500
#define OPEN_WAIT_MS 3000U

struct merge {
	const struct vg_lv *lv;			/* the origin */
	struct mir *origin;
	const struct mir_snapshot *snapshot;
	bool needs_leg, needs_copy;		/* the store is linear; it is not in sync */
	bool has_new_leg;
	enum merge_start start;
	struct merge_room room[MIR_SNAPSHOTS_MAX];	/* of each snapshot, or zero */
};

struct plan {
	const struct opts *opts;
	const char *vg;
	uint64_t extent_sect;
	bool is_ample;		/* which size of struct merge_room the stores get */
	size_t count;
	struct merge merge[];
};

#define for_each_merge(m, p) \
	for (struct merge *(m) = (p)->merge; (m) < (p)->merge + (p)->count; (m)++)

bool merge_stays_open(const struct vg_lv *lv)
{
	uint64_t end_ms = cm_clock_ms() + OPEN_WAIT_MS;

	while (cm_clock_ms() < end_ms)
		if (!vg_lv_is_open_here(lv))
			return false;
	return true;
}

static struct vg_lv snapshot_lv(const struct merge *m)
{
	struct vg_lv lv = *m->lv;

	(void)snprintf(lv.lv, sizeof(lv.lv), "%s", m->snapshot->store.lv_name);
	(void)snprintf(lv.dm_uuid, sizeof(lv.dm_uuid), "%s", m->snapshot->dm_uuid);
	return lv;
}

/* ---- redundancy ---- */

enum copy_state { COPY_NONE, COPY_RUNNING, COPY_DONE };

static enum copy_state copy_state_read(const struct mir *mir)
{
	struct leg_view view;
	uint32_t legs;

	if (!mir || mir->is_plain)
		return COPY_NONE;
	leg_view_read(mir, &view);
	legs = view.legs.set.images & mir_real_legs(mir) & ~view.unreadable & ~leg_view_down(&view);
	if (!legs_are_several(legs))
		return COPY_NONE;
	return view.states.gen && !legs_are_several(legs & view.states.current) ? COPY_RUNNING :
										  COPY_DONE;
}

/* The store cannot be mirrored. Returns whether the merge may go on nevertheless. */
static bool risk_is_forced(const struct plan *p, struct merge *m, const char *why)
{
	const char *name = m->snapshot->store.lv_name;

	m->needs_leg = m->needs_copy = false;
	if (!opts_has(p->opts, "force")) {
		(void)fprintf(stderr, "  Cannot mirror snapshot %s/%s for the merge: %s. With "
			      "--force, %s/%s depends on one array until the merge ends.\n", p->vg,
			      name, why, p->vg, m->lv->lv);
		return false;
	}
	(void)fprintf(stderr, "  WARNING: %s/%s is not mirrored, so %s/%s depends on its array "
		      "until the merge ends.\n", p->vg, name, p->vg, m->lv->lv);
	return true;
}

static bool redundancy_plan(const struct plan *p, struct merge *m)
{
	const struct mir *store = m->snapshot->mirror;
	const struct vg_model *model = metadata_model(p->vg, p->opts);
	enum copy_state state = copy_state_read(store);

	if (!model || state == COPY_DONE || copy_state_read(m->origin) == COPY_NONE)
		return model;
	m->needs_leg = !store;
	m->needs_copy = true;
	if (store && state == COPY_NONE)
		return risk_is_forced(p, m, "a leg of it has failed or is offline");
	if (!store && opts_has(p->opts, "force") &&
	    lv_has_tag(vg_model_lv(model, m->snapshot->store.lv_name), POLICY_TAG_EXEMPT))
		return risk_is_forced(p, m, "it is exempt");
	if (!clvmd_is_running() || (!store && access(MODULE_DIR, F_OK)))
		return risk_is_forced(p, m, "that needs clvmd and the kernel module");
	return true;
}

static bool new_legs_forgo(struct plan *p, const char *why)
{
	bool may_merge = true;

	for_each_merge(m, p)
		if (m->needs_leg)
			may_merge &= risk_is_forced(p, m, why);
	return may_merge;
}

static bool new_legs_admit(struct plan *p)
{
	struct cm_errmsg why;
	uint32_t count = 0;

	for_each_merge(m, p)
		count += m->needs_leg;
	return !count || stores_can_be_mirrored(p->merge->lv, count, 2, p->opts, &why) ||
	       new_legs_forgo(p, why.text);
}

static int legs_set(const struct plan *p, const struct merge *m, const char *mirrors)
{
	return act_self(p->vg, m->snapshot->store.lv_name, p->opts, "lvconvert", "-qq", "--yes",
			"--background", mirrors);
}

/* lvconvert would not wait for an inactive LV, and would go on waiting after a leg has failed. */
static bool copy_complete(const struct plan *p, struct merge *m)
{
	MIR_AUTO *store = NULL;
	enum copy_state state;

	if (join_begin(m->lv, p->opts) || (m->needs_leg && legs_set(p, m, "--mirrors=1")))
		return false;
	m->has_new_leg = m->needs_leg;
	store = vg_model_mir(metadata_model(p->vg, p->opts), m->snapshot->store.lv_name);
	while ((state = copy_state_read(store)) == COPY_RUNNING && !interrupts_seen() &&
	       vg_lv_mode_here(m->lv) != VG_LV_INACTIVE)
		(void)poll(NULL, 0, POLL_MS);
	return state == COPY_DONE;
}

static bool store_mirror(const struct plan *p, struct merge *m)
{
	bool may_merge;

	if (!m->needs_copy)
		return true;
	(void)printf("  Mirroring snapshot %s/%s for the merge.\n", p->vg,
		     m->snapshot->store.lv_name);
	(void)fflush(stdout);
	/* An array that fails meanwhile may leave the origin no more redundant than the store. */
	may_merge = copy_complete(p, m) || interrupts_seen() ||
		    copy_state_read(m->origin) == COPY_NONE ||
		    risk_is_forced(p, m, "its second leg was not completed");
	return !join_end(p->opts, STOCK_OK) && may_merge;
}

/* ---- room ---- */

static enum merge_start start_predict(const struct merge *m)
{
	struct vg_lv snapshot = snapshot_lv(m);

	if (m->origin->merging)
		return MERGE_AT_ONCE;
	if (merge_stays_open(&snapshot))
		return m->snapshot->is_read_only ? MERGE_DELAYED : MERGE_DELAYED_WRITABLE;
	return merge_stays_open(m->lv) ? MERGE_DELAYED : MERGE_AT_ONCE;
}

static bool loss_is_forced(const struct plan *p, const struct merge *m, const char *other, int r)
{
	bool is_forced = opts_has(p->opts, "force") || m->origin->merging;

	if (is_forced)
		(void)fprintf(stderr, "  WARNING: The merge can invalidate snapshot %s/%s, which "
			      "is unreadable: %s.\n", p->vg, other, cm_strerror(r));
	else
		(void)fprintf(stderr, "  Cannot merge %s/%s: snapshot %s/%s is unreadable (%s), "
			      "and would be lost. Restore its PV, remove it, or give --force.\n",
			      p->vg, m->snapshot->store.lv_name, p->vg, other, cm_strerror(r));
	return is_forced;
}

static bool room_plan(const struct plan *p, struct merge *m, const struct store_chunks *merging)
{
	bool may_merge = true;

	if (m->origin->snapshot_count > 1)
		m->start = start_predict(m);
	for (uint32_t i = 0; i < m->origin->snapshot_count; i++) {
		const struct mir_snapshot *other = &m->origin->snapshot[i];
		struct store_chunks chunks;
		int r = other == m->snapshot ? -ENODATA : store_chunks_read(other, &chunks);

		if (!r) {
			m->room[i] = merge_room_needed(merging, &chunks, m->start);
			free(chunks.chunk);
		} else if (r != -ENODATA) {
			may_merge &= loss_is_forced(p, m, other->store.lv_name, r);
		}
	}
	return may_merge;
}

static uint64_t extents_lacking(const struct plan *p, const struct merge *m, uint32_t nr,
				bool is_ample)
{
	uint64_t sect = is_ample ? m->room[nr].ample_sect : m->room[nr].least_sect;

	return howmany(sect - MIN(sect, m->origin->snapshot[nr].store.len_sect), p->extent_sect);
}

static bool fits(struct plan *p, bool is_ample, bool with_legs)
{
	const struct vg_model *model = metadata_model(p->vg, p->opts);
	struct store_budget *budget = model ? store_budget_read(model) : NULL;
	bool does_fit = budget;

	for_each_merge(m, p)
		if (does_fit && with_legs && m->needs_leg)
			does_fit = store_budget_mirror(budget, m->snapshot);
	for_each_merge(m, p)
		for (uint32_t i = 0; does_fit && i < m->origin->snapshot_count; i++)
			does_fit = store_budget_extend(budget, &m->origin->snapshot[i],
						       extents_lacking(p, m, i, is_ample));
	free(budget);
	p->is_ample = is_ample;
	return does_fit;
}

static bool overflow_refuse(const struct plan *p, const struct merge *m, uint32_t nr)
{
	const struct mir_sub *store = &m->origin->snapshot[nr].store;

	(void)fprintf(stderr, "  Cannot merge %s/%s: snapshot %s/%s would overflow, and cannot be "
		      "extended by %s. Make room in the VG, %sor remove that snapshot.\n", p->vg,
		      m->snapshot->store.lv_name, p->vg, store->lv_name,
		      size_text(extents_lacking(p, m, nr, false) * p->extent_sect * 512).text,
		      m->start == MERGE_AT_ONCE ? "" : "close the origin and its snapshots, ");
	return false;
}

static bool space_plan(struct plan *p)
{
	if (fits(p, true, true) || fits(p, false, true))
		return true;
	if (fits(p, true, false) || fits(p, false, false))
		return new_legs_forgo(p, "no other array has the room");
	for_each_merge(m, p)
		for (uint32_t i = 0; i < m->origin->snapshot_count; i++)
			if (extents_lacking(p, m, i, false))
				(void)overflow_refuse(p, m, i);
	return false;
}

/* The size is absolute, because an automatic extension may come first. */
static bool store_extend(const struct plan *p, const struct merge *m, uint32_t nr, bool is_ample)
{
	const struct mir_sub *store = &m->origin->snapshot[nr].store;
	uint64_t extents = extents_lacking(p, m, nr, is_ample);
	const struct vg_model *model;
	char size[48];

	if (!extents)
		return true;
	extents += store->len_sect / p->extent_sect;
	(void)printf("  Extending snapshot %s/%s to %s for the merge.\n", p->vg, store->lv_name,
		     size_text(extents * p->extent_sect * 512).text);
	(void)fflush(stdout);
	(void)snprintf(size, sizeof(size), "--extents=%" PRIu64, extents);
	if (!act_self(p->vg, store->lv_name, p->opts, "lvextend", "-qq", size))
		return true;
	model = metadata_model(p->vg, p->opts);
	return model && lv_extent_count(vg_model_lv(model, store->lv_name)) >= extents;
}

static bool stores_extend(const struct plan *p, const struct merge *m)
{
	for (uint32_t i = 0; i < m->origin->snapshot_count && !interrupts_seen(); i++)
		if (!(p->is_ample && store_extend(p, m, i, true)) && !store_extend(p, m, i, false))
			return overflow_refuse(p, m, i);
	return true;
}

/* ---- the plan ---- */

static bool store_is_moving(const struct plan *p, const struct merge *m)
{
	if (!m->snapshot->mirror || !m->snapshot->mirror->move)
		return false;
	(void)fprintf(stderr, "  The store of %s/%s is being moved: wait, or use pvmove --abort.\n",
		      p->vg, m->snapshot->store.lv_name);
	return true;
}

/* It leaves out a merge that will be refused anyway, and an origin of another type than ours. */
static bool merge_add(struct plan *p, const struct merge_request *request)
{
	const struct vg_model *model = metadata_model(p->vg, p->opts);
	struct merge *m = &p->merge[p->count];
	struct store_chunks chunks = { .chunk = NULL };
	bool may_merge;
	int r;

	m->origin = vg_model_mir(model, request->origin->lv);
	if (!m->origin)
		return model;
	p->extent_sect = model->src.extent_sect;
	m->lv = request->origin;
	m->snapshot = mir_snapshot_find(m->origin, request->snapshot);
	r = !m->snapshot || !store_source(m->snapshot) ||
	    (m->origin->merging && m->origin->merging != m->snapshot) ? -ENODATA :
	    store_chunks_read(m->snapshot, &chunks);
	if (r && r != -ENODATA)
		(void)fprintf(stderr, "  Cannot read the store of %s/%s: %s.\n", p->vg,
			      request->snapshot, cm_strerror(r));
	if (r) {
		mir_free(m->origin);
		return r == -ENODATA;
	}
	p->count++;
	may_merge = (m->origin->merging || (!store_is_moving(p, m) && redundancy_plan(p, m))) &&
		    room_plan(p, m, &chunks);
	free(chunks.chunk);
	return may_merge;
}

/* The mirrors come first, because an active store cannot be reduced again. */
static bool plan_run(struct plan *p)
{
	bool may_merge = true;

	for_each_merge(m, p)
		may_merge = may_merge && !interrupts_seen() && store_mirror(p, m);
	for_each_merge(m, p)
		may_merge = may_merge && stores_extend(p, m);
	for_each_merge(m, p) {
		if (interrupts_seen())
			(void)fprintf(stderr, "  Interrupted: %s/%s is not merged.\n", p->vg,
				      m->snapshot->store.lv_name);
		else if (!may_merge && m->has_new_leg)
			(void)legs_set(p, m, "--mirrors=0");
	}
	return may_merge && !interrupts_seen();
}

int merges_prepare(const struct merge_request *requests, size_t count, const struct opts *opts)
{
	struct plan *p = cmlvm_alloc(1, sizeof(*p) + count * sizeof(*p->merge));
	bool may_merge = true;

	p->opts = opts;
	p->vg = requests->origin->vg;
	for (size_t i = 0; i < count; i++)
		may_merge &= merge_add(p, &requests[i]);
	may_merge = may_merge && new_legs_admit(p) && space_plan(p) &&
		    (opts_has(opts, "test") || plan_run(p));
	for_each_merge(m, p)
		mir_free(m->origin);
	free(p);
	return may_merge ? STOCK_OK : STOCK_FAILED;
}
