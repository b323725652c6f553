/* SPDX-License-Identifier: GPL-2.0-only */
/* monitor.c - feeds the planner and runs its jobs, with the timing of daemons/clvmd/monitor. */
#include "test/planner/node.h"

#define TICK_MS	1000U
#define POLL_MS	2000U
#define BOOT_MS	30000U

static struct model *const model = &node.model;

static void files_observe(const struct volume *volume, struct model_lv *lv)
{
	lv->has_reload_marker = volume->has_reload_marker;
	lv->is_lock_outdated = volume->is_lock_outdated;
	lv->is_temporary = volume->is_temporary;
	lv->dev = lv->data_dev = volume->has_device;
	lv->event_nr = volume->event_nr;
	if (lv->generation == volume->generation)
		return;
	model_record_set(model, lv, &volume->record);
	lv->generation = volume->generation;
	lv->is_changing = volume->is_changing;
	lv->snapshot_count = volume->snapshot_count;
	lv->is_origin = volume->snapshot_count;
	lv->changed_ms = node.now_ms;
	lv->serial++;
}

static void devices_observe(const struct volume *volume, struct model_lv *lv)
{
	model_areas_clear(lv);
	lv->images = volume->has_device ? BOTH_LEGS : 0;
	lv->table_legs = volume->legs.set.count ? volume->legs.states.current : BOTH_LEGS;
	for_each_leg(nr, lv->images)
		model_area_add(lv, volume->leg_dev[nr], leg_bit(nr),
			       volume->legs.set.logs & leg_bit(nr));
	memset(&lv->store, 0, sizeof(lv->store));
	if (volume->has_device && volume->store.usage.store_sect) {
		lv->store = volume->store;
		lv->store.seen_ms = node.now_ms;
		lv->store.local_ms = volume->store.local_ms ? node.now_ms : 0;
	}
}

static void cmirrord_observe(struct volume *volume, struct model_lv *lv, bool is_poll)
{
	if (volume->seen_live & ~volume->legs.states.live)
		volume->failed_ms = node.now_ms;
	volume->seen_live = volume->legs.states.live;
	lv->legs = volume->legs;
	lv->legs_ms = model->logs_ms;
	lv->question.ask = volume->legs.marks_ask;
	if (is_poll)
		lv->log = volume->log;
	if (!volume->has_device) {
		memset(&lv->legs, 0, sizeof(lv->legs));
		memset(&lv->log, 0, sizeof(lv->log));
	}
}

