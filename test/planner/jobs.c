/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs.c - what each job finds on the simulated node, and does to it. */
#include "test/planner/node.h"

static const char *const pv_uuid[DISKS] = { "pv0", "pv1", "pv2", "pv3" };

static void fact_keep(struct run *run, const char *uuid, struct fact fact)
{
	struct fact *all = reallocarray(run->fact, run->fact_count + 1, sizeof(fact));

	CM_ASSERT(all);
	(void)snprintf(fact.uuid, sizeof(fact.uuid), "%s", uuid);
	run->fact = all;
	all[run->fact_count++] = fact;
}

/* ---- a job looks when it begins, so its facts are as old as they can be ---- */

static void probe(struct run *run, dev_t dev)
{
	struct pv_probe found = { .is_unreadable = !dev_is_readable(dev) };

	if (!found.is_unreadable) {
		(void)snprintf(found.label, sizeof(found.label), "%s", pv_uuid[dev % DISKS]);
		found.stamp = node.disk[dev % DISKS].has_damaged_metadata ? 0 : node.stamp;
	}
	fact_keep(run, "", (struct fact){ .type = FACT_PROBE, .probe = found });
}

static bool leg_test(void *run, const struct model_lv *lv, uint32_t nr)
{
	const struct volume *volume = volume_of(lv->dm_uuid);
	bool works = dev_is_writable(volume->leg_dev[nr]) && !volume->has_bad_leg;

	node.leg_tests++;
	fact_keep(run, lv->dm_uuid,
		  (struct fact){ .type = FACT_LEG, .leg = { lv->legs.states.gen, nr, works,
							    volume->needs_comparison } });
	return works;
}

static void search(struct run *run)
{
	bool is_found = !node.is_starting;

	for (uint32_t i = 0; i < DISKS; i++)
		is_found |= dev_is_readable(node.disk[i].dev);
	if (!is_found)
		return;
	for (uint32_t i = 0; i < DISKS; i++) {
		dev_t dev = dev_is_readable(node.disk[i].dev) ? node.disk[i].dev : 0;

		run->disks |= 1U << i;
		fact_keep(run, pv_uuid[i], (struct fact){ .type = FACT_PV, .dev = dev });
	}
	fact_keep(run, "vg-uuid", (struct fact){ .type = FACT_VG });
}

static void metadata_read(struct run *run, const struct model_vg *vg)
{
	const struct model_pv *pv;

	dm_list_iterate_items(pv, &vg->pvs)
		if (pv->dev && *pv->uuid && !pv->sum.is_hung)
			run->disks |= 1U << pv->dev % DISKS;
	fact_keep(run, "",
		  (struct fact){ .type = FACT_COPIES,
				 .copies = { node.stamp, node.has_fork, node.has_leftovers } });
	for_each_volume(volume)
		fact_keep(run, volume->record.dm_uuid,
			  (struct fact){ .type = FACT_LV, .listing = volume->listing });
	fact_keep(run, "", (struct fact){ .type = FACT_LVS_END });
}

static void lv_visit(struct run *run, const struct model_lv *lv)
{
	struct volume *volume = volume_of(lv->dm_uuid);

	if (run->job->kind == JOB_ERRORS && lv->errors.asked)
		fact_keep(run, lv->dm_uuid,
			  (struct fact){ .type = FACT_ERRORS, .errors = volume->errors });
	if (run->job->kind != JOB_REACHABLE || !lv->failed.is_reporting)
		return;
	if (node.cmirrord_hangs || lv->failed.gen != volume->legs.states.gen)
		run->behavior.result = -EAGAIN;
	if (!run->behavior.result)
		volume->reachable = lv->failed.reachable;
}

void run_begin(struct run *run)
{
	const struct model_pv *pv = run->job->object;
	const struct model_map *map = run->job->object;
	enum job_kind kind = run->job->kind;
	const struct model_lv *lv;

	if (kind == JOB_PROBE || kind == JOB_FAIL_LEGS || kind == JOB_TEST_LEGS)
		run->disks = 1U << pv->dev % DISKS;
	if (kind == JOB_PROBE) {
		probe(run, pv->dev);
		run->behavior.takes_ms += disk_of(pv->dev)->probe_ms;
	} else if (kind == JOB_TEST_LEGS) {
		legs_test_each(&node.model, pv, leg_test, run);
	} else if (kind == JOB_SEARCH) {
		search(run);
	} else if (kind == JOB_METADATA) {
		metadata_read(run, run->job->object);
	} else if (kind == JOB_SETTINGS) {
		fact_keep(run, "", (struct fact){ .type = FACT_SETTINGS, .settings = node.lvm });
	} else if (kind == JOB_ERRORS || kind == JOB_REACHABLE) {
		dm_list_iterate_items(lv, &node.model.lvs)
			lv_visit(run, lv);
	} else if (kind == JOB_MAP_QUEUEING) {
		run->behavior.takes_ms = 0;	/* it runs in the monitor */
		if (run->behavior.result)
			return;
		disk_of(map->dev)->queues = run->job->option;
		disk_of(map->dev)->is_failing = !run->job->option;
	}
}

