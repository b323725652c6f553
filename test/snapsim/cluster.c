/* SPDX-License-Identifier: GPL-2.0-only */
/* The store's group, its lock, and the mark in the LVM metadata. */
#include "test/snapsim/snapsim.h"

#include <string.h>

static struct queue outbox[NODES_MAX + 1], inbox[NODES_MAX + 1];

static void push(struct queue *queue, const struct group_event *event)
{
	CHECK(queue->tail - queue->head < QUEUE_MAX, "announcements do not pile up");
	queue->event[queue->tail++ % QUEUE_MAX] = *event;
}

static const struct group_event *pop(struct queue *queue)
{
	return queue->head == queue->tail ? NULL : &queue->event[queue->head++ % QUEUE_MAX];
}

static bool hears(const struct node *node, const struct node *other)
{
	return other->daemon.is_member && other->awaits_fencing == node->awaits_fencing;
}

void cluster_new_view(void)
{
	world.view_nr++;
	for_each_node(node) {
		struct group_event view = {
			.view_nr = world.view_nr,
			.usable = !node->awaits_fencing || world.both_sides_quorate,
		};

		for_each_node(other)
			if (hears(node, other))
				view.member[view.member_count++] = other->id;
		if (daemon_runs(node))
			push(&inbox[node->id], &view);
	}
}

void cluster_join(struct node *node)
{
	inbox[node->id].head = inbox[node->id].tail;
	outbox[node->id].head = outbox[node->id].tail;
	node->daemon.is_member = true;
	cluster_new_view();
}

void cluster_leave(struct node *node)
{
	node->daemon.is_member = false;
	cluster_new_view();
}

void cluster_send(const struct node *node, const uint8_t *message)
{
	struct group_event event = { .from = node->id };

	memcpy(event.message, message, sizeof(event.message));
	push(&outbox[node->id], &event);
}

static void order_message(const struct node *node)
{
	const struct group_event *event = pop(&outbox[node->id]);

	for_each_node(other)
		if (event && hears(node, other) && daemon_runs(other))
			push(&inbox[other->id], event);
}

static void deliver(const struct node *node)
{
	const struct group_event *event = pop(&inbox[node->id]);
	struct snap *core = node->daemon.core;

	if (event && event->from)
		CHECK(!snap_message(core, event->from, event->message, sizeof(event->message)),
		      "announcements are well formed");
	else if (event)
		snap_view(core, event->view_nr, event->member, event->member_count, event->usable);
}

static bool dlm_runs(void)
{
	for_each_node(node)
		if (node->awaits_fencing)
			return false;
	return true;
}

void cluster_unlock(struct node *node)
{
	node->daemon.wants_lock = false;
	if (world.lock_holder == node)
		world.lock_holder = NULL;
}

static void lock_step(struct node *node)
{
	if (node->daemon.grant_is_due) {
		node->daemon.grant_is_due = false;
		snap_locked(node->daemon.core);
		CHECK(world.lock_holder == node || daemon_status(node).role != SNAP_SERVER,
		      "there are never two active servers");
	} else if (node->daemon.wants_lock && !world.lock_holder && dlm_runs()) {
		world.lock_holder = node;
		node->daemon.grant_is_due = true;
	}
}

static void mark_step(struct daemon *daemon)
{
	if (daemon->mark_read == MARK_ASKED) {
		daemon->saw_mark = world.is_marked;
		daemon->mark_read = MARK_ENDED;
	} else if (daemon->mark_read == MARK_ENDED) {
		daemon->mark_read = MARK_IDLE;
		snap_mark_read(daemon->core, daemon->saw_mark);
	} else if (daemon->mark_write == MARK_ASKED && dlm_runs()) {
		daemon->mark_write = MARK_LOCKED;
	} else if (daemon->mark_write == MARK_LOCKED && !random_below(8)) {
		world.is_marked = true;
		daemon->mark_write = MARK_ENDED;
	} else if (daemon->mark_write == MARK_ENDED) {
		daemon->mark_write = MARK_IDLE;
		snap_mark_written(daemon->core);
	}
}

void cluster_step(struct node *node)
{
	uint32_t choice = random_below(8);

	if (!node->daemon.is_member)
		return;
	if (choice < 2)
		order_message(node);
	else if (!daemon_runs(node) && choice == 2)
		cluster_leave(node);
	else if (!daemon_runs(node))
		return;
	else if (choice == 2)
		lock_step(node);
	else if (choice == 3)
		mark_step(&node->daemon);
	else
		deliver(node);
}
