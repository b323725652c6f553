/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * script.h - the steps of which scripted failures are made, and the goals that they await.
 *
 * Each function that waits returns false if the run is over.
 */
#ifndef CM_TEST_SIM_SCRIPT_H
#define CM_TEST_SIM_SCRIPT_H

#include "test/sim/degraded.h"

#define POLL_US		(100 * US_MS)
#define PROGRESS_MAX_US	(40 * US_S)	/* with fencing, and requests that the kernel repeats */
#define HEAL_MAX_US	(300 * US_S)

/* What each of some nodes must reach. */
struct goal {
	const char *rule, *text;
	bool (*is_reached)(const struct sim_node *nd, uint64_t arg);
	uint64_t limit_us;
};

extern const struct goal notices, purges, forgets, marks, joins, writes, drops, decides,
	takes_back, shuts_out, heals, tries, leaves;

bool await(struct sim *s, uint32_t nodes, const struct goal *goal, uint64_t arg);
bool linger(struct sim *s);
bool await_degraded(struct sim *s, uint32_t nodes, uint32_t leg);
bool await_healthy(struct sim *s);
void boot_at(struct sim *s, uint32_t nodes, uint64_t at_us);
void keep_off(struct sim *s, uint32_t nodes);
void want_active(struct sim *s, uint32_t nodes);
bool stop_all(struct sim *s);
bool await_refusal(struct sim *s, uint32_t nr, enum leg_refusal expected);
void show_only(struct sim *s, uint32_t legs);
bool pause_s(struct sim *s, uint64_t seconds);
void daemon_restart(struct sim_node *nd, uint64_t after_us);
void daemons_restart(struct sim *s, uint32_t nodes, uint64_t after_us);
bool deactivate(struct sim *s);
bool start_without(struct sim *s, uint32_t leg);
bool start_forced(struct sim *s, uint32_t leg);

/* ---- scenarios.c: scripts for both kinds of log ---- */
bool daemons_restart_in_copy(struct sim *s);
bool restart_read_only(struct sim *s, uint32_t leg);
bool marks_lag(struct sim *s);

/* ---- core_scenarios.c ---- */
bool core_restart(struct sim *s, uint32_t leg);
bool core_metadata(struct sim *s, uint32_t leg);

#endif
