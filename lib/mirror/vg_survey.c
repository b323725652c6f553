/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/vg_survey.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/format/disk.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"
#include "lib/metadata/move.h"
#include "lib/metadata/pv_place.h"

/* What lvcreate chooses by default. */
#define REGION_SECT	4096U
#define REGIONS_MAX	(1U << 22)

struct scan_pv {
	uint32_t domain;
	bool is_allocatable;
};

struct scan {
	struct mir_src src;
	struct vg_survey survey;
	uint32_t legs;
	struct dm_hash_table *pvs;	/* by their keys in the text */
	const struct lv_node **leg_in;	/* for each domain */
};

static void *array_for(struct scan *s, const struct dm_config_node *parent, size_t item_bytes)
{
	size_t count = 1;

	for_each_section(node, parent)
		count++;
	return dm_pool_zalloc(s->src.mem, count * item_bytes);
}

/* LVM's counts have 32 bits. */
static uint32_t count_of(const struct dm_config_node *node, const char *path)
{
	return (uint32_t)dm_config_find_int64(node->child, path, 0);
}

/* ---- space ---- */

static bool pv_add(struct scan *s, const struct dm_config_node *node)
{
	struct scan_pv *pv = dm_pool_zalloc(s->src.mem, sizeof(*pv));
	struct survey_domain *domain = s->survey.domain;
	struct pv_place place;

	if (!pv || pv_place_read(&s->src, node, s->survey.tag, NULL, &place))
		return false;
	for (; domain->name && strcmp(domain->name, place.domain) != 0; domain++)
		pv->domain++;
	s->survey.domain_count += !domain->name;
	s->survey.extent_count += count_of(node, "pe_count");
	pv->is_allocatable = place.is_allocatable;
	domain->name = place.domain;
	domain->device = place.domain == place.uuid ? place.device : NULL;
	domain->has_missing_pv |= place.is_missing;
	domain->free_extents += pv->is_allocatable ? count_of(node, "pe_count") : 0;
	return dm_hash_insert(s->pvs, node->key, pv);
}

static void lv_subtract(struct scan *s, const struct lv_node *lv)
{
	for_each_area(area, lv->section) {
		const struct scan_pv *pv = dm_hash_lookup(s->pvs, area.below);
		struct survey_domain *domain = pv ? &s->survey.domain[pv->domain] : NULL;

		if (pv && pv->is_allocatable)
			domain->free_extents -= MIN((uint64_t)area.count, domain->free_extents);
	}
}

static uint64_t without_log(const struct vg_survey *survey, uint64_t extents)
{
	uint64_t len_sect = extents * (survey->extent_bytes / 512);
	uint64_t regions = MIN(len_sect / REGION_SECT + 1, REGIONS_MAX);
	struct cm_errmsg ignored;
	struct disk_geom geom;

	for (uint64_t log = 1; log < extents; log++)
		if (disk_geom_init(&geom, log * survey->extent_bytes, regions, REGION_SECT,
				   DISK_SLOTS_MAX, &ignored) != CM_E_DISK_SPACE)
			return extents - log;
	return 0;
}

static int by_free_space(const void *one, const void *other)
{
	const struct survey_domain *a = one, *b = other;

	if (a->free_extents == b->free_extents)
		return strcmp(a->name, b->name);
	return a->free_extents < b->free_extents ? 1 : -1;
}

/* The i largest domains hold at most i legs of each mirror, so the others must hold the rest. */
static void space_sum(struct vg_survey *survey, uint32_t legs)
{
	uint64_t rest = 0, extents = UINT64_MAX, usable, used;

	qsort(survey->domain, survey->domain_count, sizeof(*survey->domain), by_free_space);
	for (uint32_t i = 0; i < survey->domain_count; i++)
		rest += survey->domain[i].free_extents;
	survey->free_extents = rest;
	for (uint32_t i = 0; i < legs; i++) {
		extents = MIN(extents, rest / (legs - i));
		rest -= i < survey->domain_count ? survey->domain[i].free_extents : 0;
	}
	survey->mirror_free_bytes = without_log(survey, extents) * survey->extent_bytes;
	/* A VG that cannot have mirrors at all is measured by its free extents. */
	usable = survey->domain_count < legs ? survey->free_extents : legs * extents;
	used = survey->extent_count - MIN(survey->extent_count, survey->free_extents);
	survey->used_percent = used ? (uint32_t)(100 * used / (used + usable)) : 0;
}

uint64_t vg_survey_largest(const struct vg_survey *survey, uint32_t legs)
{
	if (!legs || legs > survey->domain_count)
		return 0;
	return without_log(survey, survey->domain[legs - 1].free_extents);
}

/* ---- LVs ---- */

/* Returns false if another leg has entered one of its domains. */
static bool leg_enter(struct scan *s, const struct lv_node *leg)
{
	for_each_area(area, leg->section) {
		const struct scan_pv *pv = dm_hash_lookup(s->pvs, area.below);

		if (pv && s->leg_in[pv->domain] && s->leg_in[pv->domain] != leg)
			return false;
		if (pv)
			s->leg_in[pv->domain] = leg;
	}
	return true;
}

static enum policy_state mirror_judge(struct scan *s, const struct lv_node *lv, uint32_t legs)
{
	const struct lv_node *log = lv_child(lv, LV_ROLE_LOG);

