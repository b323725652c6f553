/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_placement.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"

/* How far a PV is from a sub-LV. A site is a failure domain, or a tag of SITE_TAGS. */
enum distance { SAME_PV, SAME_SITE, OTHER_SITE };

static struct placement_pv *pv_find(const struct placement *p, const char *name)
{
	for (size_t i = 0; i < p->pv_count; i++)
		if (!strcmp(p->pv[i].name, name))
			return &p->pv[i];
	return NULL;
}

static bool is_in_other_leg_domain(const struct placement *p, const struct placement_pv *pv,
				   const struct args *leg)
{
	for (const struct placement_pv *other = p->pv; other < p->pv + p->pv_count; other++)
		if (other->holds_leg && !(other->word && args_hold(leg, other->word)) &&
		    domains_are_shared(pv->name, other->name))
			return true;
	return false;
}

/* Unless the policy is "anywhere", no domain holds two legs: its loss would fail both. */
static bool leg_area_take(struct placement *p, const struct lvm_allocation *area, struct args *leg)
{
	struct placement_pv *pv = pv_find(p, area->pv);

	if (!pv || pv->free_count < area->extent_count)
		return false;
	if (!args_hold(leg, pv->word)) {
		if (!p->is_anywhere && is_in_other_leg_domain(p, pv, leg))
			return false;
		args_add(leg, pv->word);
	}
	pv->holds_leg = true;
	pv->free_count -= area->extent_count;
	return true;
}

static bool log_take(struct placement *p, const struct placement_pv *pv)
{
	if (!pv || pv->free_count < p->log_extent_count)
		return false;
	args_add(&p->log, pv->word);
	return true;
}

/* ---- the whole conversion, as stock lvconvert allocates it ---- */

static void conversion_build(const struct placement *p, struct args *command)
{
	args_add(command, "lvconvert");
	args_add(command, "--background");
	args_addf(command, "--alloc=%s", p->alloc);
	if (p->leg_count) {
		args_add(command, "--type=mirror");
		args_addf(command, "--mirrors=+%u", p->leg_count);
		opts_emit_only(p->opts, "stripes stripesize", command);
	}
	if (!p->legs->log_copy.count)
		args_addf(command, "--mirrorlog=%s",
			  p->log_extent_count || !p->lv->is_core_log ? "disk" : "core");
	args_addf(command, "%s/%s", p->lv->vg, p->lv->lv);
	opts_emit_positional(p->opts, 1, command);
}

static bool conversion_take(struct placement *p, const struct allocation *found)
{
	/* An existing mirror gets its log in an allocation of its own, before the legs. */
	bool is_log_first = p->log_extent_count && p->lv->is_mirror;
	const struct placement_pv *log = NULL;

	for (size_t i = 0; i < found->count; i++) {
		const struct lvm_allocation *area = &found->area[i];
		unsigned int leg = area->index / p->stripe_count;

		if ((is_log_first && !i) || leg >= p->leg_count)
			log = pv_find(p, area->pv);
		else if (!leg_area_take(p, area, &p->leg[leg]))
			return false;
	}
	(void)log_take(p, log); /* a cluster log is larger than LVM's, and may not fit there */
	return true;
}

/* Leaves @p as it was if stock lvconvert has no usable answer. */
static void conversion_place(struct placement *p)
{
	struct placement_pv *before = cmlvm_alloc(p->pv_count, sizeof(*before));
	ARGS_AUTO command = {};
	struct allocation found;

	memcpy(before, p->pv, p->pv_count * sizeof(*before));
	conversion_build(p, &command);
	if (allocator_try(p->lv->vg, &command, p->opts, &found) && !conversion_take(p, &found)) {
		memcpy(p->pv, before, p->pv_count * sizeof(*before));
		placement_free(p);
	}
	free(found.area);
	free(before);
}

/* ---- one sub-LV at a time ---- */

bool placement_is_same_site(const char *pv_tags, const char *other_tags)
{
	char *tags = cmlvm_strdup(pv_tags), *rest = NULL;
	ARGS_AUTO sites = {};
	bool is_same = false;

	settings_list(SITE_TAGS, &sites);
	for (char *tag = strtok_r(tags, ",", &rest); tag; tag = strtok_r(NULL, ",", &rest)) {
		for (size_t i = 0; i < sites.count && vg_tags_hold(other_tags, tag); i++)
			is_same |= !strcmp(sites.word[i], "@*") ||
				   (*sites.word[i] == '@' && !strcmp(sites.word[i] + 1, tag));
	}
	free(tags);
	return is_same;
}

