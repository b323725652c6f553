/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_replace.c - replace: takes an array out of a VG, by the LVM commands that an administrator
 * would run. Each step is derived from the metadata, so a repeated command does what is left.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/scrub_store.h"
#include "lib/daemon/temporary.h"
#include "lib/device/dmdev.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/redundancy.h"
#include "tools/ctl/ctl_replace_losses.h"

#define PASSES_MAX 16	/* after the first */
#define ROUNDS_MAX 16	/* each failure of an old PV begins another */

/* ---- the steps for each mirror ---- */

static bool mirror_uses(const struct mir *mir, const struct inventory_pv *pv)
{
	for (uint32_t i = 0; i < mir_sub_count(mir); i++)
		if (mir_sub_uses_pv(mir_sub_at(mir, i), pv->id.pv_uuid))
			return true;
	return mir->is_plain && mir_sub_uses_pv(&mir->self, pv->id.pv_uuid);
}

static uint32_t legs_being_replaced(const struct mir *mir)
{
	uint32_t legs = 0;

	for (const char **tag = mir->tag; *tag; tag++)
		for_each_leg(nr, mir_real_legs(mir))
			if (!strncmp(*tag, MIR_TAG_REPLACE, strlen(MIR_TAG_REPLACE)) &&
			    strstr(*tag, mir->leg[nr].uuid))
				legs |= leg_bit(nr);
	return legs;
}

/* Is a leg on an old PV of no use as the source of a copy, or has its replacement begun? */
static bool needs_new_leg(const struct replacement *job, const struct mir *mir)
{
	struct scrub_record scrub = scrub_store_read(mir->dm_uuid);
	uint32_t leaving = scrub_differs(&scrub) && !mir->move ? mir_real_legs(mir) :
								 legs_being_replaced(mir);
	struct leg_view view;

	leg_view_read(mir, &view);
	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (!pv->is_old)
			continue;
		if (pv->id.is_missing && mirror_uses(mir, pv))
			return true;
		for_each_leg(nr, leg_view_down(&view))
			if (mir_sub_uses_pv(mir_legs_sub(mir, &view.legs, nr), pv->id.pv_uuid))
				return true;
		for_each_leg(nr, leaving)
			if (mir_sub_uses_pv(&mir->leg[nr], pv->id.pv_uuid))
				return true;
	}
	return false;
}

static bool is_on_absent_pv(const struct replacement *job, const struct mir_sub *leg)
{
	INVENTORY_EACH(pv, job->inventory.pvs)
		if (inventory_pv_is_absent(pv) && mir_sub_uses_pv(leg, pv->id.pv_uuid))
			return true;
	return false;
}

static uint64_t sect_on(const struct mir_sub *sub, const struct inventory_pv *pv)
{
	uint64_t sect = 0;

	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++)
		sect += strcmp(seg->area->pv_uuid, pv->id.pv_uuid) ? 0 : seg->len_sect;
	return sect;
}

/* The only leg that has lost a PV, if its successor fits only with the extents that remain. */
static const struct mir_sub *leg_to_reuse(const struct replacement *job, const struct mir *mir)
{
	uint64_t needed_sect = mir->len_sect + mir->log.len_sect, new_sect = 0, own_sect = 0;
	const struct mir_sub *leg = NULL;

	for_each_leg(nr, mir_real_legs(mir)) {
		if (!is_on_absent_pv(job, &mir->leg[nr]))
			continue;
		if (leg || mir->leg[nr].seg->area_count > 1)
			return NULL;
		leg = &mir->leg[nr];
	}
	if (!leg)
		return NULL;
	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (pv->is_new && !mirror_uses(mir, pv))
			new_sect += pv->free_sect;
		if (pv->is_old || !mir_sub_uses_pv(leg, pv->id.pv_uuid))
			continue;
		own_sect += pv->free_sect + sect_on(leg, pv);
		for (uint32_t i = mir->leg_count; mir->log_count > 1 && i < mir_sub_count(mir); i++)
			own_sect += sect_on(mir_sub_at(mir, i), pv);
	}
	return new_sect < mir->len_sect && new_sect + own_sect >= needed_sect ? leg : NULL;
}

