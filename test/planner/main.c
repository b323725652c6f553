/* SPDX-License-Identifier: GPL-2.0-only */
/* main.c - planner [COUNT [FIRST]]: only these seeds, or by default all tests of the planner. */
#include "test/planner/node.h"

#define SEEDS		50U
#define SETTLE_MS	30000U
#define IDLE_MS		300000U

/* Returns the number of jobs and leg tests. */
static uint32_t idle_work(uint32_t mirrors, enum disk_state state, bool peer_lacks_legs)
{
	uint32_t work = 0;

	node_start(mirrors);
	node.repair_delay_s = 10;
	node.peer_lacks_legs = peer_lacks_legs;
	node.disk[0].state = state != DISK_OK || peer_lacks_legs ? DISK_FAILED : DISK_OK;
	node_run(node.now_ms + SETTLE_MS);
	node.disk[0].state = state;
	node_run(node.now_ms + SETTLE_MS);
	memset(node.starts, 0, sizeof(node.starts));
	node.leg_tests = 0;
	node_run(node.now_ms + IDLE_MS);
	for (uint32_t i = 0; i < JOB_KIND_COUNT; i++)
		work += node.starts[i];
	node_stop();
	if (*node.violation)
		OK(false, "%u idle mirrors: %s", mirrors, node.violation);
	return work + node.leg_tests;
}

static void idle_compare(const char *name, enum disk_state state, bool peer_lacks_legs)
{
	uint32_t few = idle_work(40, state, peer_lacks_legs);
	uint32_t many = idle_work(200, state, peer_lacks_legs);

	OK(many <= few, "idle, %s: %u jobs and leg tests with 40 mirrors, %u with 200", name, few,
	   many);
}

int main(int argc, char **argv)
{
	(void)setvbuf(stdout, NULL, _IOLBF, 0);
	if (argc > 1) {
		seeds_run(argc > 2 ? strtoull(argv[2], NULL, 10) : 1, strtoull(argv[1], NULL, 10));
		return tap_done();
	}
	traces_run();
	seeds_run(1, SEEDS);
	idle_compare("healthy", DISK_OK, false);
	idle_compare("degraded", DISK_FAILED, false);
	idle_compare("a PV refuses writes", DISK_READ_ONLY, false);
	idle_compare("another node lacks a PV", DISK_OK, true);
	return tap_done();
}