static bool is_apart(const struct placement *p, const struct placement_pv *pv,
		     enum distance from_legs, enum distance from_log)
{
	for (const struct placement_pv *other = p->pv; other < p->pv + p->pv_count; other++) {
		enum distance distance = SAME_PV;

		if (other != pv)
			distance = placement_is_same_site(pv->tags, other->tags) ? SAME_SITE :
										   OTHER_SITE;
		if (from_legs == OTHER_SITE && other->holds_leg &&
		    domains_are_shared(pv->name, other->name))
			return false;
		if ((other->holds_leg && distance < from_legs) ||
		    (other->holds_log && distance < from_log))
			return false;
	}
	return true;
}

/* The least distance allowed between the log and a leg. */
static enum distance log_distance_min(const struct placement *p)
{
	return settings_bool(SEPARATE_LOG, false) && !p->is_anywhere ? OTHER_SITE : SAME_PV;
}

/* The search for one sub-LV's PVs, among more candidates at each step. */
struct search {
	uint64_t extent_count, pv_extent_min;
	unsigned int stripe_count;
	uint32_t leg; /* as in struct pv_room */
	struct args command; /* the last one tried */
	struct allocation found;
};

static void search_step(const struct placement *p, struct search *s, enum distance from_legs,
			enum distance from_log)
{
	struct args command = args_of("lvcreate", "--activate=n", "--zero=n",
				      ("--name=cmirror" MIR_NEW_LEG "trial"));
	size_t first_pv;

	args_addf(&command, "--alloc=%s", p->alloc);
	args_addf(&command, "--stripes=%u", s->stripe_count);
	args_addf(&command, "--extents=%" PRIu64, s->extent_count);
	args_add(&command, p->lv->vg);
	first_pv = command.count;
	for (size_t i = 0; i < p->pv_count; i++)
		if (p->pv[i].free_count >= s->pv_extent_min &&
		    (!p->room || p->room[i].leg == s->leg) &&
		    is_apart(p, &p->pv[i], from_legs, from_log))
			args_add(&command, p->pv[i].word);
	if (s->found.count || command.count - first_pv < s->stripe_count ||
	    command.count == s->command.count) {
		args_free(&command);
		return;
	}
	args_free(&s->command);
	free(s->found.area);
	s->command = command;
	(void)allocator_try(p->lv->vg, &command, p->opts, &s->found);
}

/* Free @s. Returns whether it failed for another cause than space, which was printed. */
static bool search_end(const struct placement *p, struct search *s)
{
	bool is_explained = p->is_attempt ||
			    (!s->found.count && s->command.count && allocator_explain());

	args_free(&s->command);
	free(s->found.area);
	return is_explained;
}

static void leg_shortage_print(const struct placement *p)
{
	ARGS_AUTO sites = {};

	settings_list(SITE_TAGS, &sites);
	(void)fprintf(stderr,
		      "  Insufficient suitable allocatable extents for logical volume %s: more "
		      "physical volumes are required. Each leg needs %" PRIu64 " extents on PVs of "
		      "its own%s%s%s.\n", p->lv->lv, p->legs->extent_count,
		      domains_load(p->lv->vg, p->opts)->count ? ", in its own failure domain" : "",
		      sites.count ? ", sharing no tag of " SITE_TAGS " with another leg" : "",
		      log_distance_min(p) ? ", apart from the log (" SEPARATE_LOG ")" : "");
}

static bool leg_place(struct placement *p, struct args *leg)
{
	struct search s = { .extent_count = p->legs->extent_count, .pv_extent_min = 1,
			    .stripe_count = p->stripe_count, .leg = (uint32_t)(leg - p->leg) + 1 };
	bool is_placed;

	if (s.leg == p->log_leg)
		s.extent_count += p->log_extent_count;
	for (int from_log = OTHER_SITE; from_log >= (int)log_distance_min(p); from_log--)
		search_step(p, &s, OTHER_SITE, (enum distance)from_log);
	if (opts_has(p->opts, "repair"))	/* a second leg matters more than a separate log */
		search_step(p, &s, OTHER_SITE, SAME_PV);
	if (p->is_anywhere) {
		search_step(p, &s, SAME_SITE, SAME_PV);
		search_step(p, &s, SAME_PV, SAME_PV);
	}
	is_placed = s.found.count > 0;
	for (size_t i = 0; i < s.found.count && is_placed; i++)
		is_placed = leg_area_take(p, &s.found.area[i], leg);
	if (!search_end(p, &s) && !is_placed)
		leg_shortage_print(p);
	return is_placed;
}

static bool log_place(struct placement *p)
{
	struct search s = { .extent_count = p->log_extent_count,
			    .pv_extent_min = p->log_extent_count, .stripe_count = 1 };
	enum distance least = log_distance_min(p);
	bool is_placed;

	/* A log that grows stays on its PV, as an extended LV does. */
	for (const struct placement_pv *pv = p->pv; pv < p->pv + p->pv_count; pv++)
		if (pv->holds_log && is_apart(p, pv, least, SAME_PV) && log_take(p, pv))
			return true;
	for (int from_legs = OTHER_SITE; from_legs >= (int)least; from_legs--)
		search_step(p, &s, (enum distance)from_legs, SAME_PV);
	is_placed = s.found.count && log_take(p, pv_find(p, s.found.area[0].pv));
	if (!search_end(p, &s) && !is_placed)
		(void)fprintf(stderr,
			      "  Insufficient free space for the log of %s/%s: no physical volume "
			      "has %" PRIu64 " free extents%s.\n", p->lv->vg, p->lv->lv,
			      p->log_extent_count,
			      least ? " apart from the legs (" SEPARATE_LOG ")" : "");
	return is_placed;
}

