/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_separate.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/edit/log_size.h"

struct separation {
	const struct inventory *inventory;
	const struct mir *mir;
	const char *home[LEGS_MAX];	/* the array that each leg keeps or gets */
};

static const char *array_of(const struct separation *s, const struct inventory_pv *pv)
{
	return area_array(s->inventory->arrays, s->mir, &pv->id);
}

static uint64_t leg_sect(const struct separation *s, uint32_t nr, const char *array)
{
	return sub_sect_on_array(s->inventory->arrays, s->mir,
				 s->mir->is_plain ? &s->mir->self : &s->mir->leg[nr], array);
}

/* The leg whose home it is, or else the one with the most there. MIR_LEGS_MAX if it has none. */
static uint32_t owner_of(const struct separation *s, const char *array, bool is_home)
{
	uint32_t owner = MIR_LEGS_MAX;
	uint64_t most = 0;

	for_each_leg(nr, mir_real_legs(s->mir)) {
		if (s->home[nr] && !strcmp(s->home[nr], array))
			return nr;
		if (!is_home && leg_sect(s, nr, array) > most) {
			most = leg_sect(s, nr, array);
			owner = nr;
		}
	}
	return owner;
}

static uint64_t free_sect(const struct separation *s, const char *array)
{
	uint64_t sect = 0;

	INVENTORY_EACH(pv, s->inventory->pvs)
		sect += strcmp(array_of(s, pv), array) ? 0 : pv->free_sect;
	return sect;
}

/* The largest share stays where it is. A move only adds to it, so the next step agrees. */
static bool home_choose(struct separation *s)
{
	uint64_t best_sect = 0, best_free = 0;
	const char *best = NULL;
	uint32_t best_nr = 0;

	for_each_leg(nr, mir_real_legs(s->mir)) {
		if (s->home[nr])
			continue;
		INVENTORY_EACH(pv, s->inventory->pvs) {
			const char *array = array_of(s, pv);
			uint64_t sect = leg_sect(s, nr, array), room = free_sect(s, array);

			if (owner_of(s, array, true) < MIR_LEGS_MAX || sect < best_sect ||
			    (sect == best_sect && room <= best_free))
				continue;
			best = array;
			best_nr = nr;
			best_sect = sect;
			best_free = room;
		}
	}
	if (best)
		s->home[best_nr] = best;
	return best;
}

/* Legs that cross over have to pass through each other's arrays, which needs --alloc anywhere. */
static bool leg_move(const struct separation *s, uint32_t nr, const struct inventory_pv *from)
{
	const char *lv = s->mir->lv_name;	/* which takes the log copy along */
	ARGS_AUTO command = args_of("pvmove", "--alloc=anywhere", "--name");
	size_t before;

	for_each_leg(other, mir_real_legs(s->mir) & ~leg_bit(nr))
		if (!s->mir->is_plain && mir_sub_uses_pv(&s->mir->leg[other], from->id.pv_uuid))
			lv = s->mir->leg[nr].lv_name;
	args_add(&command, lv);
	inventory_device_add(from, &command);
	before = command.count;
	INVENTORY_EACH(pv, s->inventory->pvs)
		if (pv->free_sect && s->home[nr] && !strcmp(array_of(s, pv), s->home[nr]))
			inventory_device_add(pv, &command);
	return command.count > before && command_run(&command);
}

bool legs_separate_step(const struct inventory *inventory, const struct mir *mir)
{
	struct separation s = { .inventory = inventory, .mir = mir };

	while (home_choose(&s))
		;
	for_each_leg(nr, mir_real_legs(mir))
		INVENTORY_EACH(pv, inventory->pvs)
			if (s.home[nr] && mir_sub_uses_pv(&mir->leg[nr], pv->id.pv_uuid) &&
			    owner_of(&s, array_of(&s, pv), false) != nr && leg_move(&s, nr, pv))
				return true;
	(void)fprintf(stderr, "cmirrorctl: cannot separate the legs of %s/%s: each needs room on "
		      "an array of its own; see cmirrorctl domain %s.\n", mir->vg_name,
		      mir->lv_name, mir->vg_name);
	return false;
}

static bool has_room(const struct separation *s, const char *array)
{
	return leg_sect(s, 0, array) + free_sect(s, array) > s->mir->len_sect;
}

