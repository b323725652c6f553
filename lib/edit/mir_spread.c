/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/mir_spread.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/bits.h"
#include "lib/edit/log_size.h"
#include "lib/edit/mir_edit_int.h"
#include "lib/metadata/free_extents.h"
#include "lib/metadata/move.h"
#include "lib/metadata/pv_division.h"
#include "lib/mirror/mir_legs.h"

struct pv_space {
	struct pv_space *next;
	const char *key, *uuid, *device, *ranges;
	struct pv_room *room;
	struct bits free;
	uint64_t run_start, run_len;	/* its longest free run */
	uint64_t log_end;		/* of its last free run that can hold a log copy, or 0 */
	bool is_chosen;			/* for the next segment */
};

struct spread {
	struct mir_edit *edit;
	const struct spread_request *request;
	const struct growth *growth;	/* NULL for a new mirror */
	uint64_t log_extents;		/* of a copy, or 0 */
	struct pv_space *pvs;
	struct pv_division division;	/* of the same PVs */
	const struct pv_space *log_pv;	/* the next segment must use it */
};

#define for_each_space(pv, s) for (struct pv_space *(pv) = (s)->pvs; (pv); (pv) = (pv)->next)

/* ---- the space that the legs may use, which includes the extents of new ones ---- */

static int pv_add(struct spread *s, const struct dm_config_node *node, enum pv_rank rank)
{
	const struct log_request *named = &s->request->named;
	const char *ranges = named->pv_count ? mir_edit_named_ranges(named, node) : "";
	int64_t count = dm_config_find_int64(node->child, "pe_count", 0);
	struct pv_space *pv = dm_pool_zalloc(s->edit->src.mem, sizeof(*pv)), **end = &s->pvs;
	struct pv_place place;

	if (!pv ||
	    pv_place_read(&s->edit->src, node, s->edit->mir->tag, s->request->arrays, &place))
		return -ENOMEM;
	if (!ranges || count <= 0 || rank == PV_RANK_CLOSED ||
	    (!s->request->allows_missing && place.is_missing) ||
	    (s->request->avoids_log && mir_sub_uses_pv(&s->edit->mir->log, place.uuid)))
		return 0;
	if (bits_alloc(&pv->free, (uint64_t)count))
		return -ENOMEM;
	pv->key = node->key;
	pv->uuid = place.uuid;
	pv->device = place.device;
	pv->ranges = ranges;
	pv->room = &s->division.pv[s->division.pv_count++];
	*pv->room = (struct pv_room){ .domain = place.array, .rank = rank };
	for (ranges = *ranges ? ranges : ":-"; ranges; ranges = strchr(ranges + 1, ':')) {
		struct extent_range range = extent_range_parse(ranges + 1, count);

		if (range.start < range.end)
			bits_set_range(&pv->free, (uint64_t)range.start, (uint64_t)range.end);
	}
	while (*end)
		end = &(*end)->next;
	*end = pv;
	return 0;
}

static void lv_reserve(struct spread *s, const struct dm_config_node *lv)
{
	for_each_area(area, lv) {
		uint64_t start = (uint64_t)area.start, end = start + (uint64_t)area.count;

		for_each_space(pv, s)
			if (!strcmp(area.below, pv->key) && start < end && end <= pv->free.count)
				bits_clear_range(&pv->free, start, end);
	}
}

static bool is_leg(const struct mir *mir, const struct dm_config_node *lv)
{
	for (uint32_t nr = 0; nr < mir->leg_count; nr++)
		if (mir->leg[nr].lv_name && !strcmp(lv->key, mir->leg[nr].lv_name))
			return true;
	return false;
}

static int space_read(struct spread *s)
{
	const struct mir *mir = s->edit->mir;
	struct pv_rank_request ranks = { s->request->arrays, .offline = s->request->offline };
	const enum pv_rank *rank;
	size_t count = 1;
	int r;

	pv_rank_request_grow(&ranks, s->growth ? mir : NULL);
	rank = pv_ranks_read(&s->edit->src, &ranks);
	for (const struct dm_config_node *pv = s->edit->src.pvs->child; pv; pv = pv->sib)
		count++;
	s->division.pv = dm_pool_alloc(s->edit->src.mem, count * sizeof(*s->division.pv));
	r = rank && s->division.pv ? 0 : -ENOMEM;
	for (const struct dm_config_node *pv = s->edit->src.pvs->child; pv && !r; pv = pv->sib)
		r = pv_add(s, pv, *rank++);
	if (!s->edit->src.lvs)
		return r;
	for (const struct dm_config_node *lv = s->edit->src.lvs->child; lv; lv = lv->sib)
		if (s->growth || !is_leg(mir, lv))
			lv_reserve(s, lv);
	return r;
}