/* ---- and acts when it ends ---- */

static void legs_relocate(struct volume *volume, uint32_t legs)
{
	for_each_leg(nr, legs)
		if (dev_is_readable(disk_of(volume->leg_dev[nr])->dev))
			volume->leg_dev[nr] = disk_of(volume->leg_dev[nr])->dev;
}

static int refresh(struct volume *volume)
{
	legs_relocate(volume, BOTH_LEGS);
	for_each_leg(nr, volume->legs.set.count ? 0 : BOTH_LEGS)
		if (!dev_is_writable(volume->leg_dev[nr]))
			return WORK_E_LOST;
	volume->log.wants_refresh = false;
	volume->errors = ERRORS_NONE;
	return 0;
}

/* A repair finds no spare PV, and so changes nothing. */
static int volume_act(struct volume *volume, enum job_kind kind)
{
	struct store_usage *usage = &volume->store.usage;

	switch (kind) {
	case JOB_REFRESH:
		return refresh(volume);
	case JOB_RELOAD:
		if (node.cmirrord_hangs)
			return JOB_DEFERRED;
		volume->legs.needs_table = volume->has_reload_marker = false;
		break;
	case JOB_REWRITE:
		volume->errors = ERRORS_NONE;
		break;
	case JOB_END_MOVE:
		volume->record.move = RECORD_MOVE_NONE;
		volume->generation++;
		break;
	case JOB_EXTEND:
		usage->store_sect *= 2;
		usage->is_full = false;
		break;
	case JOB_PRUNE:
		volume->snapshot_count = volume->listing.snapshot_count;
		volume->generation++;
		break;
	case JOB_HEAL:
	case JOB_END_HEAL:
		volume->is_temporary = kind == JOB_HEAL;
		volume_set_phase(volume, volume->is_temporary ? RECORD_ACTIVE : 0);
		if (!legs_behind(&volume->legs))
			volume->listing.stale = STALE_NONE;
		volume->listing.is_unsynced = false;
		break;
	case JOB_RELOCK:
		volume->is_lock_outdated = false;
		break;
	default:
		break;
	}
	return 0;
}

static void legs_act(const struct job *job, const struct model_lv *lv)
{
	struct volume *volume = volume_of(lv->dm_uuid);

	if (job->kind == JOB_SEARCH)
		legs_relocate(volume, legs_lost(lv));
	else if (job->kind == JOB_MARKS)
		node.has_marks |= volume->has_device && legs_behind(&volume->legs);
	else if (job->kind == JOB_FAIL_LEGS)
		for_each_leg(nr, legs_live_on(lv, job->object))
			if (!dev_is_readable(volume->leg_dev[nr]))
				leg_fail(volume, nr);
}

static void evidence_note(struct volume *volume, enum job_kind kind, int result)
{
	if (kind == JOB_REPAIR)
		volume->repaired_ms = node.now_ms;
	if (kind == JOB_REFRESH && !result)
		volume->first_refused_ms = volume->refused_ms = 0;
	if (result == WORK_E_LOST) {
		volume->first_refused_ms = volume->first_refused_ms ?: node.now_ms;
		volume->refused_ms = node.now_ms;
	}
}

int run_complete(const struct run *run)
{
	int result = run->behavior.result;
	bool acts = !result && !run->behavior.is_futile;
	const struct job *job = run->job;
	const struct model_lv *lv = job->object;

	/* A job that dies has told a part of its facts. */
	for (uint32_t i = 0; i < (acts ? run->fact_count : run->fact_count / 2); i++) {
		const struct fact *fact = &run->fact[i];

		if (fact->type == FACT_LEG)
			volume_of(fact->uuid)->passed_gen[fact->leg.nr] =
				fact->leg.works ? fact->leg.gen : 0;
		planner_fact(&node.model, job, fact);
	}
	if (job->kind < JOB_PROBE) {
		if (acts)
			result = volume_act(volume_of(lv->dm_uuid), job->kind);
		evidence_note(volume_of(lv->dm_uuid), job->kind, result);
	} else if (acts) {
		node.has_marks &= job->kind != JOB_MARKS;
		node.is_starting &= job->kind != JOB_AUTOSTART;
		dm_list_iterate_items(lv, &node.model.lvs)
			legs_act(job, lv);
	}
	return result;
}
