/* SPDX-License-Identifier: GPL-2.0-only */
/* module.c - the module's side of CMIRROR_CMD_LEGS, with one write at a time. */
#include "test/sites/world.h"

static struct event *after(struct table *table, uint64_t delay_ms, void (*run)(struct event *event))
{
	struct event *event = event_add(table->node, delay_ms, run);

	event->table = table;
	event->is_kernels = true;
	return event;
}

static void tell_run(struct event *event)
{
	static struct kmod_look look = { .luid = LUID };
	struct table *table = event->table;

	if (!table->log)
		return;
	look.state = table->is_running ? CMIRROR_RUNNING : CMIRROR_RESUMING;
	look.ask = table->is_running ? CMIRROR_ASK_LEGS : CMIRROR_ASK_RESUME;
	look.failed_legs = table->failed_legs;
	look.joined_legs = table->legs.joining & ~table->failed_legs;
	for_each_leg(leg, world.sites)
		look.leg_error[leg] = table->node->hides_errors ? 0 : table->error[leg];
	core_step(table->node,
		  (struct cmn_event){ .type = CMN_EV_KMOD, .log = table->log, .look = &look });
}

void module_tell(struct table *table)
{
	after(table, 0, tell_run);
}

static void write_acknowledge(struct table *table)
{
	struct mirror *mirror = table->mirror;

	table->is_writing = false;
	for_each_bit(nr, mirror->nodes)
		expect(!(world.node[nr].table[mirror - world.mirror].legs.current &
			 ~table->reached_legs), "I21",
		       "no node reads a leg that lacks an acknowledged write");
}

static void write_continue(struct table *table);

static void write_end(struct event *event)
{
	struct table *table = event->table;

	for_each_leg(leg, table->pending_legs & table->legs.written) {
		table->error[leg] = table->fault[leg];
		if (table->fault[leg])
			table->failed_legs |= leg_bit(leg);
		else
			table->reached_legs |= leg_bit(leg);
	}
	table->pending_legs = 0;
	if (table->failed_legs && !table->error_ms)
		table->error_ms = world.now_ms;
	if (table->failed_legs)
		module_tell(table);
	write_continue(table);
}

static void write_submit(struct event *event)
{
	struct table *table = event->table;
	uint64_t delay_ms = 0;

	table->pending_legs = table->legs.written & ~table->reached_legs;
	for_each_leg(leg, table->pending_legs) {
		uint64_t leg_ms = io_delay_ms(table, leg);

		delay_ms = leg_ms > delay_ms ? leg_ms : delay_ms;
	}
	after(table, delay_ms, write_end);
}

static void write_continue(struct table *table)
{
	uint32_t missing = table->legs.written & ~table->reached_legs;

	if (!table->is_writing || table->pending_legs || (missing & table->failed_legs))
		return;
	table->pending_legs = missing;
	if (missing)
		after(table, 0, write_submit);
	else
		write_acknowledge(table);
}

void module_legs_set(struct table *table, const struct kmod_legs *legs)
{
	table->legs = *legs;
	table->failed_legs &= legs->written & ~legs->retry;
	if (legs->joining)
		module_tell(table);
	write_continue(table);
}

void module_write(struct table *table, uint64_t delay_ms)
{
	if (table->is_writing)
		return;
	table->is_writing = true;
	table->reached_legs = 0;
	table->pending_legs = table->legs.written;
	after(table, delay_ms, write_submit);
}