/* A repair leaves an offline leg alone. This one has lost a PV, so it cannot return. */
static bool offline_end(struct call call, const struct mir *mir, const struct mir_sub *leg)
{
	char name[2 * DMDEV_NAME_BYTES];
	struct cm_errmsg err;
	struct leg_view view;
	int r;

	leg_view_read(mir, &view);
	if (!(view.states.offline & ~view.states.diverged & leg_bit((uint32_t)(leg - mir->leg))))
		return true;
	(void)snprintf(name, sizeof(name), "%s/%s", mir->vg_name, leg->lv_name);
	call.devices = name;
	call.names = (char *[]){ NULL };
	r = verb_leg_online(&call, &err);
	if (r < 0)
		(void)fprintf(stderr, "cmirrorctl: %s\n", err.text);
	return !r;
}

/* After the first command, legs_restore() can make up for the second. */
static bool leg_reuse(const struct replacement *job, const struct inventory_mirror *mirror,
		      const struct mir_sub *leg)
{
	ARGS_AUTO command = args_of("lvconvert", "--repair", "--yes", "--background", mirror->name);
	ARGS_AUTO removal = args_of("lvconvert", "--repair", "--force", mirror->name);

	INVENTORY_EACH(pv, job->inventory.pvs)
		if (!pv->is_old && !pv->is_new && mir_sub_uses_pv(leg, pv->id.pv_uuid))
			inventory_device_add(pv, &command);
	if (!offline_end(*job->call, mirror->mir, leg) || !command_run(&removal))
		return false;
	return allocation_run(job, &command);
}

static bool leg_replace(const struct replacement *job, const struct inventory_mirror *mirror)
{
	ARGS_AUTO command = args_of("lvconvert", "--yes", "--background", mirror->name);
	ARGS_AUTO move_abort = args_of("pvmove", "--abort", "--name", mirror->name);
	struct replacement now = *job;	/* the mirrors before this one have taken extents */
	const struct mir_sub *reused;

	now.inventory = (struct inventory){ 0 };
	reused = leg_to_reuse(replacement_read(&now) ? job : &now, mirror->mir);
	inventory_free(&now.inventory);
	/* The array has died during its replacement. */
	if (mirror->mir->move && !command_run(&move_abort))
		return false;
	if (reused)
		return leg_reuse(job, mirror, reused);
	INVENTORY_EACH(pv, job->inventory.pvs)
		if (pv->is_old && mirror_uses(mirror->mir, pv))
			args_add_all(&command, "--replace", pv->id.pv_uuid);
	return allocation_run(job, &command);
}

static bool needs_sync(const struct replacement *job, const struct mir *mir)
{
	struct leg_view view;
	bool is_concerned = false;

	INVENTORY_EACH(pv, job->inventory.pvs)
		is_concerned |= pv->is_new && mirror_uses(mir, pv);
	if (!is_concerned || mir->move || mir->is_new)
		return false;
	leg_view_read(mir, &view);
	/* Nothing is copied while a leg is away. */
	return !leg_view_down(&view) &&
	       (legs_being_replaced(mir) || (view.legs.set.images & ~view.states.current));
}

static bool sync_await(const struct replacement *, const struct inventory_mirror *mirror)
{
	ARGS_AUTO command = args_of("lvconvert", mirror->name);

	return command_run(&command);
}

static bool needs_move(const struct replacement *job, const struct mir *mir)
{
	INVENTORY_EACH(pv, job->inventory.pvs)
		if (pv->is_old && mirror_uses(mir, pv))
			return true;
	return false;
}

/* pvmove refuses a degraded mirror. Its replacement has failed, and has said why. */
static bool can_move(const struct replacement *job, const struct mir *mir)
{
	struct leg_view view;

	if (!needs_move(job, mir))
		return false;
	leg_view_read(mir, &view);
	return mir->move || !leg_view_down(&view) || !needs_new_leg(job, mir);
}

