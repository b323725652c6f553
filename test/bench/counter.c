/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * counter.c - plays one story in a fleet (fleet.h), and prints what each part of it has cost: a
 * line "WHAT COUNT..." in the columns of HEAD, all divided by how often it was done.
 *
 * usage: counter STORY NODES MIRRORS REGIONS
 *   life     activation node by node, a node's death with 100 marks, resync, deactivation
 *   scale    for very many: activation, memory, a new view, a death with 100 marks side by side
 *   marks    writes of node 1 to the first mirror: cold ones, hot ones, the clears long after.
 *            Under callgrind the first two get a profile each
 *   resync   of the first mirror, from the start
 *   memory   "memory BYTES": what the core of one node has taken, with its files in /run
 */
#include <inttypes.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include <valgrind/callgrind.h>

#include "lib/core/cmn.h"
#include "test/fleet/fleet.h"

#define HEAD "# what\trequests\tmsgs\tmsg_bytes\tpage_writes\tpage_reads\tleg_flushes\tcopied"
#define REGION_SIZE_SECT 1024u
#define MARKS		1000u	/* and so many regions at least */
#define DEAD_MARKS	100u
#define IDLE_MS		20000u	/* marks are gone then */

static struct fleet_shape shape = { .region_size_sect = REGION_SIZE_SECT, .is_in_sync = true };
static struct fleet *fleet;

static void say(const char *what, uint64_t times)
{
	struct fleet_counts c = fleet_take_counts(fleet);
	const uint64_t column[] = { c.requests,   c.msgs,        c.msg_bytes,     c.page_writes,
				    c.page_reads, c.leg_flushes, c.copied_regions };

	printf("%s", what);
	for (size_t i = 0; i < CM_ARRAY_COUNT(column); i++)
		printf("\t%.10g", (double)column[i] / (double)times);
	printf("\n");
}

static void each_mirror(void (*act)(struct fleet *, uint32_t, uint32_t), uint32_t first_nodeid,
			uint32_t last_nodeid)
{
	for (uint32_t id = first_nodeid; id <= last_nodeid; id++)
		for (uint32_t mirror = 0; mirror < shape.mirror_count; mirror++)
			act(fleet, id, mirror);
}

static void begin(uint32_t active_count)
{
	fleet = fleet_create(&shape);
	each_mirror(fleet_activate, 1, active_count);
	(void)fleet_take_counts(fleet);
}

/* Spread over all of the mirror, and so over all pages of a slot. */
static void write_regions(uint32_t nodeid, uint32_t mirror, uint32_t count)
{
	for (uint64_t i = 0; i < count; i++) {
		fleet_mark(fleet, nodeid, mirror, i * shape.region_count / count);
		fleet_clear(fleet, nodeid, mirror, i * shape.region_count / count);
	}
}

/* The one that dies is the coordinator: that costs most. */
static void story_life(void)
{
	uint32_t last = shape.node_count;

	puts(HEAD);
	begin(0);
	each_mirror(fleet_activate, 1, 1);
	say("first-activation", shape.mirror_count);
	each_mirror(fleet_activate, 2, last - 1);
	(void)fleet_take_counts(fleet);
	each_mirror(fleet_activate, last, last);
	say("last-activation", shape.mirror_count);
	for (uint32_t mirror = 0; mirror < shape.mirror_count; mirror++)
		write_regions(1, mirror, DEAD_MARKS);
	(void)fleet_take_counts(fleet);
	fleet_kill(fleet, 1);
	say("death", shape.mirror_count);
	for (uint32_t mirror = 0; mirror < shape.mirror_count; mirror++)
		fleet_resync(fleet, mirror);
	say("resync-after-death", shape.mirror_count);
	each_mirror(fleet_deactivate, 2, last);
	say("deactivation", (uint64_t)shape.mirror_count * (last - 1));
}

static void count_writes(const char *what)
{
	CALLGRIND_ZERO_STATS;
	write_regions(1, 0, MARKS);
	CALLGRIND_DUMP_STATS_AT(what);
	say(what, MARKS);
}

static void story_marks(void)
{
	puts(HEAD);
	begin(shape.node_count);
	count_writes("cold-write");
	count_writes("hot-write");
	fleet_wait(fleet, IDLE_MS);
	say("late-clears", MARKS);
}

