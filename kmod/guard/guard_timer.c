// SPDX-License-Identifier: GPL-2.0-only
/*
 * guard_timer.c - compares the age of each device's requests with the leg states of the mirrors.
 *
 * It only reports a leg; the cluster drops it. The states cannot change during a review, because
 * cmirrord's commands take cmk_mutex too.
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
};

static bool is_overdue(const struct guard_device *device)
{
	return device->age > device->deadline;
}

static unsigned long request_age(const struct guard_request *request)
{
	return (guard_ticks - request->submitted_at) / (request->is_lengthy ? LENGTHY_FACTOR : 1);
}

static void age_update(struct guard_device *device)
{
	const struct guard_request *request;

	device->age = 0;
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
	if (is_overdue(device))
		device->overdue_at = guard_ticks;
}

static void delays_add(struct leg_delays *delays, u32 leg, const struct guard_device *device)
{
	delays->guarded |= leg;
	delays->overdue |= is_overdue(device) ? leg : 0;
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

static void leg_review(const struct cmk_log *log, u32 leg, const struct block_device *bdev,
		       struct leg_delays *delays)
{
	struct guard *guard;
	u32 i;

	hash_for_each_possible(guard_table, guard, by_dev, bdev->bd_dev) {
		if (guard->dev != bdev->bd_dev)
			continue;
		guard->is_dropped = !(cmk_written(log) & leg);
		if (follows_cluster(log))
			guard->known_at = guard_ticks;
		for (i = 0; i < guard->count; i++)
			delays_add(delays, leg, guard->stripe[i].device);
	}
}

/* If the other legs stall too, the fault may be common to all, and a report would gain nothing. */
static void overdue_report(struct cmk_log *log, const struct leg_delays *delays)
{
	u32 prompt = ~delays->stalled & (delays->long_overdue ? U32_MAX : ~delays->delayed);
	unsigned long legs = delays->overdue & cmk_writable(log), nr;

	prompt &= cmk_writable(log) & log->states.readable;
	if (!follows_cluster(log) || !cmk_legs_suffice(log, prompt))
		return;
	for_each_set_bit(nr, &legs, CMK_LEGS_MAX) {
		DMERR_LIMIT("%s: leg %lu has missed the I/O deadline",
			    dm_table_device_name(log->ti->table), nr);
		cmk_states_fail_with(log, nr, BLK_STS_TIMEOUT);
	}
}

static void mirror_review(struct cmk_log *log)
{
	struct target *target = cmk_target_of(log);
	struct leg_delays delays = { 0 };
	unsigned long nr;

	spin_lock_irq(&log->lock);
	if (cmk_written(log)) {
		for (nr = 0; nr < target->leg_count; nr++)
			leg_review(log, BIT(nr), target->leg[nr].dev->bdev, &delays);
		WRITE_ONCE(target->is_guarded, !!(delays.guarded & cmk_written(log)));
		for_each_set_bit(nr, &log->log_legs, CMK_LEGS_MAX)
			leg_review(log, BIT(nr), cmk_bdev_of(&log->dev[nr]), &delays);
		overdue_report(log, &delays);
	}
	spin_unlock_irq(&log->lock);
}

/* Once cut off, it stays so even if its leg returns: no write may overtake an abandoned one. */
static void cut_off_update(struct guard *guard)
{
	bool is_stuck = false;
	u32 i;

	if (!guard->is_dropped)
		guard->written_at = guard_ticks;
	for (i = 0; i < guard->count; i++)
		is_stuck |= guard->stripe[i].device->is_held || is_overdue(guard->stripe[i].device);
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
	hash_for_each(guard_table, bucket, guard, by_dev)
		guard->is_dropped = false;
	list_for_each_entry(log, &cmk_logs, list)
		mirror_review(log);
	hash_for_each(guard_table, bucket, guard, by_dev) {
		cut_off_update(guard);
		is_any_dropped |= guard->is_dropped;
	}
	list_for_each_entry_safe(device, next, &guard_devices, list) {
		device->is_draining = false;
		device->wants_hold = false;
		if (device->is_held || is_overdue(device))
			guard_release(device);
		if (is_any_dropped)
			dropped_requests_find(device);
		guard_device_reap(device);
	}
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
