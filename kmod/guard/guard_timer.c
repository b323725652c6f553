// SPDX-License-Identifier: GPL-2.0-only
/*
 * guard_timer.c - compares the age of each device's requests with the leg states of the mirrors.
 *
 * It only reports a leg; the cluster drops it. The states cannot change during a review, because
 * cmirrord's commands take cmk_mutex too. Between two tables nobody could hear a report, so the leg
 * is given up at once, and the next table reports it.
 */
#include "guard/guard.h"
#include "mirror/target.h"

#define PROBE_TICKS	GUARD_HZ
#define DRAIN_TICKS	GUARD_HZ	/* a working leg that is dropped needs no hold */
#define SKEW_TICKS	(2 * GUARD_HZ)	/* between the ages of devices that stall together */
#define LENGTHY_FACTOR	4

unsigned long guard_ticks;

static void timer_tick(struct work_struct *work);
static DECLARE_DELAYED_WORK(timer, timer_tick);

/* Masks of the legs of one mirror. */
struct leg_delays {
	u32 guarded;
	u32 overdue, long_overdue;
	u32 delayed;		/* now */
	u32 stalled;		/* within the last deadline */
	u32 current_legs;	/* when the mirror last followed the cluster */
	u32 given_up;
};

static unsigned long request_age(const struct guard_request *request)
{
	return (guard_ticks - request->submitted_at) / (request->is_lengthy ? LENGTHY_FACTOR : 1);
}

static void age_update(struct guard_device *device)
{
	const struct guard_request *request;

	device->age = guard_direct_age(device);
	spin_lock_irq(&device->lock);
	list_for_each_entry(request, &device->submitted, list) {
		device->age = max(device->age, request_age(request));
		if (!request->is_lengthy)
			break;
	}
	/* So that all LUNs of an array become overdue together, and on all nodes. */
	if (device->users && !device->used_cost &&
	    guard_ticks - device->submitted_at >= PROBE_TICKS) {
		device->wants_probe = true;
		queue_work(device->wq, &device->submit_work);
	}
	spin_unlock_irq(&device->lock);
	if (device->age + SKEW_TICKS > device->deadline)
		device->stalled_at = guard_ticks;
	if (guard_is_overdue(device))
		device->overdue_at = guard_ticks;
}

static void delays_add(struct leg_delays *delays, u32 leg, const struct guard_device *device)
{
	delays->guarded |= leg;
	delays->overdue |= guard_is_overdue(device) ? leg : 0;
	delays->long_overdue |= device->age > 2 * device->deadline ? leg : 0;
	delays->delayed |= device->age > SKEW_TICKS ? leg : 0;
	delays->stalled |= guard_ticks - device->stalled_at <= device->deadline ? leg : 0;
}

/* The end of a suspend waits for the slot's pages, and only then tells cmirrord. */
static bool follows_cluster(const struct cmk_log *log)
{
	return cmk_is_live(log) ||
	       (log->state == CMIRROR_STOPPING && !(log->ask & CMIRROR_ASK_STOP));
}

/* In an online change, writers wait while cmirrord closes the log and opens it again. */
static bool is_between_tables(const struct cmk_log *log)
{
	if (log->state == CMIRROR_STOPPING || log->state == CMIRROR_STOPPED)
		return !follows_cluster(log) && cmk_target_of(log)->suspend == SUSPEND_NOFLUSH;
	/* It opens a log before the resume, and that of a new store while the origin waits. */
	return log->state == CMIRROR_NEW || log->state == CMIRROR_RESUMING;
}

typedef void guard_visit_fn(const struct cmk_log *log, u32 leg, struct guard *guard,
			    struct leg_delays *delays);

static void device_guards_visit(const struct cmk_log *log, u32 leg, dev_t dev,
				guard_visit_fn *visit, struct leg_delays *delays)
{
	struct guard *guard;

	hash_for_each_possible(guard_table, guard, by_dev, dev)
		if (guard->dev == dev)
			visit(log, leg, guard, delays);
}

static void guards_visit(const struct cmk_log *log, guard_visit_fn *visit,
			 struct leg_delays *delays)
{
	const struct target *target = cmk_target_of(log);
	unsigned long nr;

	for (nr = 0; nr < target->leg_count; nr++)
		device_guards_visit(log, BIT(nr), target->leg[nr].dev->bdev->bd_dev, visit, delays);
	for_each_set_bit(nr, &log->log_legs, CMK_LEGS_MAX)
		device_guards_visit(log, BIT(nr), cmk_bdev_of(&log->dev[nr])->bd_dev, visit,
				    delays);
}

static void guard_survey(const struct cmk_log *log, u32 leg, struct guard *guard,
			 struct leg_delays *delays)
{
	u32 i;

	delays->given_up |= guard->is_given_up ? leg : 0;
	if (cmk_written(log))
		guard->is_dropped = !(cmk_written(log) & leg);
	if (log->states.failed & leg && cmk_is_log_device(log, guard->dev))
		guard->is_failed_log = true;
	if (follows_cluster(log)) {
		guard->known_at = guard_ticks;
		guard->was_current = cmk_writable(log) & log->states.readable & leg;
		guard->is_given_up = false;
	}
	delays->current_legs |= guard->was_current ? leg : 0;
	for (i = 0; i < guard->count; i++)
		delays_add(delays, leg, guard->stripe[i].device);
}