static void story_resync(void)
{
	puts(HEAD);
	shape.is_in_sync = false;
	begin(shape.node_count);
	fleet_resync(fleet, 0);
	say("resync", shape.region_count);
}

static size_t taken_bytes(void)
{
	struct mallinfo2 info = mallinfo2();

	return info.uordblks + info.hblkhd;
}

static void say_memory(size_t before_bytes)
{
	printf("# what\tbytes\nmemory\t%zu\n", (taken_bytes() - before_bytes) / shape.node_count);
}

static void story_memory(void)
{
	size_t before_bytes = taken_bytes();

	begin(shape.node_count);
	say_memory(before_bytes);
}

/*
 * The bitmaps of 64 nodes with 1000 mirrors are 40 GB of zeros. Pages of the heap from @at on that
 * are all zero go back to the kernel, which changes nothing in them. Returns the end of the heap.
 */
static uint8_t *zeros_give_back(uint8_t *at)
{
	size_t page_bytes = (size_t)getpagesize();
	uint8_t *end = sbrk(0), *run;

	at += -(uintptr_t)at % page_bytes;
	while (at + page_bytes <= end) {
		run = at;
		while (at + page_bytes <= end && !*at && !memcmp(at, at + 1, page_bytes - 1))
			at += page_bytes;
		CM_ASSERT(at == run || !madvise(run, (size_t)(at - run), MADV_DONTNEED));
		at += page_bytes;
	}
	return end;
}

static void story_scale(void)
{
	size_t before_bytes = taken_bytes();
	uint8_t *heap = sbrk(0);

	CM_ASSERT(mallopt(M_MMAP_MAX, 0));
	puts(HEAD);
	begin(0);
	for (uint32_t mirror = 0; mirror < shape.mirror_count; mirror++) {
		for (uint32_t id = 1; id <= shape.node_count; id++)
			fleet_activate(fleet, id, mirror);
		heap = zeros_give_back(heap);
	}
	say("activation", (uint64_t)shape.mirror_count * shape.node_count);
	fleet_view_begin(fleet);
	fleet_wait(fleet, 0);
	say("new-view", shape.mirror_count);
	for (uint32_t mirror = 0; mirror < shape.mirror_count; mirror++)
		for (uint64_t region_nr = 0; region_nr < DEAD_MARKS; region_nr++)
			fleet_mark(fleet, 1, mirror, region_nr);
	(void)fleet_take_counts(fleet);
	fleet_kill(fleet, 1);
	say("death", shape.mirror_count);
	for (uint32_t mirror = 0; mirror < shape.mirror_count; mirror++)
		CM_ASSERT(fleet_status(fleet, shape.node_count, mirror).in_sync_count ==
			  shape.region_count - DEAD_MARKS);
	say_memory(before_bytes);
}

static uint64_t number(const char *text, const char *what, uint64_t least, uint64_t most)
{
	char *end;
	uint64_t value = strtoull(text, &end, 10);

	if (*text && !*end && value >= least && value <= most)
		return value;
	fprintf(stderr, "counter: %s: %" PRIu64 " to %" PRIu64 ", not '%s'\n", what, least, most,
		text);
	exit(2);
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*play)(void);
		uint32_t nodes_min;
	} story[] = {
		{ "life", story_life, 2 },
		{ "scale", story_scale, 2 },
		{ "marks", story_marks, 1 },
		{ "resync", story_resync, 1 },
		{ "memory", story_memory, 1 },
	};

	for (size_t i = 0; argc == 5 && i < CM_ARRAY_COUNT(story); i++) {
		if (strcmp(argv[1], story[i].name))
			continue;
		shape.node_count = (uint32_t)number(argv[2], "nodes", story[i].nodes_min,
						    FLEET_NODES_MAX);
		shape.mirror_count = (uint32_t)number(argv[3], "mirrors", 1, CML_LOGS_MAX);
		shape.region_count = number(argv[4], "regions", MARKS, DISK_REGIONS_MAX);
		story[i].play();
		return fflush(stdout) ? 1 : 0;
	}
	fprintf(stderr, "usage: counter life|scale|marks|resync|memory NODES MIRRORS REGIONS\n");
	return 2;
}