/* ---- allocation ---- */

static void runs_find(const struct spread *s, struct pv_space *pv)
{
	pv->run_len = pv->log_end = 0;
	for (uint64_t at = 0, end; (at = bits_next_set(&pv->free, at)) < pv->free.count; at = end) {
		end = bits_next_zero(&pv->free, at);
		if (end - at >= s->log_extents)
			pv->log_end = end;
		if (end - at > pv->run_len) {
			pv->run_start = at;
			pv->run_len = end - at;
		}
	}
}

/* As pv_division.h counts the legs. */
static uint32_t leg_number(const struct spread *s, const struct mir_sub *leg)
{
	return (uint32_t)(leg - s->edit->mir->leg) + 1;
}

/* The temporary leg of a move counts as the leg that it will replace. */
static uint32_t owner_number(const struct mir *mir, uint32_t nr)
{
	for (uint32_t real = 0; nr == mir_real_leg_count(mir) && real < nr; real++)
		if (mir_sub_uses_pv(&mir->leg[real], mir->move->source_pv))
			return real + 1;
	return nr + 1;
}

/* Returns the leg in the domain of @pv, or 0. Legs that share a domain keep their own PVs. */
static uint32_t owner_find(const struct spread *s, const struct pv_space *pv)
{
	const struct mir *mir = s->edit->mir;
	uint32_t owner = 0;

	for (uint32_t nr = 0; nr < mir->leg_count; nr++) {
		if (mir_sub_uses_pv(&mir->leg[nr], pv->uuid))
			return owner_number(mir, nr);
		if (sub_sect_on_array(s->request->arrays, mir, &mir->leg[nr], pv->room->domain))
			owner = owner_number(mir, nr);
	}
	return owner;
}

/* With @keeps_arrays, each leg begins with its own: LVM may have chosen them by cling_tag_list. */
static bool domains_divide(struct spread *s, bool keeps_arrays, uint64_t extents)
{
	for_each_space(pv, s) {
		struct pv_room *room = pv->room;

		runs_find(s, pv);
		room->free_extents = bits_weight(&pv->free);
		room->lacks_log_room = !pv->log_end || room->free_extents == s->log_extents;
		room->leg = keeps_arrays ? owner_find(s, pv) : 0;
	}
	s->division = (struct pv_division){
		.pv = s->division.pv, .pv_count = s->division.pv_count,
		.leg_count = mir_real_leg_count(s->edit->mir), .extents = extents + s->log_extents,
	};
	return pv_division_find(&s->division);
}

static bool is_better(const struct spread *s, const struct pv_space *pv,
		      const struct pv_space *best)
{
	if (!best || pv == s->log_pv || best == s->log_pv)
		return !best || pv == s->log_pv;
	if (pv->room->rank != best->room->rank)
		return pv->room->rank < best->room->rank;
	return pv->run_len > best->run_len;
}

/* Keeps the extents of a log copy free, on the PV on which @leg then begins. */
static void log_reserve(struct spread *s, const struct mir_sub *leg)
{
	struct pv_space *best = NULL;

	for_each_space(pv, s)
		if (pv->room->leg == leg_number(s, leg) && !pv->room->lacks_log_room &&
		    is_better(s, pv, best))
			best = pv;
	CM_ASSERT(best);
	bits_clear_range(&best->free, best->log_end - s->log_extents, best->log_end);
	s->log_pv = best;
}

/* Chooses a PV for each stripe. Returns how many of @len extents fit on each, or 0. */
static uint64_t stripes_choose(struct spread *s, const struct mir_sub *leg, uint64_t len)
{
	for_each_space(pv, s) {
		runs_find(s, pv);
		pv->is_chosen = false;
	}
	for (uint32_t i = 0; i < leg->seg->area_count; i++) {
		struct pv_space *best = NULL;

		for_each_space(pv, s)
			if (pv->room->leg == leg_number(s, leg) && pv->run_len && !pv->is_chosen &&
			    is_better(s, pv, best))
				best = pv;
		/* The first leg is the source of the first copy. */
		if (!best ||
		    (best->room->rank == PV_RANK_OUT_OF_SERVICE && leg == s->edit->mir->leg))
			return 0;
		best->is_chosen = true;
		len = MIN(len, best->run_len);
	}
	return len;
}

