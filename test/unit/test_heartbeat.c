/* SPDX-License-Identifier: GPL-2.0-only */
/* The cores of cmirror-dlmd: single failures, then random ones. An argument sets the seed count. */
#include <stdlib.h>

#include "test/lib/tap.h"
#include "test/unit/heartbeat_sim.h"

#define ALL	0xfu
#define JOIN_MS	8000u

static struct heartbeat_sim *const sim = &heartbeat_sim;
static struct machine *const machine = heartbeat_sim.machine;

static void start_cluster(uint64_t seed, uint32_t count)
{
	sim_init(seed);
	for (uint32_t n = 0; n < count; n++)
		sim_boot(n);
	sim_run(JOIN_MS);
	for (uint32_t n = 0; n < count; n++)
		sim_join(&machine[n], 0, 0);
	sim_run(2000 + sim_random(2000));
}

/* They recover in time, and are still there much later. */
static bool survive(uint32_t machines)
{
	bool is_in_time;

	sim_run(DEAD_MS + 2000);
	is_in_time = sim_runs_on(0, machines);
	sim_run(2 * DEAD_MS);
	return is_in_time && sim_runs_on(0, machines);
}

enum fault { POWER, DISKS, MAJORITY, NETWORK, DAEMON, KERNEL, FAULTS };

static void inject(uint32_t n, enum fault fault)
{
	machine[n].is_up &= fault != POWER;
	machine[n].is_kernel_hung |= fault == KERNEL;
	if (fault == DISKS || fault == MAJORITY)
		machine[n].failed_regions = fault == DISKS ? 7 : 3;
	if (fault == NETWORK)
		sim->side = hb_bit(n);
	if (fault == DAEMON)
		sim_kill_daemon(&machine[n]);
}

static void test_single_failures(void)
{
	static const char *const names[] = {
		"power", "all disks", "most disks", "the network", "the daemon", "its kernel",
	};

	for (uint32_t i = 0; i < 3 * FAULTS; i++) {
		uint32_t n = i % 3;

		start_cluster(i, 3);
		inject(n, i / 3);
		OK(survive(7 & ~hb_bit(n)), "node %u loses %s: the others go on", n, names[i / 3]);
		sim->side = 0;
		sim_boot(n);
		sim_run(JOIN_MS);
		sim_join(&machine[n], 0, 0);
		sim_run(2000);
		OK(sim_runs_on(0, 7), "it rejoins without waiting for the dead time");
	}
	start_cluster(1, 2);
	inject(0, POWER);
	OK(survive(2), "a dead node does not win the tie between two");
	start_cluster(1, 3);
	for (uint32_t n = 0; n < 3; n++)
		machine[n].failed_regions = hb_bit(n);
	OK(survive(7), "each node loses another region: none is fenced");
	start_cluster(1, 3);
	machine[0].stopped_regions = 3;
	OK(survive(6), "a node whose o2hb is stopped fences itself");
}

static void report_first_node_fenced(void)
{
	sim->disk[0].record[9] = (struct hb_record){ .state = HB_JOINING, .ended_epoch = { 1 } };
	sim->disk[0].digest[9]++;
}

static void test_watchdogs(void)
{
	start_cluster(1, 3);
	machine[0].is_watchdog_broken = true;
	inject(0, DAEMON);
	sim_run(3 * DEAD_MS);
	OK(o2cb_member_epoch(&machine[1].member, 0) && !sim->violation,
	   "no recovery while the kernel of a node without daemon runs");
	start_cluster(1, 3);
	machine[0].member.own.has_watchdog = false;
	machine[0].is_watchdog_broken = true;
	sim_run(1000);
	inject(0, DAEMON);
	sim_run(2 * DEAD_MS);
	inject(0, DISKS);
	sim_run(DEAD_MS - HB_BEAT_MS);
	inject(0, POWER);
	OK(survive(6), "without a watchdog, recovery waits for o2hb's own timeout");
	start_cluster(1, 3);
	machine[0].resets_late = true;
	o2cb_member_fence(&machine[0].member, O2CB_REQUESTED);
	sim_run(O2CB_TICK_MS);
	inject(0, DISKS);
	OK(survive(6), "a node that announces its reset gets the time for it");
	start_cluster(1, 3);
	inject(0, POWER);
	report_first_node_fenced();
	sim_run(1500);
	OK(sim_runs_on(0, 6), "another node's proof starts the recovery");
	start_cluster(1, 3);
	report_first_node_fenced();
	machine[0].was_member = false;
	machine[1].is_up = machine[2].is_up = false;
	sim_run(1000);
	IS_INT(machine[0].member.cause, O2CB_DECLARED_FENCED, "a paused node resets");
}