/* A snapshot or LV that is created meanwhile can get one leg on an old PV, and one on a new. */
static bool has_leg_only_on_new(const struct replacement *job, const struct mir *mir)
{
	if (mir->is_plain)
		return false;
	for_each_leg(nr, mir_real_legs(mir)) {
		bool is_on_new = false, is_on_old = false;

		INVENTORY_EACH(pv, job->inventory.pvs) {
			is_on_new |= pv->is_new && mir_sub_uses_pv(&mir->leg[nr], pv->id.pv_uuid);
			is_on_old |= pv->is_old && mir_sub_uses_pv(&mir->leg[nr], pv->id.pv_uuid);
		}
		if (is_on_new && !is_on_old)
			return true;
	}
	return false;
}

static bool leg_move_elsewhere(const struct replacement *job, const struct inventory_mirror *mirror,
			       struct args *command)
{
	size_t before = command->count;

	INVENTORY_EACH(pv, job->inventory.pvs)
		if (!pv->is_old && !pv->is_new && !pv->id.is_missing)
			inventory_device_add(pv, command);
	if (command->count == before || !has_leg_only_on_new(job, mirror->mir))
		return false;
	printf("%s: has a leg on a new PV already; moving to the other PVs.\n", mirror->name);
	return command_run(command);
}

/* The PVs are in the same order each time, so an interrupted move is the first to be continued. */
static bool leg_move(const struct replacement *job, const struct inventory_mirror *mirror)
{
	INVENTORY_EACH(pv, job->inventory.pvs) {
		ARGS_AUTO command = args_of("pvmove", "--name", mirror->name);

		if (!pv->is_old || !mirror_uses(mirror->mir, pv))
			continue;
		inventory_device_add(pv, &command);
		if (!allocation_run(job, &command) && !leg_move_elsewhere(job, mirror, &command))
			return false;
	}
	return true;
}

struct step {
	const char *text;
	bool (*is_needed)(const struct replacement *job, const struct mir *mir);
	mirror_work_fn *run;
};

/* If this process dies, clvmd completes the copy and ends the activation. */
static bool mirror_step(struct replacement *job, const struct step *step,
			const struct inventory_mirror *mirror)
{
	const struct mir *mir = mirror->mir;
	int lease;
	struct cm_errmsg err;
	int r = temporary_activate_leased(mir->vg_name, mir->top_name, mir->top_dm_uuid, &lease,
					  &err);
	bool is_done = losses_watch(job, mirror, step->run);

	(void)close(lease);
	if (r && r != -EAGAIN && !is_done)	/* otherwise its node has run the step */
		(void)fprintf(stderr, "cmirrorctl: %s: %s\n", mirror->name, err.text);
	if (!r && is_done && temporary_mark_get(mir->top_dm_uuid))
		(void)!temporary_end(mir->vg_name, mir->top_name, &err);
	return is_done;
}

/*
 * One mirror's failure must not leave the others without redundancy. The failure of an old PV ends
 * the pass with -EAGAIN, because they then need another step.
 */
static int mirrors_step(struct replacement *job, struct step step)
{
	struct dm_hash_table *failed = dm_hash_create(16);
	unsigned int count = 0, number = 0;
	int r = failed ? 0 : -ENOMEM;

	cm_err_set(job->err, "out of memory");
	job->failures = 0;
	INVENTORY_EACH(mirror, job->inventory.mirrors) {
		mirror->selected = step.is_needed(job, mirror->mir);
		count += mirror->selected;
	}
	INVENTORY_EACH(mirror, job->inventory.mirrors) {
		if (r || !mirror->selected)
			continue;
		printf("%s: %s (%u of %u).\n", mirror->name, step.text, ++number, count);
		if (mirror_step(job, &step, mirror))
			continue;
		if (has_new_loss(job, mirror->mir)) {
			cm_err_set(job->err, "an old PV has failed; repeat the command");
			r = -EAGAIN;
		} else if (!dm_hash_insert(failed, mirror->mir->dm_uuid, job)) {
			r = -ENOMEM;
		}
	}
	if (!r && count)
		r = replacement_read(job);
	/* One that was removed before its turn has not failed. */
	if (!r)
		INVENTORY_EACH(mirror, job->inventory.mirrors)
			job->failures += dm_hash_lookup(failed, mirror->mir->dm_uuid) != NULL;
	if (failed)
		dm_hash_destroy(failed);
	return r;
}

