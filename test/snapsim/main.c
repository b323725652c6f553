/* SPDX-License-Identifier: GPL-2.0-only */
/* snapsim [SEEDS [FIRST]]: chooses a cluster and its faults from each seed, and runs them. */
#include "test/snapsim/snapsim.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "test/lib/tap.h"

#define DEFAULT_SEEDS	1000u
#define FAULTY_STEPS	16000u
#define SETTLE_STEPS	100000u

enum fault { KILL, CRASH, PARTITION, STOP, POWER_CUT, DISCONNECT, EXTEND, BREAK_PATH, FAULTS };

struct world world;

static struct schedule {
	uint32_t fault_interval, repair_interval, fault_kinds;
	uint32_t stalled;	/* a bit for each part of each node */
} schedule;

/* How often each fault hit a server in each step of a copy (0) or a metadata write (1). */
static uint64_t coverage[FAULTS][2][IO_STEPS];
static uint64_t outcomes[SNAP_CAUSE_COUNT], saved_by_extension;

void violation(const char *rule)
{
	OK(false, "%s (step %" PRIu64 "; repeat: snapsim 1 %" PRIu64 ")", rule, world.step,
	   world.seed);
	exit(tap_done());
}

uint32_t random_below(uint32_t limit)
{
	world.random = world.random * 6364136223846793005ull + 1442695040888963407ull;
	return (uint32_t)((world.random >> 32) * limit >> 32);
}

static struct node *random_node(void)
{
	return &world.node[random_below(world.node_end - world.node)];
}

/* An extension needs csnapd everywhere, and reaches a node that loses it through the metadata. */
static void load_store_size(struct node *node)
{
	node->store_chunks = world.store_chunks;
	if (daemon_runs(node))
		CHECK(!snap_resize(node->daemon.core, node->store_chunks * world.chunk_sect, NULL),
		      "a store can grow");
}

static void extend_store(uint32_t most_chunks)
{
	for_each_node(node)
		if (node->awaits_fencing || !node->kernel.server ||
		    daemon_status(node).member_count != world.node_end - world.node)
			return;
	world.store_chunks += random_below(MIN(most_chunks,
					       world.origin_chunks + 17 - world.store_chunks));
}

/* clvmd looks at the store. Its refusals can be outdated, or concern a store that has room. */
static void monitor(const struct node *node)
{
	struct snap_status status = daemon_status(node);
	bool is_refused = world.extension == EXTENSION_REFUSED ||
			  (world.extension == EXTENSION_COMES && world.may_invalidate);

	if (status.role != SNAP_SERVER)
		return;
	world.has_waited |= status.is_full;
	snap_overflow(node->daemon.core, status.store_chunks - (status.is_full && !is_refused));
	if (status.is_full && world.extension == EXTENSION_COMES)
		extend_store(world.origin_chunks / 2);
}

static void power_off(struct node *node)
{
	kernel_disconnect(node);
	daemon_forget(node);
	memset(&node->kernel, 0, sizeof(node->kernel));
	node->is_up = false;
	node->awaits_fencing = true;
	cluster_leave(node);
}

static void break_path(struct node *victim)
{
	enum path path = random_below(PATH_KINDS);
	bool is_array = !random_below(4);

	if (world.is_patient && path == PATH_HANGS)
		path = PATH_OK;
	world.may_invalidate |= !world.is_patient && path != PATH_OK && path != PATH_CUT_OFF &&
				path != PATH_YIELDS;
	for_each_node(node)
		if (is_array || node == victim)
			node->path = path;
}

static void inject(enum fault fault, struct node *victim)
{
	if (fault == KILL && daemon_runs(victim)) {
		daemon_kill(victim);
	} else if (fault == CRASH) {
		power_off(victim);
	} else if (fault == PARTITION) {
		victim->awaits_fencing = true;
		cluster_new_view();
	} else if (fault == STOP && daemon_runs(victim)) {
		snap_stop(victim->daemon.core);
	} else if (fault == POWER_CUT) {
		for_each_node(node)
			power_off(node);
		disk_power_cut();
		disk_check();
	} else if (fault == DISCONNECT) {
		kernel_disconnect(victim);
	} else if (fault == BREAK_PATH) {
		break_path(victim);
	}
}

static void random_fault(void)
{
	struct node *victim = random_node();
	enum fault fault = random_below(FAULTS);

	if (!(schedule.fault_kinds >> fault & 1))
		return;
	if (fault == EXTEND) {
		extend_store(UINT32_MAX);
		return;
	}
	if (world.lock_holder && random_below(3))
		victim = world.lock_holder;
	for (uint32_t i = 0; i <= SNAP_COPIES_MAX; i++) {
		const struct io *io = &victim->daemon.io[i];

		if (io->effect.type != SNAP_FX_READ)
			coverage[fault][io->effect.type == SNAP_FX_WRITE][io->step]++;
	}
	for_each_node(node)
		load_store_size(node);
	inject(fault, victim);
}

static void repair(struct node *node)
{
	if (node->awaits_fencing) {
		power_off(node);
		cluster_unlock(node);
		node->awaits_fencing = false;
	} else if (!node->daemon.core && !node->daemon.is_member) {
		node->is_up = true;
		load_store_size(node);
		daemon_start(node);
	} else if (!random_below(8)) {
		load_store_size(node);
	}
}