static void map_observe(struct disk *disk)
{
	const char name[] = { (char)('a' + disk->dev % DISKS), '\0' };
	struct model_map *map;
	struct model_vg *vg;
	struct model_pv *pv;

	disk->pathless_ms = disk->state == DISK_NO_PATH ? disk->pathless_ms ?: node.now_ms : 0;
	if (!disk->is_failing && !(disk->pathless_ms && node.no_path_timeout_s))
		return;
	map = model_map_get(model, name);
	map->dev = disk->dev;
	map->seen_ms = model->tick_ms;
	map->has_path = !disk->pathless_ms;
	map->queues = disk->queues;
	map->offer = disk->offer;
	map->is_failing = disk->is_failing;
	map->pv_count = 0;
	dm_list_iterate_items(vg, &model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			if (pv->area_count && disk_of(pv->dev) == disk)
				model_map_link(map, pv);
}

static void tick_observe(void)
{
	model->tick_ms = node.now_ms;
	node.passes_in_tick = 0;
	if (node.lockspace || node.has_marks || node.is_starting || !dm_list_empty(&model->vgs)) {
		struct model_vg *vg = model_vg_get(model, "vg");

		vg->lockspace = node.lockspace;
		vg->has_marks = node.has_marks;
		vg->is_starting = node.is_starting;
	}
	for (uint32_t i = 0; i < DISKS; i++)
		map_observe(&node.disk[i]);
}

static void observe(void)
{
	bool is_tick = node.now_ms / TICK_MS != model->tick_ms / TICK_MS;
	bool is_poll = node.now_ms / POLL_MS != model->logs_ms / POLL_MS && !node.cmirrord_hangs;

	model->repair_delay_s = node.repair_delay_s;
	model->is_repair_delay_set = node.is_repair_delay_set;
	model->no_path_timeout_s = node.no_path_timeout_s;
	if (is_tick)
		world_tick();
	if (is_poll) {
		model->logs_ms = node.polled_ms = node.now_ms;
		model->has_cmirrord = true;
		model->is_quorate = node.is_quorate;
		model->rank = node.rank;
		model->nodeid = node.rank + 1;
	}
	for_each_volume(volume) {
		struct model_vg *vg = volume->record.phase ? model_vg_get(model, "vg") : NULL;
		struct model_lv *lv = model_lv_get(model, vg, volume->record.dm_uuid);

		if (!lv)
			continue;
		files_observe(volume, lv);
		if (is_tick)
			devices_observe(volume, lv);
		if (!node.cmirrord_hangs)
			cmirrord_observe(volume, lv, is_poll);
	}
	if (is_tick)
		tick_observe();
}

/* ---- the runner ---- */

static void launch(struct job *job)
{
	struct run *run = malloc(sizeof(*run));

	CM_ASSERT(run);
	check_start(job);
	job->state = JOB_RUNNING;
	*run = (struct run){ .job = job, .behavior = node.behavior[job->kind],
			     .started_ms = node.now_ms };
	dm_list_add(&node.runs, &run->list);
	node.starts[job->kind]++;
	if (node.on_start)
		node.on_start(run);
	run_begin(run);
}

static uint64_t run_end_ms(const struct run *run)
{
	for (uint32_t i = 0; i < DISKS; i++)
		if ((run->disks & 1U << i) && disk_hangs(&node.disk[i]))
			return NEVER;
	return run->started_ms + run->behavior.takes_ms;
}

static void run_free(struct run *run)
{
	dm_list_del(&run->list);
	free(run->fact);
	free(run);
}

static void runs_collect(void)
{
	struct run *run, *next;

	dm_list_iterate_items_safe(run, next, &node.runs) {
		if (run_end_ms(run) > node.now_ms)
			continue;
		planner_job_ended(model, run->job, run_complete(run), node.now_ms);
		run_free(run);
	}
}

/* Returns the time of the next pass. */
static uint64_t pass(bool is_extra)
{
	uint64_t next_ms = planner_run(model, node.now_ms);
	struct job *job;
	struct run *run;

	dm_list_iterate_items(job, &model->running) {
		if (job->state != JOB_STARTING)
			continue;
		/* The settings expire, but are not worth a pass. */
		REQUIRE(!is_extra || job->kind == JOB_SETTINGS, "a job was due without a pass");
		launch(job);
	}
	dm_list_iterate_items(run, &node.runs) {
		if (run->job->state == JOB_OVERDUE) {
			run->job->state = JOB_KILLED;
			run->behavior = (struct behavior){ .result = -ECHILD };
		} else if (run->job->state == JOB_ABANDONED) {
			run->behavior = (struct behavior){ .result = -EAGAIN };
			run->disks = 0;
		}
	}
	check_pass(next_ms);
	dm_list_iterate_items(run, &node.runs)
		next_ms = MIN(next_ms, MAX(run_end_ms(run), node.now_ms));
	return MIN(next_ms, (node.now_ms / TICK_MS + 1) * TICK_MS);
}

/* Begins with a pass, because the caller's changes are an event. */
void node_run(uint64_t until_ms)
{
	while (!*node.violation) {
		uint64_t next_ms;

		runs_collect();
		observe();
		next_ms = pass(false);
		if (next_ms > until_ms)
			break;
		if (node.checks_wakeups && next_ms > node.now_ms + 1) {
			node.now_ms = next_ms - 1;
			(void)pass(true);
		}
		node.now_ms = next_ms;
	}
	node.now_ms = until_ms;
}

static void monitor_start(void)
{
	int r = model_init(model);

	CM_ASSERT(!r);
	dm_list_init(&node.runs);
}

void node_start(uint32_t volume_count)
{
	world_init(volume_count);
	monitor_start();
	node.now_ms = BOOT_MS;
	node_run(EPOCH_MS);
}

void node_stop(void)
{
	struct run *run, *next;

	dm_list_iterate_items_safe(run, next, &node.runs)
		run_free(run);
	model_free(model);
}

void monitor_restart(void)
{
	node_stop();
	monitor_start();
}
