/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * heartbeat_sim.h - machines that run the pure cores of cmirror-dlmd, with models of the disks, the
 * network, o2hb, the watchdog and fs/dlm. A test sets the faults. After a violation nothing runs.
 */
#ifndef CM_TEST_HEARTBEAT_SIM_H
#define CM_TEST_HEARTBEAT_SIM_H

#include "daemons/cmirror-dlmd/control.h"
#include "lib/cluster/o2cb_group.h"

#define MACHINES	4u
#define REGIONS		3u
#define SPACES		2u
#define DEAD_MS		14000u
#define STEP_MS		50u

struct kernel_space {
	bool exists, is_joined, is_running, was_refused;
	uint64_t stopped_at, started_at;	/* in the order of all events */
	uint64_t member[MACHINES];		/* epoch and join version */
	uint64_t dirty[MACHINES];		/* the same, of a member that has withdrawn */
	uint32_t removed, replayed;		/* by starts that the kernel may have discarded */
	uint64_t applied_ms;			/* when its recovery thread takes the last start */
};

struct disk_io {
	enum { IO_IDLE, IO_READING, IO_READ, IO_WRITING } stage;
	uint64_t due_ms, beat_ms, generation;
	struct hb_sample sample;
	struct hb_record record;
};

struct machine {
	/* Faults and settings; a boot clears them. */
	uint32_t failed_regions, stopped_regions;	/* I/O fails; o2hb was stopped */
	bool is_daemon_dead, is_kernel_hung, is_watchdog_broken;
	bool is_recovery_stalled;
	bool resets_late;	/* the daemon hangs instead, and is killed at the last moment */

	bool is_up, was_member;
	uint64_t tick_ms, watchdog_ms;
	uint32_t connected;
	struct o2cb_member member;
	struct o2cb_exchange exchange;
	struct o2cb_group group[REGIONS];
	struct control control;
	struct kernel_space space[SPACES];
	struct disk_io io[REGIONS];
};

struct heartbeat_sim {
	uint32_t side;				/* these machines cannot reach the others */
	uint32_t delay_ms, loss_percent;	/* of some disk I/O and datagrams */
	uint64_t now_ms, random, events;
	unsigned int starts, resets, replays;
	const char *violation;
	struct machine machine[MACHINES];
	struct hb_sample disk[REGIONS];
};

extern struct heartbeat_sim heartbeat_sim;

void sim_init(uint64_t seed);
uint32_t sim_random(uint32_t limit);
/* Machine N gets node number N. Returns it, so that a test can change its configuration. */
struct machine *sim_boot(uint32_t n);
void sim_kill_daemon(struct machine *m);
/* These three do nothing if the machine is not in a state for it. */
void sim_join(struct machine *m, uint32_t space, uint64_t region_id);
void sim_leave(struct machine *m, uint32_t space);
void sim_withdraw(struct machine *m, uint32_t space);
void sim_run(uint32_t ms);
/* Does the lockspace run on all of these machines, with exactly these members? */
bool sim_runs_on(uint32_t space, uint32_t machines);

#endif