static void step(bool with_load)
{
	static void (*const parts[])(struct node *) = { cluster_step, daemon_step, kernel_step };
	struct node *node = random_node();
	uint32_t part = random_below(3);

	world.step++;
	if (!random_below(schedule.repair_interval))
		repair(node);
	if (!random_below(64))
		monitor(node);
	if (!node->is_up || (schedule.stalled >> (node->id * 3 + part) & 1))
		return;
	if (with_load && !random_below(6))
		kernel_submit(node);
	parts[part](node);
}

static void create_world(uint64_t seed)
{
	world = (struct world){ .seed = seed, .random = seed * 0x9e3779b97f4a7c15ull };
	world.node_end = world.node + 1 + random_below(NODES_MAX);
	world.both_sides_quorate = random_below(2);
	world.is_patient = !random_below(3);
	world.has_slow_reads = !random_below(4);
	world.op_chunks_max = random_below(4) ? OP_CHUNKS_MAX : 1;
	world.chunk_sect = random_below(4) ? 8 : 16;
	world.origin_chunks = CHUNKS_MAX / 2 + random_below(CHUNKS_MAX / 2);
	world.store_chunks = world.origin_chunks + 8;
	if (!random_below(4)) {
		/* Too small, and often with a metadata area near its end. */
		world.store_chunks = random_below(2) ? 256 + random_below(5) :
						       3 + random_below(world.origin_chunks);
		world.extension = random_below(EXTENSION_KINDS);
		world.may_invalidate = world.extension != EXTENSION_COMES;
	}
	for (uint32_t i = 0; i < world.origin_chunks; i++)
		world.origin[i] = world.snapshot[i] = ++world.last_value;
	for_each_node(node)
		node->id = node - world.node + 1;
	disk_reset();

	schedule.fault_interval = 100u << random_below(5);
	schedule.repair_interval = 4u << random_below(6);
	schedule.fault_kinds = random_below(1u << FAULTS);
}

/* A node whose csnapd is stuck in a hung store cannot reconnect its kernel. */
static bool has_settled(void)
{
	for_each_node(node) {
		if (!node->is_up || node->awaits_fencing)
			return false;
		if (daemon_status(node).role == SNAP_LEAVING && node->path == PATH_HANGS)
			continue;
		if (!daemon_runs(node) || !kernel_is_idle(node))
			return false;
	}
	return true;
}

static void settle(void)
{
	struct node *survivor = random_node();
	bool array_hangs = true;

	/* Errors stay, and so does a hung array. A single hung path ends in errors. */
	for_each_node(node)
		array_hangs &= node->path == PATH_HANGS;
	for_each_node(node)
		if (node->path == PATH_HANGS && !array_hangs)
			node->path = PATH_FAILS;
	/* One working node must be enough. */
	for_each_node(node)
		if (world.is_patient || node->path == PATH_CUT_OFF || node->path == PATH_YIELDS)
			survivor->path = PATH_OK;
	schedule.stalled = 0;
	while (!has_settled()) {
		CHECK(world.step < FAULTY_STEPS + SETTLE_STEPS, "all I/O ends after the faults");
		for (uint32_t i = 0; i < 100; i++)
			step(false);
	}
	disk_check();
}

static void run(uint64_t seed)
{
	enum snap_cause cause;

	create_world(seed);
	while (world.step < FAULTY_STEPS) {
		if (!random_below(schedule.fault_interval))
			for (uint32_t burst = random_below(4) ? 1 : 4; burst; burst--)
				random_fault();
		if (!random_below(300))
			schedule.stalled = 1u << random_below(20);
		step(true);
	}
	settle();
	cause = daemon_status(world.node).cause;
	CHECK(cause < SNAP_CAUSE_BAD_MAGIC, "no crash damages the store");
	outcomes[cause] += daemon_runs(world.node);
	saved_by_extension += world.has_waited && !world.may_invalidate;
	for_each_node(node)
		daemon_forget(node);
}

static void check_coverage(void)
{
	uint64_t fewest = UINT64_MAX;

	for (uint32_t fault = KILL; fault <= POWER_CUT; fault++)
		for (uint32_t kind = 0; kind < 2; kind++)
			for (uint32_t at = IO_ISSUED; at < IO_STEPS; at++)
				if (coverage[fault][kind][at] < fewest)
					fewest = coverage[fault][kind][at];
	OK(fewest, "each fault hit a server in each step of a copy-out, at least %" PRIu64 " times",
	   fewest);
	OK(saved_by_extension, "in %" PRIu64 " runs, an extension saves a full store",
	   saved_by_extension);
	for (enum snap_cause cause = SNAP_CAUSE_NONE; cause <= SNAP_CAUSE_ORIGIN_ERROR; cause++)
		OK(outcomes[cause], "%" PRIu64 " runs end with: %s", outcomes[cause],
		   snap_cause_text(cause));
}

int main(int argc, char **argv)
{
	uint64_t seeds = argc > 1 ? strtoull(argv[1], NULL, 10) : DEFAULT_SEEDS;
	uint64_t first = argc > 2 ? strtoull(argv[2], NULL, 10) : 1;

	if (argc > 3 || !seeds || !first) {
		(void)fputs("usage: snapsim [SEEDS [FIRST]]\n", stderr);
		return 2;
	}
	for (uint64_t seed = first; seed < first + seeds; seed++)
		run(seed);
	OK(world.seed == first + seeds - 1, "%" PRIu64 " seeds keep all rules", seeds);
	if (seeds >= DEFAULT_SEEDS)
		check_coverage();
	return tap_done();
}