/* Another table on the same legs may be running, as when a mirror gets its first snapshot. */
static void guard_give_up(const struct cmk_log *log, u32 leg, struct guard *guard,
			  struct leg_delays *delays)
{
	if (delays->overdue & leg && guard_ticks - guard->known_at > 1)
		guard->is_given_up = true;
}

/* If the other legs stall too, the fault may be common to all, and a report would gain nothing. */
static bool has_prompt_legs(const struct cmk_log *log, const struct leg_delays *delays, u32 legs)
{
	return cmk_legs_suffice(log, legs & ~delays->stalled & ~delays->given_up &
				     (delays->long_overdue ? U32_MAX : ~delays->delayed));
}

static void overdue_report(struct cmk_log *log, const struct leg_delays *delays)
{
	unsigned long legs = delays->given_up, nr;

	if (has_prompt_legs(log, delays, cmk_writable(log) & log->states.readable))
		legs |= delays->overdue;
	legs &= cmk_writable(log);
	for_each_set_bit(nr, &legs, CMK_LEGS_MAX) {
		DMERR_LIMIT("%s: leg %lu has missed the I/O deadline",
			    dm_table_device_name(log->ti->table), nr);
		cmk_states_fail_with(log, nr, BLK_STS_TIMEOUT);
	}
}

static void mirror_review(struct cmk_log *log)
{
	struct leg_delays delays = { 0 };

	spin_lock_irq(&log->lock);
	if (cmk_written(log) || is_between_tables(log))
		guards_visit(log, guard_survey, &delays);
	if (cmk_written(log))
		WRITE_ONCE(cmk_target_of(log)->is_guarded,
			   !!(delays.guarded & cmk_written(log) & log->data_legs));
	if (follows_cluster(log))
		overdue_report(log, &delays);
	else if (is_between_tables(log) &&	/* a mirror that has not run here knows no states */
		 has_prompt_legs(log, &delays, delays.current_legs ?: delays.guarded))
		guards_visit(log, guard_give_up, &delays);
	spin_unlock_irq(&log->lock);
}

/* Once cut off, it stays so even if its leg returns: no write may overtake an abandoned one. */
static void cut_off_update(struct guard *guard)
{
	bool is_stuck = false;
	u32 i;

	guard->is_dropped |= guard->is_given_up;
	if (!guard->is_dropped)
		guard->written_at = guard_ticks;
	for (i = 0; i < guard->count; i++)
		is_stuck |= guard->stripe[i].device->is_held ||
			    guard_is_overdue(guard->stripe[i].device);
	WRITE_ONCE(guard->is_cut_off, is_stuck && (guard->is_dropped || guard->is_cut_off));
}

/* Later requests to a dropped leg are tests, which get the whole deadline. */
static void dropped_requests_find(struct guard_device *device)
{
	const struct guard_request *request;

	spin_lock_irq(&device->lock);
	list_for_each_entry(request, &device->submitted, list) {
		const struct guard *guard = guard_if_dropped(request);

		if (!guard ||
		    (!guard->is_cut_off && time_after(request->submitted_at, guard->written_at)))
			continue;
		device->is_draining = true;
		device->wants_hold = device->age > DRAIN_TICKS;
		break;
	}
	spin_unlock_irq(&device->lock);
}

void guard_review(void)
{
	static bool had_devices;	/* the mirrors must learn that the last guard is gone */
	struct guard_device *device, *next;
	bool is_any_dropped = false;
	struct cmk_log *log;
	struct guard *guard;
	u32 bucket;

	if (list_empty(&guard_devices) && !had_devices)
		return;
	had_devices = !list_empty(&guard_devices);
	list_for_each_entry(device, &guard_devices, list)
		age_update(device);
	hash_for_each(guard_table, bucket, guard, by_dev) {
		guard->is_dropped = false;
		guard->is_failed_log = false;
	}
	list_for_each_entry(log, &cmk_logs, list)
		mirror_review(log);
	hash_for_each(guard_table, bucket, guard, by_dev) {
		cut_off_update(guard);
		is_any_dropped |= guard->is_dropped;
	}
	list_for_each_entry_safe(device, next, &guard_devices, list) {
		device->is_draining = false;
		device->wants_hold = false;
		if (device->is_held || guard_is_overdue(device))
			guard_release(device);
		if (is_any_dropped)
			dropped_requests_find(device);
		guard_device_reap(device);
	}
	guard_direct_review();
}

static void timer_tick(struct work_struct *work)
{
	mutex_lock(&cmk_mutex);
	WRITE_ONCE(guard_ticks, guard_ticks + 1);
	guard_review();
	if (!list_empty(&guard_devices))
		guard_timer_start();
	mutex_unlock(&cmk_mutex);
}

/* Timers fire late, which must not add up. But only the part of one tick is made up for. */
void guard_timer_start(void)
{
	unsigned long period = DIV_ROUND_UP(HZ, GUARD_HZ);

	queue_delayed_work(cmk_wq, &timer, period - jiffies % period);
}

void guard_timer_exit(void)
{
	cancel_delayed_work_sync(&timer);
}
