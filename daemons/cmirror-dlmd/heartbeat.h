/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * heartbeat.h - runs the membership core: a supervisor thread for the watchdog and the datagrams,
 * a thread per region, one for O2CB's nodes and one for corosync. Disks, corosync and the DLM
 * can each block, and none may delay the watchdog. No thread waits for them with the mutex held.
 */
#ifndef CM_DLMD_HEARTBEAT_H
#define CM_DLMD_HEARTBEAT_H

#include <pthread.h>

#include "daemons/cmirror-dlmd/watchdog.h"
#include "lib/cluster/o2cb_exchange.h"
#include "lib/cluster/o2cb_group.h"
#include "lib/daemon/o2cb_conf.h"

struct heartbeat;

struct region {
	struct heartbeat *hb;		/* NULL: unused. The region's thread clears it last. */
	char path[256];
	char name[HB_NAME_MAX + 1];	/* the lockspace's, or "cluster:N"; "" until it is read */
	struct hb_header header;
	struct cm_errmsg error;		/* of the last attempt; "" if that succeeded */
	uint64_t read_ms;
	bool should_stop;
	bool has_lockspace;		/* the node depends on its heartbeat here */
	struct o2cb_pulse pulse[HB_NODES];
	struct o2cb_group group;
};

struct heartbeat {
	pthread_mutex_t mutex;		/* for everything below */
	struct o2cb_conf conf;		/* only the main thread changes it, by adding nodes */
	struct watchdog watchdog;
	bool is_armed;			/* or no watchdog is wanted */
	uint32_t registered;		/* the nodes that the kernel's O2CB knows */
	bool is_adding_peers;
	int socket_fd;
	int wake_fd;			/* an eventfd: the main thread should look at the state */
	struct o2cb_member member;
	struct o2cb_exchange exchange;
	struct o2cb_group cluster;
	struct region region[HB_REGIONS_MAX];
	struct cm_errmsg reason;	/* for O2CB_REQUESTED */
	uint64_t main_ms, corosync_ms;	/* when each last made progress */
};

/* Includes the time for which the machine was suspended. */
uint64_t heartbeat_now_ms(void);
void heartbeat_pause(uint32_t ms);
void heartbeat_lock(struct heartbeat *hb);
void heartbeat_unlock(struct heartbeat *hb);
/* Starts a detached thread. Like the others below, returns 0 or a negative errno. */
int heartbeat_thread(void *(*run)(void *), void *arg, size_t stack_bytes,
		     struct cm_errmsg *err) CM_MUST_CHECK;

/* @hb: zeroed but for conf and watchdog. It must last as long as the process. */
int heartbeat_start(struct heartbeat *hb, struct cm_errmsg *err) CM_MUST_CHECK;
/* Leaves the cluster, within seconds. Only without lockspaces. */
void heartbeat_leave(struct heartbeat *hb);
/* Then stops the regions. False: a device still hangs after @limit_ms; call it again. */
bool heartbeat_stop(struct heartbeat *hb, uint64_t limit_ms);
/* peers.c: a thread, which ends when the node leaves. */
void *peers_register(void *heartbeat);

/* ---- with the mutex held ---- */

/* Sends the own value to all other nodes. */
void heartbeat_send(struct heartbeat *hb);
/* Updates the groups, and logs their changes. */
void heartbeat_update_groups(struct heartbeat *hb);
/* Resets a member. A node that is still joining gives up instead. */
void heartbeat_fence(struct heartbeat *hb, const char *fmt, ...) CM_PRINTF(2, 3);
/* Why the phase is O2CB_REFUSED or O2CB_FENCING, or what a joining node waits for. */
void heartbeat_explain(const struct heartbeat *hb, struct cm_errmsg *text);

/* Separated by blanks. The main thread needs no mutex. */
struct node_names {
	char text[HB_NODES * (HB_NAME_MAX + 1) + 1];
};
struct node_names node_names(const struct heartbeat *hb, uint32_t nodes);

/* region.c. The region's thread retries after errors until should_stop is set. */
int region_add(struct heartbeat *hb, const char *path, struct region **out,
	       struct cm_errmsg *err) CM_MUST_CHECK;
/* By the name of a lockspace; NULL if it has no region on this node. */
struct region *region_of_lockspace(struct heartbeat *hb, const char *name);
/* Has this node's o2hb slot changed within the network timeout? */
bool region_is_beating(const struct region *region);
/* Is this node's heartbeat visible in the region? */
bool region_is_active(const struct region *region);

#define EACH_REGION(r, heartbeat) \
	/* NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is declared */ \
	for (__auto_type r = &(heartbeat)->region[0]; \
	     (r) < (heartbeat)->region + HB_REGIONS_MAX; (r)++) \
		if (!(r)->hb) {} else

#endif