static void split_corosync(uint32_t side, uint32_t quorate)
{
	for (uint32_t n = 0; n < MACHINES; n++) {
		struct quorum_state *state = &machine[n].member.corosync.state;

		*state = (struct quorum_state){ .own_id = 9 - n };
		state->is_quorate = quorate & hb_bit(n);
		for (uint32_t other = 0; other < MACHINES; other++)
			if (!((side >> n ^ side >> other) & 1))
				state->member[state->count++] = 9 - other;
	}
}

static void start_corosync(uint32_t count, uint32_t users)
{
	start_cluster(sim->random, count);
	split_corosync(ALL, ALL);
	for (uint32_t n = 0; n < count; n++)
		machine[n].member.corosync.users = users;
	sim_run(3000);
}

static void test_corosync(void)
{
	unsigned int starts;

	start_corosync(3, 6);
	split_corosync(1, 6);
	OK(survive(7), "corosync does not matter to a node without a service that needs it");
	start_corosync(3, 7);
	split_corosync(1, 6);
	starts = sim->starts;
	sim_run(O2CB_TICK_MS);
	OK(!machine[1].space[0].is_running, "locking stops when a node drops out of corosync");
	sim_join(&machine[1], 1, 0);
	sim_run(DEAD_MS / 2);
	IS_INT(sim->starts, starts, "no lockspace starts before it is fenced");
	OK(survive(6), "then the others go on");
	start_corosync(3, 7);
	split_corosync(4, 4);
	sim_run(O2CB_TICK_MS);
	split_corosync(ALL, ALL);
	OK(survive(4), "after a merge, the side that had lost quorum is still fenced");
	start_corosync(2, 3);
	inject(0, POWER);
	split_corosync(1, 3);
	OK(survive(2), "a dead node does not win although corosync misses it at once");
}

static void test_partitions(void)
{
	for (uint32_t side = 1; side < ALL; side += 2) {
		start_cluster(side, MACHINES);
		sim->side = side;
		OK(survive(side == 1 ? ALL - 1 : side), "split %x: size, then lowest node", side);
		start_corosync(MACHINES, ALL);
		sim->side = side;
		split_corosync(side, ALL - side);
		OK(survive(ALL - side), "split %x: corosync's quorum comes first", side);
	}
	start_cluster(1, 3);
	sim->side = 1;
	sim_run(DEAD_MS / 3);
	sim->side = 0;
	OK(survive(7), "a short partition fences no node");
	start_cluster(1, 2);
	sim->side = 1;
	sim_boot(0);
	OK(survive(2) && machine[0].member.phase == O2CB_CLAIMING, "a boot without network waits");
}

static void test_refusals(void)
{
	start_cluster(1, 2);
	sim_boot(2)->member.self = 1;
	sim_boot(3)->member.own.dead_ms += HB_BEAT_MS;
	OK(survive(3), "misconfigured nodes do not disturb the members");
	IS_INT(machine[2].member.cause, O2CB_DUPLICATE_NUMBER, "a duplicate number is refused");
	IS_INT(machine[3].member.cause, O2CB_UNEQUAL_THRESHOLD, "so is another threshold");
	sim_join(&machine[0], 1, 5);
	sim_run(1000);
	sim_join(&machine[1], 1, 0);
	sim_run(1000);
	OK(machine[1].space[1].was_refused && sim_runs_on(1, 1), "so is a join without the region");
}

static void test_interrupted_joins(void)
{
	sim_init(1);
	for (uint32_t n = 0; n < 2; n++) {
		sim->disk[n].record[n] =
			(struct hb_record){ .state = HB_MEMBER, .epoch = 1, .dead_ms = DEAD_MS };
		sim->disk[2].record[n] = sim->disk[!n].record[n] =
			(struct hb_record){ .state = HB_JOINING, .epoch = 1, .dead_ms = DEAD_MS };
		sim_boot(n)->failed_regions = hb_bit(n);
	}
	sim_run(JOIN_MS);
	for (uint32_t n = 0; n < 2; n++)
		sim_join(&machine[n], 0, 0);
	OK(survive(3), "two nodes join although each has seen only the other's interrupted join");
}

static void test_groups(void)
{
	const struct o2cb_group *group = machine[0].group;
	unsigned int starts;

	start_cluster(1, 3);
	sim_leave(&machine[2], 0);
	sim_run(1000);
	starts = sim->starts;
	machine[2].stopped_regions = 1;
	sim_run(3000);
	IS_INT(group[0].node[2].change, O2CB_NODE_LEFT, "a node leaves a region cleanly");
	OK(group[0].members == 3 && group[1].members == 7, "and stays in the other");
	machine[2].stopped_regions = 0;
	sim_run(3000);
	IS_INT(group[0].node[2].change, O2CB_NODE_RETURNED, "it returns");
	machine[2].failed_regions = 1;
	sim_run(DEAD_MS + 1000);
	OK(group[0].node[2].change == O2CB_NODE_FAILED && group[1].members == 7, "it fails in one");
	sim_boot(2);
	sim_run(DEAD_MS + JOIN_MS);
	IS_INT(group[1].node[2].change, O2CB_NODE_REBOOTED, "it reboots");
	o2cb_member_leave(&machine[2].member);
	sim_run(1100);
	OK(group[1].node[2].change == O2CB_NODE_LEFT && !o2cb_member_epoch(&machine[0].member, 2),
	   "it leaves the cluster without the dead time");
	IS_INT(sim->starts, starts, "none of this recovers a lockspace that it is not in");
}

