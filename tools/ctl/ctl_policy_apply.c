/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_policy_apply.c - policy --apply: corrects one LV at a time. The work is derived
 * from the metadata and the logs, so a repeated command does what is left.
 */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/daemon/temporary.h"
#include "lib/mirror/leg_view.h"
#include "tools/ctl/ctl_command.h"
#include "tools/ctl/ctl_policy.h"
#include "tools/ctl/ctl_separate.h"

#define RECORD_WAIT_MS	10000U	/* from the end of a copy until the log calls the leg current */
#define POLL_MS		100
#define STEPS_MAX	256U

static const struct inventory_mirror *list_find(const struct inventory_mirror *list, const char *lv)
{
	INVENTORY_EACH(mirror, list)
		if (!strcmp(mirror->mir->lv_name, lv))
			return mirror;
	return NULL;
}

static const struct inventory_mirror *mirror_find(const struct inventory *inventory, const char *lv)
{
	return list_find(inventory->mirrors, lv);
}

/* The unmirrored LV @name, if enough arrays have room for a leg of it. */
static const struct mir *fitting_find(const struct inventory *inventory, const char *name)
{
	const struct inventory_mirror *lv = list_find(inventory->stores, name) ?:
					    list_find(inventory->unmirrored, name);

	return lv && lv->mir->is_plain &&
	       arrays_with_room(inventory, lv->mir) > MAX(inventory->survey.policy.mirrors, 1) ?
	       lv->mir : NULL;
}

static bool accepts(const struct mir *mir, const char *tag)
{
	return mir_tags_have(mir->tag, tag) || mir_tags_have(mir->tag, POLICY_TAG_EXEMPT);
}

/* More legs than arrays are no fault, unless a policy demands a declared domain for each. */
static bool needs_move(const struct inventory *inventory, const struct survey_lv *lv)
{
	const struct inventory_mirror *mirror = mirror_find(inventory, lv->name);
	const struct mir *mir = mirror ? mirror->mir : NULL;

	if (!mir || mir->is_plain || mir_real_leg_count(mir) < 2 ||
	    accepts(mir, POLICY_ACCEPTS_ARRAY) || accepts(mir, POLICY_ACCEPTS_PV))
		return false;
	return (inventory->survey.policy.mirrors && lv->state == POLICY_SHARED_DOMAIN) ||
	       subs_common_array(inventory->arrays, mir, mir->leg, mir_real_leg_count(mir),
				 mir_real_leg_count(mir));
}

static bool needs_conversion(const struct inventory *inventory, const struct survey_lv *lv)
{
	const struct inventory_mirror *mirror = mirror_find(inventory, lv->name);
	const struct mir *mir = mirror ? mirror->mir : NULL;

	if (lv->needs_mirror)
		return true;
	if (lv->state == POLICY_UNMIRRORED || lv->state == POLICY_FEW_LEGS)
		return inventory->survey.policy.mirrors;
	if (!mir || accepts(mir, POLICY_ACCEPTS_LOG))
		return false;
	return mir->log_count < 2 ||
	       (!legs_common_array(inventory->arrays, mir) &&
		subs_common_array(inventory->arrays, mir, mir->log_copy, mir->log_count,
				  mir->log_count));
}

/* Both flags are set if the array that is away may hold the only complete leg. */
enum { ALL_CURRENT = 0, SYNCHRONIZING = 1, DEGRADED = 2 };

static unsigned int legs_of(const struct inventory_mirror *mirror)
{
	unsigned int state = ALL_CURRENT;
	struct leg_view view;

	if (!mirror || mirror->mir->move)
		return state;
	leg_view_read(mirror->mir, &view);
	if (view.unreadable || leg_view_down(&view))
		state |= DEGRADED;
	/* A mirror that has never been active has no generation. */
	if (view.states.gen && (view.legs.set.images & view.states.live & ~view.states.current))
		state |= SYNCHRONIZING;
	return state;
}