	if (legs < s->legs)
		return POLICY_FEW_LEGS;
	if ((!log || log->type != &lv_type_mirror) && !lv_has_tag(lv, POLICY_ACCEPTS_LOG))
		return POLICY_SINGLE_LOG;
	if (lv_has_tag(lv, POLICY_ACCEPTS_ARRAY) || lv_has_tag(lv, POLICY_ACCEPTS_PV))
		return POLICY_MET;
	for (uint32_t i = 0; i < s->survey.domain_count; i++)
		s->leg_in[i] = NULL;
	for_each_lv_child(leg, lv, LV_ROLE_LEG)
		if (!leg_enter(s, leg))
			return POLICY_SHARED_DOMAIN;
	return POLICY_MET;
}

static bool store_needs_mirror(const struct scan *s, const struct lv_node *store)
{
	const struct lv_node *origin = lv_origin(store);
	bool has_mirrored_origin = origin && origin->type == &lv_type_mirror &&
				   !lv_has_tag(origin, MOVE_TAG_PLAIN);

	return vg_policy_store_mirrors(s->survey.policy, has_mirrored_origin) &&
	       !lv_has_tag(store, POLICY_TAG_EXEMPT) && !lv_has_tag(store, MIR_TAG_INVALID);
}

static bool lv_add(struct scan *s, const struct lv_node *node)
{
	struct survey_lv lv = { .legs = 1, .state = POLICY_OTHER_TYPE };

	if (node->role == LV_ROLE_STORE && node->type == &lv_type_linear) {
		lv.state = POLICY_SNAPSHOT;
		lv.needs_mirror = store_needs_mirror(s, node);
	} else if (!node->segment || !lv_is_named(node) || lv_has_tag(node, MIR_TAG_NEW) ||
		   strstr(node->name, MOVE_SUFFIX) || lv_clustered_pool(s->src.graph, node)) {
		return true;
	} else if (node->type == &lv_type_linear || lv_has_tag(node, MOVE_TAG_PLAIN)) {
		lv.state = POLICY_UNMIRRORED;
	} else if (node->type == &lv_type_mirror) {
		lv.legs = count_of(node->segment, "mirror_count");
		lv.state = mirror_judge(s, node, lv.legs);
	}
	if (policy_state_violates(lv.state) && lv_has_tag(node, POLICY_TAG_EXEMPT))
		lv.state = POLICY_EXEMPT;
	lv.name = mir_src_join(&s->src, node->name, "");
	s->survey.violation_count += s->survey.policy.mirrors && policy_state_violates(lv.state);
	s->survey.lv[s->survey.lv_count++] = lv;
	return lv.name;
}

const char *policy_state_name(enum policy_state state)
{
	static const char *const names[] = {
		[POLICY_MET] = "mirrored", [POLICY_EXEMPT] = "exempt",
		[POLICY_SNAPSHOT] = "snapshot", [POLICY_UNMIRRORED] = "unmirrored",
		[POLICY_FEW_LEGS] = "too-few-legs", [POLICY_SINGLE_LOG] = "log-not-mirrored",
		[POLICY_SHARED_DOMAIN] = "shared-domain", [POLICY_OTHER_TYPE] = "other-type",
		[POLICY_SYNCHRONIZING] = "synchronizing",
	};

	return names[state];
}

/* ---- the VG ---- */

static bool vg_scan(struct scan *s)
{
	struct vg_survey *survey = &s->survey;
	bool is_ok = true;

	survey->tag = mir_src_tags(&s->src, &s->src.vg, 1);
	survey->domain = array_for(s, s->src.pvs, sizeof(*survey->domain));
	survey->lv = dm_pool_zalloc(s->src.mem, (s->src.graph->count + 1) * sizeof(*survey->lv));
	s->leg_in = array_for(s, s->src.pvs, sizeof(void *));
	if (!survey->tag || !survey->domain || !survey->lv || !s->leg_in)
		return false;
	survey->has_dlm_locks = mir_src_has_word(s->src.vg, "lock_type", "dlm");
	if (survey->has_dlm_locks)
		survey->policy = vg_policy_of(survey->tag);
	s->legs = MAX(survey->policy.mirrors, 1) + 1;
	for_each_section(pv, s->src.pvs)
		is_ok = is_ok && pv_add(s, pv);
	for_each_lv(lv, s->src.graph) {
		lv_subtract(s, lv);
		is_ok = is_ok && lv_add(s, lv);
	}
	space_sum(survey, s->legs);
	return is_ok;
}

int vg_survey_from_tree(const struct dm_config_tree *tree, const char *vg_name,
			struct vg_survey *survey, struct cm_errmsg *err)
{
	struct scan s = { .src.vg_name = vg_name };
	bool is_ok;

	if (mir_src_find(&s.src, tree) || !count_of(s.src.vg, "extent_size")) {
		cm_err_set(err, "no valid metadata of volume group %s", vg_name);
		return s.src.vg ? -EBADMSG : -ENOENT;
	}
	s.src.graph = vg_graph_of(tree, vg_name);
	s.survey.extent_bytes = count_of(s.src.vg, "extent_size") * 512ULL;
	s.survey.mem = s.src.mem = dm_pool_create("survey", 4096);
	s.pvs = dm_hash_create(256);
	is_ok = s.src.mem && s.src.graph && s.pvs && vg_scan(&s);
	if (s.pvs)
		dm_hash_destroy(s.pvs);
	if (!is_ok) {
		vg_survey_free(&s.survey);
		cm_err_set(err, "out of memory");
		return -ENOMEM;
	}
	*survey = s.survey;
	return 0;
}

void vg_survey_free(struct vg_survey *survey)
{
	if (survey->mem)
		dm_pool_destroy(survey->mem);
	*survey = (struct vg_survey){ .mem = NULL };
}
