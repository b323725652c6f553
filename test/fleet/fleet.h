/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fleet.h - many cores in one process, to count what they do: nodes, each with the stock kernel
 * client, a network that delivers all in one order, a single disk log for each mirror, locks.
 *
 * Nothing fails here but by fleet_kill(), nothing takes time, and no data are written: what is
 * right is the business of test/sim, which has room for few nodes and small mirrors only. The same
 * calls give the same counts on every machine.
 *
 * Nodes count from 1, mirrors from 0. Every call returns when nothing is under way any more.
 * Whatever goes wrong, lack of memory too, is an assertion. One thread.
 */
#ifndef CM_TEST_FLEET_H
#define CM_TEST_FLEET_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/core/cmn.h"

/* The last slot is nobody's: cml_xfer.c. */
#define FLEET_NODES_MAX (DISK_SLOTS_MAX - 1)

struct fleet_shape {
	uint32_t node_count;		/* 1..FLEET_NODES_MAX */
	uint32_t mirror_count;		/* 1..CML_LOGS_MAX */
	uint64_t region_count;		/* of each mirror: 1..DISK_REGIONS_MAX */
	uint32_t region_size_sect;
	bool is_in_sync;		/* from the start: "nosync" */
	bool has_no_pool;		/* as if a log that hangs had borrowed all buffers */
};

/* Of all nodes together. */
struct fleet_counts {
	uint64_t requests;		/* of a kernel: each is a round trip */
	uint64_t msgs, msg_bytes;	/* multicasts, each counted once */
	uint64_t page_writes, page_reads;	/* of log devices, 4 KiB each */
	uint64_t leg_flushes;
	uint64_t copied_regions;
	uint64_t late_effects;		/* of those above and of answers: brought by a timer */
};

struct fleet;

/* All daemons are up and in one view; no mirror is active. It lasts as long as the process. */
struct fleet *fleet_create(const struct fleet_shape *shape);
/* What has been counted since the last call. */
struct fleet_counts fleet_take_counts(struct fleet *fleet);

void fleet_activate(struct fleet *fleet, uint32_t nodeid, uint32_t mirror);
/* Sends the RESUME, and leaves it under way. */
void fleet_activate_begin(struct fleet *fleet, uint32_t nodeid, uint32_t mirror);
void fleet_deactivate(struct fleet *fleet, uint32_t nodeid, uint32_t mirror);
/* What the kernel says before a write to an idle region of a mirror in sync; and after it. */
void fleet_mark(struct fleet *fleet, uint32_t nodeid, uint32_t mirror, uint64_t region_nr);
void fleet_clear(struct fleet *fleet, uint32_t nodeid, uint32_t mirror, uint64_t region_nr);
/* Every kernel that has the mirror copies a region each millisecond, until all is in sync. */
void fleet_resync(struct fleet *fleet, uint32_t mirror);
/* Leaves something under way: a new view of the same nodes, not settled. */
void fleet_view_begin(struct fleet *fleet);
/* From now on the node finds so much more in its queue of messages than it has sent. */
void fleet_crowd(struct fleet *fleet, uint32_t nodeid, size_t more_bytes);
/* The node loses its power and is fenced at once; the others merge its slots. */
void fleet_kill(struct fleet *fleet, uint32_t nodeid);
/* The same, and it returns without mirrors. Its HELLO names @old_protocol, unless that is 0. */
void fleet_reboot(struct fleet *fleet, uint32_t nodeid, uint16_t old_protocol);
/* Only the daemon dies. Its successor has orphans until fleet_replay() has joined their logs. */
void fleet_daemon_kill(struct fleet *fleet, uint32_t nodeid);
void fleet_daemon_start(struct fleet *fleet, uint32_t nodeid);
void fleet_replay(struct fleet *fleet, uint32_t nodeid);
void fleet_wait(struct fleet *fleet, uint64_t wait_ms);
/* What the node says of a mirror that it has. */
struct cml_status fleet_status(const struct fleet *fleet, uint32_t nodeid, uint32_t mirror);

#endif