void policy_check_copies(struct inventory *inventory)
{
	struct vg_survey *survey = &inventory->survey;

	for (struct survey_lv *lv = survey->lv; lv < survey->lv + survey->lv_count; lv++) {
		if (!survey->policy.mirrors || lv->state != POLICY_MET)
			continue;
		if (needs_move(inventory, lv))
			lv->state = POLICY_SHARED_DOMAIN;
		else if (needs_conversion(inventory, lv))
			lv->state = POLICY_SINGLE_LOG;
		else if (legs_of(mirror_find(inventory, lv->name)) & SYNCHRONIZING)
			lv->state = POLICY_SYNCHRONIZING;
		survey->violation_count += lv->state != POLICY_MET;
	}
}

/* If this process dies, clvmd completes the copy and ends the activation. */
static void synchronize(const struct inventory_mirror *mirror)
{
	const struct mir *mir = mirror->mir;
	ARGS_AUTO command = args_of("lvconvert", mirror->name);
	int lease;
	struct cm_errmsg err;
	int r = temporary_activate_leased(mir->vg_name, mir->top_name, mir->top_dm_uuid, &lease,
					  &err);

	if (r && r != -EAGAIN)	/* lvconvert reaches a node that has it exclusively */
		(void)fprintf(stderr, "cmirrorctl: %s: %s\n", mirror->name, err.text);
	else if (command_run(&command))
		for (unsigned int ms = 0; ms < RECORD_WAIT_MS && legs_of(mirror) == SYNCHRONIZING;
		     ms += POLL_MS)
			(void)poll(NULL, 0, POLL_MS);
	(void)close(lease);
	if (temporary_mark_get(mir->top_dm_uuid) && legs_of(mirror) == ALL_CURRENT)
		(void)!temporary_end(mir->vg_name, mir->top_name, &err);
}

static bool convert(const char *vg, const struct survey_lv *lv, uint32_t mirrors, const char *log)
{
	ARGS_AUTO command = args_of("lvconvert", "-qq", "--yes", "--background", "--type=mirror",
				    log);

	args_addf(&command, "--mirrors=%u", MAX(mirrors, lv->legs - 1));
	args_addf(&command, "%s/%s", vg, lv->name);
	return command_run(&command);
}

static bool has_array_of_several(const struct inventory *inventory)
{
	uint32_t count = 0;

	INVENTORY_EACH(pv, inventory->pvs)
		count++;
	return inventory->arrays || count > inventory->survey.domain_count;
}

static const struct survey_lv *lv_find(const struct inventory *inventory, const char *name)
{
	for (uint32_t i = 0; i < inventory->survey.lv_count; i++)
		if (!strcmp(inventory->survey.lv[i].name, name))
			return &inventory->survey.lv[i];
	return NULL;
}

/* Hours can pass before its turn, so the LV may have been removed or exempted. */
static int lv_apply(struct inventory *now, const char *vg, const char *name, struct cm_errmsg *err)
{
	bool is_converted = false, is_stuck = false;

	for (unsigned int step = 0; step < STEPS_MAX; step++) {
		int r = policy_read(now, vg, err);
		const struct inventory_mirror *mirror = r ? NULL : mirror_find(now, name);
		const struct survey_lv *lv = r ? NULL : lv_find(now, name);
		uint32_t mirrors = MAX(now->survey.policy.mirrors, 1);

		if (!lv || lv->state == POLICY_EXEMPT)
			return r;
		if (mirror && legs_of(mirror) == SYNCHRONIZING)
			synchronize(mirror);
		if (mirror && !is_stuck && needs_move(now, lv)) {
			is_stuck = !legs_separate_step(now, mirror->mir);
			continue;
		}
		if (!needs_conversion(now, lv))
			return is_stuck || legs_of(mirror) != ALL_CURRENT ? EXIT_FAILED : EXIT_OK;
		if (is_converted)
			break;
		if (mirror && log_room_step(now, mirror->mir))
			continue;
		is_converted = convert(vg, lv, mirrors, "--mirrorlog=mirrored");
		/* An LV that lies on every array leaves none for its second leg. */
		if (!is_converted && fitting_find(now, name) &&
		    lv_gather_step(now, fitting_find(now, name)))
			continue;
		/* Legs that fill their PVs get room for the copies in a later step. */
		if (!is_converted && !(lv->state == POLICY_UNMIRRORED &&
				       has_array_of_several(now) &&
				       convert(vg, lv, mirrors, "--mirrorlog=disk")))
			break;
	}
	return EXIT_FAILED;
}