static int subs_place(struct placement *p)
{
	/* Stock lvconvert would keep away from the sub-LVs that are being replaced. */
	if ((p->leg_count || p->lv->is_core_log) && !p->legs->failed_pv.count && !p->room)
		conversion_place(p);
	for (unsigned int i = 0; i < p->leg_count; i++)
		if (!p->leg[i].count && !leg_place(p, &p->leg[i]))
			return STOCK_FAILED;
	return !p->log_extent_count || p->log.count || log_place(p) ? STOCK_OK : STOCK_FAILED;
}

/* Leaves @p as it was if there is no room. */
static bool attempt_run(struct placement *p, int (*place)(struct placement *p))
{
	struct placement attempt = *p;
	bool is_placed;

	attempt.pv = memcpy(cmlvm_alloc(p->pv_count, sizeof(*p->pv)), p->pv,
			    p->pv_count * sizeof(*p->pv));
	attempt.is_attempt = true;
	is_placed = place(&attempt) == STOCK_OK;
	if (is_placed) {
		memcpy(p->pv, attempt.pv, p->pv_count * sizeof(*p->pv));
		memcpy(p->leg, attempt.leg, sizeof(p->leg));
		p->log = attempt.log;
	} else {
		placement_free(&attempt);
	}
	free(attempt.pv);
	return is_placed;
}

/* ---- the domains divided first ---- */

/* The first PV of a domain names it. The log, if any, takes its extents from @log. */
static void rooms_fill(const struct placement *p, const struct placement_pv *log,
		       struct pv_room *room)
{
	for (const struct placement_pv *pv = p->pv; pv < p->pv + p->pv_count; pv++, room++) {
		const struct placement_pv *first = p->pv;

		while (!domains_are_shared(first->name, pv->name))
			first++;
		*room = (struct pv_room){ .domain = first->name };
		if (is_apart(p, pv, OTHER_SITE, SAME_PV) && (pv != log || !log_distance_min(p)))
			room->free_extents = pv->free_count - (pv == log ? p->log_extent_count : 0);
	}
}

/* Returns the PV for the log, if one is needed, with which the legs fit; or NULL. */
static struct placement_pv *domains_divide(const struct placement *p, struct pv_room *room)
{
	struct pv_division division = {
		.pv = room, .pv_count = p->pv_count, .leg_count = p->leg_count,
		.extents = p->legs->extent_count,
	};

	for (struct placement_pv *log = p->pv; log < p->pv + p->pv_count; log++) {
		if (log->free_count < p->log_extent_count ||
		    !is_apart(p, log, log_distance_min(p), SAME_PV))
			continue;
		rooms_fill(p, p->log_extent_count ? log : NULL, room);
		if (pv_division_find(&division))
			return log;
		if (!p->log_extent_count)
			break;
	}
	return NULL;
}

/* LVM places each sub-LV without regard to the later ones, and may take what they need. */
static int subs_fit(struct placement *p)
{
	struct pv_room *room = cmlvm_alloc(p->pv_count, sizeof(*room));
	bool has_several = p->leg_count + !!p->log_extent_count > 1;
	struct placement_pv *log = has_several && !p->is_anywhere ? domains_divide(p, room) : NULL;
	int code = STOCK_OK;

	if (!log) {
		code = subs_place(p);
	} else if (!attempt_run(p, subs_place)) {
		if (p->log_extent_count && log_take(p, log)) {
			log->holds_log = true;
			p->log_leg = room[log - p->pv].leg;
		}
		p->room = room;
		code = subs_place(p);
		p->room = NULL;
	}
	free(room);
	return code;
}

int placement_find(struct placement *p)
{
	bool is_placed;
	int code;

	if (p->leg_count && !domains_load(p->lv->vg, p->opts))
		return STOCK_FAILED;
	if (!p->leg_count || !domains_arrays())
		return subs_fit(p);
	domains_count_arrays(true);
	is_placed = attempt_run(p, subs_fit);
	domains_count_arrays(false);
	if (is_placed)
		return STOCK_OK;
	code = subs_fit(p);
	if (code == STOCK_OK)
		domains_warn_shared(p->lv->vg, p->lv->lv);
	return code;
}

void placement_free(struct placement *p)
{
	for (unsigned int i = 0; i < MIR_LEGS_MAX; i++)
		args_free(&p->leg[i]);
	args_free(&p->log);
}
