/* SPDX-License-Identifier: GPL-2.0-only */
/* test_pool_ownership [COUNT [FIRST]]: scenarios, and so many random runs, in pool_world.h. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "test/lib/tap.h"
#include "test/unit/pool_world.h"

enum { SEEDS = 150, FAULTS = 200, HEAL_MS = 20000 };
enum { MOVE_MAX_MS = 9 * POOL_STEP_MAX_MS + POOL_REQUEST_MAX_MS };
/* The two other nodes may each have their turn, and may each miss one question. */
enum { TURN_MAX_MS = 4 * OWNERSHIP_TENURE_MS + 500 };

static struct pool_node *const a = &world.node[0], *const b = &world.node[1];

static void counts_reset(void)
{
	for_each_pool_node(n) {
		n->longest_wait_ms = 0;
		n->starts = 0;
	}
}

/* The guest has run on node A for a while. */
static void guest_start(void)
{
	world_start(1);
	a->writes = true;
	world_run(2000);
	counts_reset();
}

static void test_migrations(void)
{
	guest_start();
	for (int move = 0; move < 100; move++) {
		a->writes = !a->writes;
		b->writes = !b->writes;
		world_run(1500);
	}
	IS_STR(world.violation, NULL, "a guest migrates 100 times");
	IS_INT(a->starts + b->starts, 100, "and the pool follows it once each time");
	OK(MAX(a->longest_wait_ms, b->longest_wait_ms) <= MOVE_MAX_MS,
	   "its I/O waits only for the steps and the lock");
}

static void test_two_writers(void)
{
	guest_start();
	b->writes = true;
	world_run(60000);
	IS_STR(world.violation, NULL, "two nodes write at once");
	OK(a->starts + b->starts <= 60, "the pool moves at most once a second");
	OK(MAX(a->longest_wait_ms, b->longest_wait_ms) <= OWNERSHIP_TENURE_MS + 300,
	   "and they take turns");
}

static void test_rare_writer(void)
{
	guest_start();
	for (int turn = 0; turn < 50; turn++) {
		b->writes = true;
		world_run(100);
		b->writes = false;
		world_run(3000);
	}
	OK(!world.violation && b->starts == 50 && b->longest_wait_ms <= MOVE_MAX_MS,
	   "a busy owner does not take the pool back before the other node has had it");
}

static void test_owner_is_undisturbed(void)
{
	guest_start();
	node_daemon_kill(a);
	world_run(5000);
	node_daemon_start(a);
	world_run(5000);
	IS_U64(a->longest_wait_ms, 0, "the owner's I/O continues while its daemon restarts");
	world.lacks_quorum = b->writes = true;
	world_run(10000);
	IS_U64(a->longest_wait_ms, 0, "and without quorum, although another node asks");
	world.lacks_quorum = false;
	world_run(500);
	IS_INT(b->starts, 1, "which gets the pool when quorum returns");
}

static void test_failing_node(enum pool_effect step, const char *name)
{
	guest_start();
	b->failing_steps = 1U << step;
	b->writes = true;
	world_run(120000);
	OK(!world.violation && a->starts <= 11 && a->longest_wait_ms <= 1500,
	   "a node that cannot %s gives the pool back, and seldom asks again", name);
	b->failing_steps = 0;
	world_run(HEAL_MS);
	OK(b->volume->acknowledged, "it writes once the fault has ended");
}

static void test_failed_commit(void)
{
	guest_start();
	a->failing_steps = 1U << POOL_COMMIT;
	b->writes = true;
	world_run(10000);
	OK(!world.violation && !b->starts, "an owner that has not committed keeps the pool");
	a->failing_steps = 0;
	node_pool_break(a);
	world_run(3000);
	OK(!world.violation && b->starts && ownership_is_released(&a->core) &&
	   a->volume->table == TABLE_ERROR, "a broken pool moves on, and its former volumes fail");
}

static void test_pool_stays(void)
{
	guest_start();
	a->core.is_full = b->writes = true;
	world_run(10000);
	IS_INT(b->starts, 0, "a full pool stays with its owner");
	a->core.is_full = false;
	node_pin(a, true);
	node_leave(a);
	world_run(10000);
	IS_INT(b->starts, 0, "so does one that is deactivated during a change");
	node_pin(a, false);
	world_run(500);
	OK(!world.violation && b->starts, "until that has ended");
}