/* ---- the whole ---- */

static int mirrors_sync(struct replacement *job)
{
	int r = mirrors_step(job, (struct step){ "synchronizing", needs_sync, sync_await });

	if (r || !job->failures)
		return r;
	cm_err_set(job->err, "some mirrors are not in sync yet; repeat the command");
	return -EIO;
}

static int dead_replace(struct replacement *job)
{
	const struct step replace = { "replacing", needs_new_leg, leg_replace };
	int r = mirrors_step(job, replace);
	bool has_failed = job->failures;

	if (!r)
		r = mirrors_sync(job);
	/* An old leg that had returned stays until its replacement is in sync. */
	if (!r && !has_failed)
		r = mirrors_step(job, replace);
	return r ? r : old_pvs_remove(job, true);
}

static bool has_mirror_to_move(const struct replacement *job)
{
	INVENTORY_EACH(mirror, job->inventory.mirrors)
		if (can_move(job, mirror->mir))
			return true;
	return false;
}

/* pvmove may lack a destination for a mirror that is created meanwhile. The next pass has one. */
static int other_lvs_move(struct replacement *job)
{
	bool has_failed = false, is_due = !has_mirror_to_move(job);
	int r;

	INVENTORY_EACH(pv, job->inventory.pvs) {
		ARGS_AUTO command = args_of("pvmove");

		if (!is_due || has_failed || !pv->is_old || !pv->is_used)
			continue;
		printf("%s: moving the other LVs.\n", pv->id.pv_device);
		inventory_device_add(pv, &command);
		has_failed = !allocation_run(job, &command);
	}
	r = replacement_read(job);
	job->failures = has_failed && !has_mirror_to_move(job);
	return r;
}

static int extents_move(struct replacement *job)
{
	const struct step move = { "moving", can_move, leg_move };
	int r = mirrors_step(job, move);

	/* A move of an interrupted run may have been starting or ending at that moment. */
	if (!r && job->failures)
		r = mirrors_step(job, move);
	INVENTORY_EACH(mirror, job->inventory.mirrors)
		job->failures += needs_move(job, mirror->mir) && !can_move(job, mirror->mir);
	return r || job->failures ? r : other_lvs_move(job);
}

static bool has_used_old_pv(const struct replacement *job)
{
	INVENTORY_EACH(pv, job->inventory.pvs)
		if (pv->is_old && pv->is_used)
			return true;
	return false;
}

/*
 * Snapshots and extensions go on meanwhile, and prefer the emptiest PV. They are kept off the old
 * PVs only after the first pass, because that can take days.
 */
static int old_pvs_retire(struct replacement *job)
{
	int r = job->failures ? 0 : old_pvs_close(job);

	for (int pass = 0; !r && pass < PASSES_MAX && !job->failures && has_used_old_pv(job);
	     pass++)
		r = extents_move(job);
	/* One may have failed meanwhile. */
	return r ?: old_pvs_remove(job, true) ?: old_pvs_remove(job, false);
}

static int live_replace(struct replacement *job)
{
	int r = extents_move(job) ?: old_pvs_retire(job);

	if (r)
		return r;
	INVENTORY_EACH(pv, job->inventory.pvs) {
		if (!pv->is_old)
			continue;
		cm_err_set(job->err, "PV %s (%s) is still in %s; repeat the command",
			   pv->id.pv_uuid, pv->id.pv_device, job->vg);
		return -EBUSY;
	}
	return 0;
}

/* An array is often replaced because it is about to fail. */
static int old_pvs_replace(struct replacement *job)
{
	int r;

	if (job->new.count)	/* an interrupted replace is being reversed */
		pvs_reopen(job, false);
	for (int round = 1;; round++) {
		losses_note(job);
		r = dead_replace(job) ?: live_replace(job);
		if (!r || replacement_read(job))
			return r;
		if (round == ROUNDS_MAX || (r != -EAGAIN && !has_new_loss(job, NULL)))
			break;
		puts("An old PV has failed: continuing from the other legs.");
	}
	pvs_reopen(job, true);
	return r;
}

