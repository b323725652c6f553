/* SPDX-License-Identifier: GPL-2.0-only */
/* world.c - virtual time and chance. */
#include "test/sites/world.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

struct world world;

uint32_t draw(uint32_t count)
{
	world.random = world.random * 6364136223846793005u + 1442695040888963407u;
	return (uint32_t)(world.random >> 33) % count;
}

void trace(const char *fmt, ...)
{
	va_list args;

	if (!world.is_traced)
		return;
	printf("# %6" PRIu64 " ", world.now_ms);
	va_start(args, fmt);
	vprintf(fmt, args);
	va_end(args);
	putchar('\n');
}

void expect(bool holds, const char *rule, const char *text)
{
	if (holds)
		return;
	printf("# %s at %" PRIu64 " ms: expected that %s\n", rule, world.now_ms, text);
	printf("not ok - repeat: test/sites/test_sites 1 %" PRIu64 "\n", world.seed);
	exit(1);
}

struct event *event_add(struct node *node, uint64_t delay_ms, void (*run)(struct event *event))
{
	struct event *event = malloc(sizeof(*event)), **at = &world.events;

	CM_ASSERT(event);
	while (*at && (*at)->at_ms <= world.now_ms + delay_ms)
		at = &(*at)->next;
	*event = (struct event){ .next = *at, .at_ms = world.now_ms + delay_ms, .run = run,
				 .node = node, .life = node->life };
	*at = event;
	return event;
}

static void timer_run(struct event *event)
{
	if (event->at_ms < event->node->timer_ms)
		return;
	event->node->timer_ms = UINT64_MAX;
	core_step(event->node, (struct cmn_event){ .type = CMN_EV_TIMER });
}

void core_step(struct node *node, struct cmn_event ev)
{
	uint64_t due_ms;

	ev.now_ms = world.now_ms;
	cmn_step(node->cmn, &ev, daemon_emit, node);
	due_ms = cmn_deadline_ms(node->cmn);
	if (due_ms >= node->timer_ms)
		return;
	node->timer_ms = due_ms;
	event_add(node, due_ms > world.now_ms ? due_ms - world.now_ms : 0, timer_run);
}

void world_run(uint64_t duration_ms)
{
	uint64_t end_ms = world.now_ms + duration_ms;

	while (world.events && world.events->at_ms <= end_ms) {
		struct event *event = world.events;

		world.events = event->next;
		world.now_ms = event->at_ms;
		if (event->is_kernels || event->life == event->node->life)
			event->run(event);
		free(event);
	}
	world.now_ms = end_ms;
}

void world_free(void)
{
	for_each_bit(nr, world.nodes) {
		daemon_stop(&world.node[nr]);
		for_each_bit(mirror, world.mirrors)
			free(world.node[nr].table[mirror].persist);
	}
	for_each_bit(mirror, world.mirrors)
		for_each_leg(leg, world.sites)
			for (uint32_t page = 0; page < LOG_PAGES; page++)
				free(world.mirror[mirror].page[leg][page]);
	for (struct event *next; world.events; world.events = next) {
		next = world.events->next;
		free(world.events);
	}
	network_free();
}
