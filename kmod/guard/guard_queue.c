// SPDX-License-Identifier: GPL-2.0-only
/*
 * guard_queue.c - the bios that wait for a device, and the order in which they are submitted.
 *
 * A guard must not let one LV hold up another. The worker therefore serves the legs in turns, and a
 * caller sleeps only for the backlog of its own leg. A leg's lengthy requests are a separate flow,
 * and only a few are submitted at a time, so that the device's queue has room for the others.
 *
 * A second worker for them would not do. The block layer does not give its free tags to the longest
 * waiter, so one worker could starve the other until its request misses the deadline.
 *
 * A flow is part of its guard's table. It is listed only while it has bios, which keep that table.
 */
#include "guard/guard.h"

#define FLOW_COST	SZ_2M	/* or one writer's backlog would delay the others of its LV */
#define TURN_COST	SZ_256K	/* keeps a caller's batch together, so that it can be merged */
#define LENGTHY_MAX	16

struct guard_plug {
	struct blk_plug_cb cb;
	bool is_counted;
};

void guard_queue_init(struct guard_queue *queue)
{
	INIT_LIST_HEAD(&queue->flows);
	INIT_LIST_HEAD(&queue->parked);
	init_waitqueue_head(&queue->turn);
}

static bool is_near_turn(const struct guard_flow *flow, unsigned long place)
{
	return (long)(place - READ_ONCE(flow->taken_cost)) < FLOW_COST;
}

/* The worker may have taken the bios already, so only the count keeps the device until here. */
static void plug_end(struct blk_plug_cb *cb, bool from_schedule)
{
	struct guard_device *device = cb->data;
	unsigned long flags;

	kfree(container_of(cb, struct guard_plug, cb));
	spin_lock_irqsave(&device->lock, flags);
	if (guard_queue_peek(&device->queue))
		queue_work(device->wq, &device->submit_work);
	device->plug_count--;
	spin_unlock_irqrestore(&device->lock, flags);
}

/*
 * A worker that started at the first bio of a caller's batch would send the bios one by one. So it
 * starts at the end of the caller's plug, or once the flow has enough for a turn.
 */
static void worker_wake(struct guard_device *device, const struct guard_flow *flow)
{
	struct blk_plug_cb *cb = NULL;
	struct guard_plug *plug;

	if (flow->queued_cost - flow->taken_cost < TURN_COST)
		cb = blk_check_plugged(plug_end, device, sizeof(*plug));
	if (!cb) {
		queue_work(device->wq, &device->submit_work);
		return;
	}
	plug = container_of(cb, struct guard_plug, cb);
	device->plug_count += !plug->is_counted;
	plug->is_counted = true;
}

void guard_queue_add(struct guard_queue *queue, struct bio *bio)
{
	struct guard_flow *flow = guard_io_of(bio)->flow;

	if (bio_list_empty(&flow->bios))
		list_add_tail(&flow->list, &queue->flows);
	flow->queued_cost += guard_cost_of(guard_data_bytes(bio));
	bio_list_add(&flow->bios, bio);
}

void guard_enqueue(struct guard_device *device, struct bio *bio)
{
	struct guard *guard = guard_io_of(bio)->guard;
	struct guard_flow *flow = guard_io_of(bio)->flow;
	blk_status_t status = BLK_STS_OK;
	unsigned long place;
	bool must_wait;

	spin_lock_irq(&device->lock);
	place = flow->queued_cost;
	must_wait = !is_near_turn(flow, place);
	if (READ_ONCE(guard->is_cut_off)) {
		status = BLK_STS_TIMEOUT;
	} else if (must_wait && bio->bi_opf & REQ_NOWAIT) {
		status = BLK_STS_AGAIN;
	} else {
		guard_queue_add(&device->queue, bio);
		worker_wake(device, flow);
	}
	spin_unlock_irq(&device->lock);
	if (status)
		guard_origin_end(bio, status);
	else if (must_wait)	/* the table outlasts its map function, even if the bio ends */
		io_wait_event(device->queue.turn,
			      is_near_turn(flow, place) || READ_ONCE(guard->is_cut_off));
}

struct bio *guard_queue_peek(struct guard_queue *queue)
{
	struct guard_flow *flow, *next;

	list_for_each_entry_safe(flow, next, &queue->flows, list) {
		struct bio *bio = bio_list_peek(&flow->bios);

		if (!guard_is_lengthy(bio) || queue->lengthy_count < LENGTHY_MAX)
			return bio;
		list_move_tail(&flow->list, &queue->parked);
	}
	return NULL;
}

struct bio *guard_queue_pop(struct guard_queue *queue)
{
	struct guard_flow *flow = list_first_entry(&queue->flows, struct guard_flow, list);
	struct bio *bio = bio_list_pop(&flow->bios);
	unsigned long cost = guard_cost_of(guard_data_bytes(bio));

	WRITE_ONCE(flow->taken_cost, flow->taken_cost + cost);
	queue->lengthy_count += guard_is_lengthy(bio);
	queue->turn_cost += guard_is_lengthy(bio) ? TURN_COST : cost;
	if (bio_list_empty(&flow->bios))
		list_del(&flow->list);
	else if (queue->turn_cost >= TURN_COST)
		list_move_tail(&flow->list, &queue->flows);
	else
		return bio;
	queue->turn_cost = 0;
	return bio;
}

void guard_queue_lengthy_ended(struct guard_queue *queue)
{
	queue->lengthy_count--;
	list_splice_tail_init(&queue->parked, &queue->flows);
}

static bool is_cut_off(struct bio *bio)
{
	return guard_io_of(bio)->guard->is_cut_off;
}

/* The other bios keep their order. */
static void flow_take(struct guard_flow *flow, bool (*matches)(struct bio *),
		      struct bio_list *taken)
{
	struct bio *bio = bio_list_get(&flow->bios), *next;

	for (; bio; bio = next) {
		next = bio->bi_next;
		if (!matches(bio)) {
			bio_list_add(&flow->bios, bio);
			continue;
		}
		WRITE_ONCE(flow->taken_cost,
			   flow->taken_cost + guard_cost_of(guard_data_bytes(bio)));
		bio_list_add(taken, bio);
	}
}

static void flows_take(struct list_head *flows, bool (*matches)(struct bio *),
		       struct bio_list *taken)
{
	struct guard_flow *flow, *next;

	list_for_each_entry_safe(flow, next, flows, list) {
		flow_take(flow, matches, taken);
		if (bio_list_empty(&flow->bios))
			list_del(&flow->list);
	}
}

void guard_queue_take_cut_off(struct guard_queue *queue, struct bio_list *taken)
{
	flows_take(&queue->flows, is_cut_off, taken);
	flows_take(&queue->parked, is_cut_off, taken);
}

void guard_queue_take_early_reads(struct guard_queue *queue, struct bio_list *taken)
{
	flows_take(&queue->flows, guard_is_early_read, taken);
}
