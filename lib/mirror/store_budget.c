/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/store_budget.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/metadata/free_extents.h"
#include "lib/metadata/pv_division.h"

struct budget_pv {
	const char *uuid, *domain;
	uint64_t free_extents;
	bool is_in_service;	/* otherwise only a leg that is there already grows on it */
	uint32_t legs;		/* of the store at hand, that are in its domain */
};

struct store_budget {
	uint64_t extent_sect;
	uint32_t count;
	struct budget_pv pv[];
};

#define for_each_entry(at, budget) \
	for (struct budget_pv *(at) = (budget)->pv; (at) < (budget)->pv + (budget)->count; (at)++)

static bool pv_add(struct store_budget *budget, struct mir_src *src, const char **vg_tags,
		   const struct vgtext_pv *pv)
{
	const struct dm_config_node *node = mir_src_pv(src, pv->uuid);
	struct pv_place place;
	struct bits map;

	if (!node || pv_place_read(src, node, vg_tags, NULL, &place) ||
	    free_extents_map(src, node, &map))
		return false;
	budget->pv[budget->count++] = (struct budget_pv){
		.uuid = pv->uuid, .domain = place.domain,
		.free_extents = place.is_allocatable ? bits_weight(&map) : 0,
		.is_in_service = vgtext_pv_is_in_service(pv),
	};
	bits_free(&map);
	return true;
}

struct store_budget *store_budget_read(const struct vg_model *model)
{
	struct store_budget *budget =
		calloc(1, sizeof(*budget) + model->pvs->count * sizeof(*budget->pv));
	struct mir_src src = model->src;
	const char **vg_tags = mir_src_tags(&src, &src.vg, 1);
	bool is_read = budget && vg_tags;

	for_each_pv(pv, model)
		is_read = is_read && pv_add(budget, &src, vg_tags, pv);
	if (!is_read) {
		free(budget);
		return NULL;
	}
	budget->extent_sect = src.extent_sect;
	return budget;
}

static void domain_enter(struct store_budget *budget, const char *domain, uint32_t leg)
{
	for_each_entry(pv, budget)
		if (!strcmp(pv->domain, domain))
			pv->legs |= 1U << leg;
}

static uint32_t legs_place(struct store_budget *budget, const struct mir_snapshot *snapshot)
{
	const struct mir_sub *leg = snapshot->mirror ? snapshot->mirror->leg : &snapshot->store;
	uint32_t count = snapshot->mirror ? mir_real_leg_count(snapshot->mirror) : 1;

	for_each_entry(pv, budget)
		pv->legs = 0;
	for (uint32_t nr = 0; nr < count; nr++)
		for_each_entry(pv, budget)
			if (mir_sub_uses_pv(&leg[nr], pv->uuid))
				domain_enter(budget, pv->domain, nr);
	return count;
}

/* From the domains of @leg, and then from those without a leg. */
static bool take(struct store_budget *budget, uint32_t leg, uint64_t extents)
{
	for (;;) {
		const struct budget_pv *next = NULL;

		for_each_entry(pv, budget) {
			uint64_t taken = pv->legs >> leg & 1 ? MIN(extents, pv->free_extents) : 0;

			pv->free_extents -= taken;
			extents -= taken;
			if (!pv->legs && pv->is_in_service &&
			    pv->free_extents > (next ? next->free_extents : 0))
				next = pv;
		}
		if (!extents || !next)
			return !extents;
		domain_enter(budget, next->domain, leg);
	}
}

/* Otherwise the first leg could take the domain that only a later one needs. */
static void domains_divide(struct store_budget *budget, uint32_t legs, uint64_t extents)
{
	struct pv_room *room = calloc(budget->count, sizeof(*room));
	struct pv_division division = { room, budget->count, legs, .extents = extents };

	for (uint32_t i = 0; room && i < budget->count; i++) {
		const struct budget_pv *pv = &budget->pv[i];

		room[i] = (struct pv_room){
			.domain = pv->domain, .leg = (uint32_t)ffs((int)pv->legs),
			.free_extents = pv->legs || pv->is_in_service ? pv->free_extents : 0,
		};
	}
	if (room && pv_division_find(&division))
		for (uint32_t i = 0; i < budget->count; i++)
			budget->pv[i].legs |= room[i].leg ? 1U << (room[i].leg - 1) : 0;
	free(room);
}

bool store_budget_extend(struct store_budget *budget, const struct mir_snapshot *snapshot,
			 uint64_t extents)
{
	uint32_t legs = legs_place(budget, snapshot);

	domains_divide(budget, legs, extents);
	for (uint32_t nr = 0; nr < legs; nr++)
		if (!take(budget, nr, extents))
			return false;
	return true;
}

bool store_budget_mirror(struct store_budget *budget, const struct mir_snapshot *snapshot)
{
	bool has_log;

	(void)legs_place(budget, snapshot);
	if (!take(budget, 1, snapshot->store.len_sect / budget->extent_sect))
		return false;
	has_log = take(budget, 0, 1);
	return take(budget, 1, 1) || has_log;
}