static bool has_log_room(const struct separation *s, const struct mir_sub *leg, uint64_t sect)
{
	for (uint32_t i = 0; i < s->mir->log_count; i++)
		if (s->mir->log.len_sect == sect && mir_subs_share_pv(leg, &s->mir->log_copy[i]))
			return true;
	INVENTORY_EACH(pv, s->inventory->pvs)
		if (pv->free_sect >= sect && mir_sub_uses_pv(leg, pv->id.pv_uuid))
			return true;
	return false;
}

uint32_t arrays_with_room(const struct inventory *inventory, const struct mir *mir)
{
	const struct separation s = { .inventory = inventory, .mir = mir };
	uint32_t count = 0;

	/* An unmirrored store cannot move, so its log copy needs room on its own PVs. */
	if (mir->is_store && !has_log_room(&s, &mir->self, inventory->survey.extent_bytes / 512))
		return 0;
	INVENTORY_EACH(pv, inventory->pvs) {
		bool is_last = true;

		INVENTORY_EACH(later, pv->next)
			is_last &= strcmp(array_of(&s, later), array_of(&s, pv)) != 0;
		count += is_last && !pv->id.is_missing && has_room(&s, array_of(&s, pv));
	}
	return count;
}

bool lv_gather_step(const struct inventory *inventory, const struct mir *mir)
{
	struct separation s = { .inventory = inventory, .mir = mir };

	INVENTORY_EACH(pv, inventory->pvs)
		if (has_room(&s, array_of(&s, pv)) &&
		    (!*s.home || leg_sect(&s, 0, array_of(&s, pv)) > leg_sect(&s, 0, *s.home)))
			*s.home = array_of(&s, pv);
	if (!*s.home)
		return false;
	INVENTORY_EACH(pv, inventory->pvs)
		if (mir_sub_uses_pv(&mir->self, pv->id.pv_uuid) &&
		    strcmp(array_of(&s, pv), *s.home) != 0)
			return leg_move(&s, 0, pv);
	return false;
}

static uint64_t log_sect(const struct mir *mir, uint64_t extent_sect)
{
	uint64_t sect = mir->has_log ? mir->log.len_sect : extent_sect;
	struct cm_errmsg ignored;

	(void)!log_size_grow(mir->len_sect, mir->region_size_sect, extent_sect, &sect, &ignored);
	return sect;
}

static bool holds_any_leg(const struct mir *mir, const struct inventory_pv *pv)
{
	for_each_leg(nr, mir_real_legs(mir))
		if (mir_sub_uses_pv(&mir->leg[nr], pv->id.pv_uuid))
			return true;
	return false;
}

/*
 * Makes room for a log copy of @sect beside @leg, by moving the end of the leg to another PV of its
 * array. That frees the room, unless the last segment is too short; then the other PV must have it.
 */
static bool tail_move(const struct separation *s, const struct mir_sub *leg, uint64_t sect)
{
	const struct mir_seg *seg = &leg->seg[leg->seg_count - 1];
	uint64_t extent_sect = s->inventory->survey.extent_bytes / 512;
	uint64_t len_sect = seg->len_sect / seg->area_count;
	uint64_t moved_sect = len_sect > sect ? sect : extent_sect;
	uint64_t needed_sect = len_sect > sect ? sect : sect + extent_sect;
	uint64_t first_sect = seg->area->off_sect + len_sect - moved_sect;
	ARGS_AUTO command = args_of("pvmove", "--alloc=anywhere", "--name", leg->lv_name);
	const struct inventory_pv *from = s->inventory->pvs;
	ARGS_AUTO source = {};
	size_t before;

	while (strcmp(from->id.pv_uuid, seg->area->pv_uuid) != 0)
		from = from->next;
	inventory_device_add(from, &source);
	args_addf(&command, "%s:%" PRIu64 "+%" PRIu64, source.word[0],
		  (first_sect - from->start_sect) / extent_sect, moved_sect / extent_sect);
	before = command.count;
	INVENTORY_EACH(pv, s->inventory->pvs)
		if (pv->free_sect >= needed_sect && !strcmp(array_of(s, pv), array_of(s, from)) &&
		    !holds_any_leg(s->mir, pv))
			inventory_device_add(pv, &command);
	return command.count > before && command_run(&command);
}

bool log_room_step(const struct inventory *inventory, const struct mir *mir)
{
	const struct separation s = { .inventory = inventory, .mir = mir };
	uint64_t sect = log_sect(mir, inventory->survey.extent_bytes / 512);

	for_each_leg(nr, mir_real_legs(mir))
		if (!has_log_room(&s, &mir->leg[nr], sect) && tail_move(&s, &mir->leg[nr], sect))
			return true;
	return false;
}