static void stripes_write(struct spread *s, const struct mir_seg *like, uint64_t len, FILE *out)
{
	const char *separator = "stripes=[";

	(void)fprintf(out, "type=\"striped\" stripe_count=%u ", like->area_count);
	if (like->area_count > 1)
		(void)fprintf(out, "stripe_size=%u ", like->stripe_sect);
	for_each_space(pv, s) {
		if (!pv->is_chosen)
			continue;
		(void)fprintf(out, "%s\"%s\", %" PRIu64, separator, pv->key, pv->run_start);
		bits_clear_range(&pv->free, pv->run_start, pv->run_start + len);
		separator = ", ";
	}
	(void)fputs("] } ", out);
}

/* Returns the number of segments, or 0 if the leg does not fit. */
static uint32_t segments_write(struct spread *s, const struct mir_sub *leg, FILE *out)
{
	uint32_t stripes = leg->seg->area_count, count = 0;
	uint64_t total = leg->len_sect / s->edit->src.extent_sect / stripes;

	if (s->log_extents)
		log_reserve(s, leg);
	(void)fputs("lv { ", out);
	for (uint64_t done = 0; done < total;) {
		uint64_t len = stripes_choose(s, leg, total - done);

		if (len < (s->request->is_contiguous ? total : 1)) {
			if (!pv_division_widen(&s->division, leg_number(s, leg)))
				return 0;
			continue;
		}
		s->log_pv = NULL;
		(void)fprintf(out, "segment%u { start_extent=%" PRIu64 " extent_count=%" PRIu64 " ",
			      ++count, done * stripes, len * stripes);
		stripes_write(s, leg->seg, len, out);
		done += len;
	}
	(void)fputs("}", out);
	return count;
}

static int leg_allocate(struct spread *s, const struct mir_sub *leg)
{
	struct dm_config_node *lv = mir_edit_child(s->edit->lvs, leg->lv_name, false), *made, *rest;
	char *text = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);
	uint32_t count;

	if (!out)
		return -ENOMEM;
	count = segments_write(s, leg, out);
	made = fclose(out) || !count ? NULL : mir_edit_parse(s->edit, text);
	free(text);
	if (!made)
		return count ? -ENOMEM : -ENOSPC;
	rest = made->child->sib;
	mir_edit_segments_replace(lv, made->child);
	made->child->sib = rest;
	mir_edit_child(lv, "segment_count", true)->v->v.i = count;
	return 0;
}

static bool has_log_room(const struct spread *s, const struct mir_sub *leg)
{
	const struct mir_src *src = &s->edit->src;
	uint64_t count = s->log_extents;
	const struct mir_sub *log = &s->edit->mir->log;

	for (const struct dm_config_node *pv = src->pvs->child; pv && count; pv = pv->sib) {
		const char *uuid = dm_config_find_str(pv->child, "id", "");

		if (mir_sub_uses_pv(leg, uuid) &&
		    ((mir_sub_uses_pv(log, uuid) && log->len_sect >= count * src->extent_sect) ||
		     free_extents_find(src, pv, "", (int64_t)count) >= 0))
			return true;
	}
	return !count;
}

/* The regions of a large mirror are enlarged later. If no log fits it, a later edit says so. */
static uint64_t log_extents_of(const struct mir_edit *e)
{
	uint32_t region_sect = log_size_region(e->mir->len_sect, e->mir->region_size_sect);
	uint64_t log_sect = e->src.extent_sect;

	if (log_size_grow(e->mir->len_sect, region_sect, e->src.extent_sect, &log_sect, e->src.err))
		return 0;
	return log_sect / e->src.extent_sect;
}

static int legs_spread(struct mir_edit *e, const void *request)
{
	struct spread s = { .edit = e, .request = request };
	const struct mir *mir = e->mir;
	bool are_apart = !legs_common_array(s.request->arrays, mir), is_placed = are_apart;
	bool keeps_arrays = are_apart && s.request->arrays;
	uint64_t extents = mir->len_sect / e->src.extent_sect;
	int r;

	if (!mir->is_new) {
		cm_err_set(e->src.err, "another command has changed it");
		return -ESTALE;
	}
	s.log_extents = s.request->leaves_log_room ? log_extents_of(e) : 0;
	for (uint32_t nr = 0; nr < mir->leg_count; nr++)
		is_placed = is_placed && has_log_room(&s, &mir->leg[nr]);
	r = is_placed ? -EALREADY : space_read(&s);
	if (!r && !(keeps_arrays && domains_divide(&s, true, extents)) &&
	    !domains_divide(&s, false, extents))
		r = -ENOSPC;
	for (uint32_t nr = 0; !r && nr < mir->leg_count; nr++)
		r = leg_allocate(&s, &mir->leg[nr]);
	if (r == -ENOSPC)
		cm_err_set(e->src.err, "each of its %u legs needs %" PRIu64 " free extents in a "
			   "failure domain of its own", mir->leg_count, extents);
	for_each_space(pv, &s)
		bits_free(&pv->free);
	return r;
}