/* Reduces the LVs of the survey to those with work left. */
static uint32_t work_select(struct inventory *inventory)
{
	struct vg_survey *survey = &inventory->survey;
	uint32_t count = 0;

	for (const struct survey_lv *lv = survey->lv; lv < survey->lv + survey->lv_count; lv++)
		if (needs_conversion(inventory, lv) || needs_move(inventory, lv) ||
		    (lv->state == POLICY_MET &&
		     legs_of(mirror_find(inventory, lv->name)) != ALL_CURRENT))
			survey->lv[count++] = *lv;
	/* Snapshots get the space that the other LVs leave. */
	for (uint32_t i = count, end = count; i--;) {
		struct survey_lv lv = survey->lv[i];

		if (!lv.needs_mirror)
			continue;
		memmove(&survey->lv[i], &survey->lv[i + 1], (--end - i) * sizeof(lv));
		survey->lv[end] = lv;
	}
	return survey->lv_count = count;
}

/* Would the setting spare the snapshots some room, or this LV its mirror? */
static bool has_snapshots_to_spare(const struct inventory *inventory, const struct survey_lv *lv)
{
	bool has_any = lv->needs_mirror;

	INVENTORY_EACH(mirror, inventory->mirrors)
		has_any |= mirror->mir->is_store;
	return has_any && vg_policy_snapshot_mirrors(inventory->survey.policy);
}

int policy_apply(struct inventory *inventory, const char *vg, struct cm_errmsg *err)
{
	struct inventory now = { .mem = NULL };
	uint32_t count = work_select(inventory);
	bool has_failed = false, advises = false;
	int r = 0;

	if (!inventory->survey.policy.mirrors && !inventory->mirrors) {
		cm_err_set(err, "%s has no mirror policy: set one with --mirrors 1", vg);
		return -EINVAL;
	}
	for (uint32_t i = 0; i < count && r >= 0; i++) {
		const char *name = inventory->survey.lv[i].name;

		printf("%s/%s: mirroring (%u of %u).\n", vg, name, i + 1, count);
		(void)fflush(stdout);
		r = lv_apply(&now, vg, name, err);
		advises |= r > 0 && !fitting_find(&now, name) &&
			   legs_of(mirror_find(&now, name)) == ALL_CURRENT &&
			   has_snapshots_to_spare(&now, &inventory->survey.lv[i]);
		has_failed |= r > 0;
		if (r > 0 && inventory->survey.lv[i].needs_mirror && !mirror_find(&now, name))
			(void)fprintf(stderr, "%s/%s: " POLICY_SNAPSHOT_WARNING "\n", vg, name);
		else if (r > 0 && (legs_of(mirror_find(&now, name)) & DEGRADED))
			(void)fprintf(stderr, "cmirrorctl: %s/%s has a failed or offline leg: "
				      "restore or replace its PV, or run cmirrorctl leg online.\n",
				      vg, name);
		else if (r > 0)
			(void)fprintf(stderr, "cmirrorctl: %s/%s is not fully mirrored yet. "
				      "If space is short, add a PV with vgextend "
				      "and cmirrorctl domain.\n", vg, name);
	}
	if (advises)
		(void)fprintf(stderr, POLICY_SNAPSHOT_ADVICE "\n", vg);
	inventory_free(&now);
	if (r >= 0)
		r = policy_read(inventory, vg, err);
	if (r)
		return r;
	return has_failed || inventory->survey.violation_count ? EXIT_FAILED : EXIT_OK;
}
