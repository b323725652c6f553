/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * world.h - a simulated cluster with several mirrors of one VG, for the site decision.
 *
 * The cores are real. The network, locks, log copies and the module's handling of failed legs are
 * modelled, with random delays. Data and dirty bits are not: test/sim has those, for one mirror.
 * Nodes and mirrors count from 0, and names in the plural are masks.
 */
#ifndef CM_TEST_SITES_WORLD_H
#define CM_TEST_SITES_WORLD_H

#include "lib/core/cmn.h"

#define NODES_MAX	4u
#define MIRRORS_MAX	4u
#define SITES_MAX	3u
#define LOG_PAGES	1024u
#define LUID		1u

#define for_each_bit for_each_leg

struct mirror {
	uint32_t nodes;			/* on which it is active */
	uint32_t site[SITES_MAX];	/* of each leg */
	uint8_t *page[SITES_MAX][LOG_PAGES];
	struct table *lock_owner;
	bool lacks_pvs;			/* cmirrord was not told its PVs, so it cannot poll them */
};

/* A mirror on one node. */
struct table {
	struct node *node;
	struct mirror *mirror;
	struct cml *log;
	void *persist;
	struct leg_record witness;
	bool wants_lock, has_yielded, has_polled;
	int fault[SITES_MAX];		/* what a write to each leg returns */

	/* The module */
	bool is_running, is_writing;
	struct kmod_legs legs;
	uint32_t failed_legs, pending_legs, reached_legs;
	int32_t error[SITES_MAX];
	uint64_t error_ms, report_ms;	/* the first of each since they were set to 0 */
};

struct node {
	uint32_t nr, site;
	struct cmn *cmn;		/* NULL while cmirrord is down */
	uint32_t life;			/* counts its exits */
	uint32_t preferred;		/* site + 1, or 0 */
	bool hides_errors;		/* like dm-mirror */
	uint64_t hangs_until_ms;	/* I/O without a path fails no sooner */
	uint64_t slow_until_ms;		/* other I/O ends no sooner */
	uint64_t timer_ms, network_ms;
	struct domain_map lost_domains;	/* in /run */
	struct table table[MIRRORS_MAX];
};

struct event {
	struct event *next;
	uint64_t at_ms;
	void (*run)(struct event *event);
	struct node *node;
	struct table *table;
	bool is_kernels;		/* it survives cmirrord */
	uint32_t life;
	struct cmn_event core;
	struct cmn_effect effect;
	struct message *message;
};

struct world {
	uint64_t seed, random, now_ms, view_nr;
	bool is_traced;
	uint32_t nodes, mirrors, sites;
	struct node node[NODES_MAX];
	struct mirror mirror[MIRRORS_MAX];
	struct event *events;		/* by time */
	struct message *messages;
};

extern struct world world;

/* ---- world.c ---- */
uint32_t draw(uint32_t count);		/* 0 to count - 1 */
void CM_PRINTF(1, 2) trace(const char *fmt, ...);
/* Ends the program unless @holds. */
void expect(bool holds, const char *rule, const char *text);
struct event *event_add(struct node *node, uint64_t delay_ms, void (*run)(struct event *event));
void core_step(struct node *node, struct cmn_event ev);
void world_run(uint64_t duration_ms);
void world_free(void);

/* ---- network.c ---- */
void network_send(struct node *sender, struct table *table, const struct cmn_effect *fx);
void network_new_view(void);
void network_free(void);

/* ---- daemon.c ---- */
void daemon_emit(void *host, const struct cmn_effect *fx);
void daemon_start(struct node *node);
void daemon_stop(struct node *node);
uint64_t io_delay_ms(const struct table *table, uint32_t leg);

/* ---- module.c ---- */
void module_tell(struct table *table);
void module_legs_set(struct table *table, const struct kmod_legs *legs);
/* Starts a write after @delay_ms, unless one is held. is_writing lasts until it is acknowledged. */
void module_write(struct table *table, uint64_t delay_ms);

#endif