static void test_withdrawal(void)
{
	start_cluster(1, MACHINES);
	sim_leave(&machine[3], 0);
	sim_run(1000);
	IS_INT(sim->replays, 0, "a clean leave replays no journal");
	sim_withdraw(&machine[0], 0);
	sim_join(&machine[3], 0, 0);
	sim_run(1000);
	OK(sim_runs_on(0, 14) && sim->replays == 2, "a withdrawal does, and does not fail a join");
	sim_join(&machine[0], 0, 0);
	OK(survive(ALL), "the node can join again");
	for (uint32_t n = 0; n < MACHINES; n++)
		sim_withdraw(&machine[n], 0);
	sim_run(1000);
	machine[2].control.can_recover = false;
	for (uint32_t n = 0; n < MACHINES; n++)
		sim_join(&machine[n], 0, 0);
	OK(survive(ALL), "so can all, after they have withdrawn together");
	sim_withdraw(&machine[0], 0);
	OK(survive(14) && !machine[0].is_up, "beside an older member, a withdrawal is a reset");
}

static void test_rejoin_after_withdrawal(void)
{
	start_cluster(1, MACHINES);
	machine[1].is_recovery_stalled = true;
	sim_withdraw(&machine[0], 0);
	sim_run(2000);
	sim_join(&machine[0], 0, 0);
	sim_run(2000);
	OK(sim_runs_on(0, 14), "a withdrawn node waits until every kernel has removed it");
	machine[1].is_recovery_stalled = false;
	sim_run(2000);
	sim_join(&machine[0], 0, 0);
	OK(survive(ALL), "and can then join again");
}

static void reboot_stopped(uint32_t n)
{
	const struct machine *m = &machine[n];

	if (!m->is_up || (!m->watchdog_ms && (m->is_daemon_dead || m->is_kernel_hung ||
					      m->member.phase > O2CB_MEMBER)))
		sim_boot(n)->resets_late = sim_random(2);
}

static void random_event(uint32_t rarity)
{
	uint32_t n = sim_random(MACHINES), choice = sim_random(rarity);
	struct machine *m = &machine[n];

	if (choice < FAULTS) {
		inject(n, choice);
	} else if (choice < 12) {
		m->failed_regions = sim_random(8);
	} else if (choice < 14) {
		sim->side = sim_random(ALL);
	} else if (choice < 20 && !control_count(&m->control)) {
		o2cb_member_leave(&m->member);
	} else if (choice % 16 == 0) {
		sim->side = m->failed_regions = 0;
		m->is_kernel_hung = false;
	} else if (choice % 16 == 1) {
		reboot_stopped(n);
	} else if (choice % 8 == 3) {
		sim_withdraw(m, sim_random(SPACES));
	} else if (choice % 2) {
		sim_leave(m, sim_random(SPACES));
	} else {
		sim_join(m, sim_random(SPACES), 0);
	}
}

static void run_seed(uint32_t seed)
{
	uint32_t rarity = 300u << seed % 4;

	sim_init(seed);
	sim->delay_ms = 250u << sim_random(6);
	sim->loss_percent = sim_random(30);
	for (uint32_t n = 0; n < MACHINES; n++)
		sim_boot(n)->control.can_recover = n || seed % 5;
	for (int i = 0; i < 1200; i++) {
		random_event(rarity);
		sim_run(sim_random(200));
	}
	sim->side = sim->delay_ms = sim->loss_percent = 0;
	for (uint32_t i = 0; i < 70; i++) {
		machine[i % MACHINES].failed_regions = 0;
		reboot_stopped(i % MACHINES);
		sim_join(&machine[i % MACHINES], 0, 0);
		sim_run(1000);
	}
	if (!sim->violation && !sim_runs_on(0, ALL))
		sim->violation = "the cluster does not settle";
}

int main(int argc, char **argv)
{
	uint32_t seeds = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 100, seed = 0;
	unsigned int starts = 0, resets = 0;

	test_single_failures();
	test_watchdogs();
	test_partitions();
	test_corosync();
	test_refusals();
	test_interrupted_joins();
	test_groups();
	test_withdrawal();
	test_rejoin_after_withdrawal();
	do {
		run_seed(++seed);
		starts += sim->starts;
		resets += sim->resets;
	} while (seed < seeds && !sim->violation);
	IS_STR(sim->violation, NULL, "random failures, up to seed %u", seed);
	OK(starts > 20 * seed && resets > seed, "%u recoveries, %u resets", starts, resets);
	return tap_done();
}