int mir_edit_spread(const char *text, const char *vg_name, const char *lv_name,
		    const struct spread_request *request, char **out, struct cm_errmsg *err)
{
	struct spread_request attempt = *request;

	for (;;) {
		int r = mir_edit_run(text, vg_name, lv_name, legs_spread, &attempt, out, err);

		if (r != -ENOSPC || (!attempt.leaves_log_room && !attempt.arrays))
			return r;
		if (attempt.leaves_log_room) {
			attempt.leaves_log_room = false;
		} else {
			attempt.leaves_log_room = request->leaves_log_room;
			attempt.arrays = NULL;
		}
	}
}

bool mir_spread_has_room(const struct vg_model *model, uint32_t legs, uint64_t extents,
			 const struct spread_request *request)
{
	struct mir mir = { .leg_count = legs };
	struct mir_edit e = { .src = model->src, .mir = &mir };
	struct spread s = { .edit = &e, .request = request };
	bool has_room;

	mir.tag = mir_src_tags(&e.src, &e.src.vg, 1);
	has_room = mir.tag && !space_read(&s) && domains_divide(&s, false, extents);
	for_each_space(pv, &s)
		bits_free(&pv->free);
	return has_room;
}

static int policy_replace(struct mir_edit *e, const void *policy)
{
	for (struct dm_config_node *lv = e->lvs->child; lv; lv = lv->sib) {
		struct dm_config_node *value = mir_edit_child(lv, "allocation_policy", true);
		bool is_part = e->mir->has_log && !strcmp(lv->key, e->mir->log.lv_name);

		if (value && (is_part || is_leg(e->mir, lv) || !strcmp(lv->key, e->mir->lv_name)))
			value->v->v.str = policy;
	}
	return 0;
}

int mir_edit_policy(const char *text, const char *vg_name, const char *lv_name, const char *policy,
		    char **out, struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, policy_replace, policy, out, err);
}

/* ---- extension ---- */

static bool is_out_of_service(const struct mir_sub *leg)
{
	for_each_sub_area(area, leg)
		if (area->is_missing || mir_tags_have(area->pv_tag, VGTEXT_TAG_OFFLINE))
			return true;
	return false;
}

/* A PV that is out of service can only extend a leg of its domain that is out of service too. */
static void space_limit(struct spread *s)
{
	for_each_space(pv, s) {
		uint32_t owner = owner_find(s, pv);

		if (owner && is_out_of_service(&s->edit->mir->leg[owner - 1]))
			pv->room->rank = PV_RANK_OWN;
		if (pv->room->rank == PV_RANK_OUT_OF_SERVICE || (s->growth->stays && !owner))
			bits_fill(&pv->free, false);
	}
}

static uint64_t most_that_fits(struct spread *s)
{
	uint64_t fits = 0;

	for (uint64_t most = s->growth->extents; fits < most;) {
		uint64_t extents = most - (most - fits) / 2;

		if (domains_divide(s, true, extents))
			fits = extents;
		else
			most = extents - 1;
	}
	return fits;
}

/* Each stripe needs a PV, so a striped leg may take domains that its size alone does not need. */
static void leg_report(struct spread *s, uint32_t nr)
{
	const struct growth *growth = s->growth;
	uint32_t lacking = growth->stripes;

	for_each_sub_area(area, &s->edit->mir->leg[nr])
		growth->take(growth->ctx, nr, area->pv_uuid, NULL, NULL);
	do {
		for_each_space(pv, s) {
			if (pv->room->leg != nr + 1 || !pv->run_len || pv->is_chosen)
				continue;
			pv->is_chosen = lacking && pv->run_len * growth->stripes >= growth->extents;
			lacking -= pv->is_chosen;
			growth->take(growth->ctx, nr, pv->uuid, pv->is_chosen ? pv->device : NULL,
				     pv->ranges);
		}
	} while (lacking && growth->stripes > 1 && pv_division_widen(&s->division, nr + 1));
}

int mir_spread_growth(const struct vg_model *model, const struct mir *mir,
		      const struct spread_request *request, struct growth *growth)
{
	struct mir_edit e = { .src = model->src, .mir = mir };
	struct spread s = { .edit = &e, .request = request, .growth = growth };
	int r = space_read(&s);

	space_limit(&s);
	if (!r && growth->may_shrink)
		growth->extents = most_that_fits(&s);
	if (!r && !(growth->extents && domains_divide(&s, true, growth->extents)))
		r = -ENOSPC;
	for (uint32_t nr = 0; !r && nr < s.division.leg_count; nr++)
		leg_report(&s, nr);
	for_each_space(pv, &s)
		bits_free(&pv->free);
	return r;
}