static void test_pinned_pool_that_cannot_run(void)
{
	guest_start();
	node_pin(a, true);
	world_run(100);
	a->failing_steps = 1U << POOL_RUN;
	ownership_changed(&a->core);
	b->writes = true;
	world_run(10000);
	OK(a->has_pool && !b->starts, "a change keeps its pool even if a reload fails");
	node_pin(a, false);
	world_run(3000);
	OK(b->starts, "which moves on afterwards");
}

/* Mends one fault of @n, or all of them in several calls. */
static void node_mend(struct pool_node *n)
{
	if (n->is_fenced)
		node_boot(n);
	else if (n->is_down)
		node_fence(n);
	else if (!n->has_daemon)
		node_daemon_start(n);
	n->failing_steps = 0;
	n->fails_locks = false;
}

static void fault_inject(void)
{
	struct pool_node *n = &world.node[world_random(0, POOL_NODES - 1)];
	int choice = n->is_down ? 0 : world_random(0, 21);

	if (choice < 7)
		node_mend(n);
	else if (choice < 11)
		n->writes = !n->writes;
	else if (choice < 13)
		node_daemon_kill(n);
	else if (choice < 14)
		node_crash(n);
	else if (choice < 16)
		n->failing_steps = 1U << world_random(POOL_INSPECT, POOL_REMOVE);
	else if (choice < 18)
		node_pin(n, !n->core.is_pinned && !world_random(0, 1));
	else if (choice < 19)
		n->fails_locks = true;
	else if (choice < 20)
		node_pool_break(n);
	else
		world.lacks_quorum = !world_random(0, 3);
}

/* Most faults of interest fall into a move, which is short. */
static void fault_await(void)
{
	bool is_moving = false;

	for (int left_ms = world_random(0, 600); left_ms > 0 && !is_moving; left_ms -= 10) {
		world_run(10);
		for_each_pool_node(n)
			is_moving |= n->job.step != POOL_NONE;
	}
	world_run((uint64_t)world_random(0, 30));
}

/* Returns what went wrong, or NULL. */
static const char *random_run(uint64_t seed, int *starts)
{
	world_start(seed);
	for (int nr = 0; nr < FAULTS; nr++) {
		fault_inject();
		fault_await();
		for_each_pool_node(n)
			*starts += n->starts;
		counts_reset();
	}
	world.lacks_quorum = false;
	for_each_pool_node(n) {
		node_mend(n);
		node_mend(n);
		node_pin(n, false);
	}
	world_run(HEAL_MS);
	counts_reset();
	world_run(TURN_MAX_MS + 1000);
	for_each_pool_node(n) {
		if (n->longest_wait_ms > TURN_MAX_MS)
			return world.violation ?: "I/O waits although all faults have ended";
		node_leave(n);
	}
	world_run(1000);
	for_each_pool_node(n)
		if (n->has_pool || !ownership_is_released(&n->core))
			return world.violation ?: "a deactivation does not end";
	return world.violation;
}

static void test_random_runs(uint64_t first, uint64_t count)
{
	int failures = 0, starts = 0;

	for (uint64_t seed = first; seed < first + count && failures < 5; seed++) {
		const char *violation = random_run(seed, &starts);

		if (violation)
			printf("# %s; repeat: test_pool_ownership 1 %" PRIu64 "\n", violation,
			       seed);
		failures += violation != NULL;
	}
	OK(!failures && starts, "%" PRIu64 " runs with faults, in which the pool starts %d times",
	   count, starts);
}

int main(int argc, char **argv)
{
	test_migrations();
	test_two_writers();
	test_rare_writer();
	test_owner_is_undisturbed();
	test_failing_node(POOL_REWRITE, "write the superblock");
	test_failing_node(POOL_RUN, "run the volumes");
	test_failed_commit();
	test_pool_stays();
	test_pinned_pool_that_cannot_run();
	test_random_runs(argc > 2 ? strtoull(argv[2], NULL, 10) : 1,
			 argc > 1 ? strtoull(argv[1], NULL, 10) : SEEDS);
	return tap_done();
}