/* The new PVs stand for one array, so an LV that is on them gets no second leg there. */
static bool lacks_leg(const struct replacement *job, const struct mir *mir)
{
	struct redundancy redundancy = redundancy_of(mir);

	INVENTORY_EACH(pv, job->inventory.pvs)
		if (job->new.count && pv->is_new && mirror_uses(mir, pv))
			return false;
	return redundancy.legs < redundancy.legs_wanted &&
	       !mir_tags_have(mir->tag, MIR_TAG_INVALID);
}

static bool any_lacks_leg(const struct replacement *job)
{
	INVENTORY_EACH(lv, job->inventory.repaired)
		if (lacks_leg(job, lv->mir))
			return true;
	return false;
}

static bool is_beside_new(const struct replacement *job, const struct inventory_pv *pv)
{
	if (pv->is_new)
		return false;
	INVENTORY_EACH(other, job->inventory.pvs)
		if (other->is_new && !strcmp(other->domain, pv->domain))
			return true;
	return false;
}

/* A leg that had lost one of its PVs may need the room on the rest of its domain. */
static void leg_restore(const struct replacement *job, const struct inventory_mirror *lv)
{
	ARGS_AUTO command = args_of("lvconvert", "--repair", "--yes", "--background", lv->name);

	printf("%s: adding the leg that a repair has removed.\n", lv->name);
	INVENTORY_EACH(pv, job->inventory.pvs)
		if (is_beside_new(job, pv))
			inventory_device_add(pv, &command);
	(void)allocation_run(job, &command);
}

static int legs_restore(struct replacement *job)
{
	int r;

	INVENTORY_EACH(lv, job->inventory.repaired)
		if (lacks_leg(job, lv->mir))
			leg_restore(job, lv);
	r = replacement_read(job) ?: mirrors_sync(job);
	if (r || !any_lacks_leg(job))
		return r;
	INVENTORY_EACH(lv, job->inventory.repaired)
		if (lacks_leg(job, lv->mir))
			(void)fprintf(stderr, "cmirrorctl: %s has no new leg yet. Remove the cause "
				      "and repeat the command, or run: lvconvert --repair %s\n",
				      lv->name, lv->name);
	cm_err_set(job->err, "the old PVs are out of use, but an LV lacks its new leg");
	return -EIO;
}

static int replacement_run(struct replacement *job)
{
	unsigned int old_count = 0;
	int r = replacement_read(job);
	bool lacked_leg = any_lacks_leg(job);

	if (!r)
		r = replacement_check(job);
	INVENTORY_EACH(pv, job->inventory.pvs)
		old_count += pv->is_old;
	if (!r && (old_count || lacked_leg))
		r = new_pvs_add(job) ?: new_domains_check(job);
	if (!r && old_count)
		r = old_pvs_replace(job);
	if (!r && !old_count)
		r = domain_inherit(job);
	if (!r && any_lacks_leg(job))
		r = legs_restore(job);
	if (!r && old_count)
		printf("%s no longer uses the old PV%s.\n", job->vg, old_count > 1 ? "s" : "");
	else if (!r && !lacked_leg)
		printf("%s has no such old PV: nothing to replace.\n", job->vg);
	return r;
}

int verb_replace(const struct call *call, struct cm_errmsg *err)
{
	json_auto_t *old_uuids = json_object();
	json_auto_t *losses = json_object();
	struct replacement job = {
		.vg = call->names[0], .old_uuids = old_uuids, .losses = losses, .call = call,
		.err = err,
	};
	int r;

	if (geteuid() || *job.vg == '-' || strchr(job.vg, '/')) {
		cm_err_set(err, "%s", geteuid() ? "only root may change a volume group" :
						  "replace needs the name of a VG first");
		return -EINVAL;
	}
	for (char *list = call->names[1]; list;)
		args_add(&job.old, strsep(&list, ","));
	for (char *list = call->names[2]; list;)
		args_add(&job.new, strsep(&list, ","));
	r = replacement_run(&job);
	inventory_free(&job.inventory);
	args_free(&job.old);
	args_free(&job.new);
	return r;
}
