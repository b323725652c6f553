/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * node.h - a node on this machine: a real cmirrord with the provider `hub`, a fake kernel (fk.h),
 * and two threads: one starts the daemon again, as systemd would; the other, for clvmd, activates
 * and deactivates the mirror as is wished, and suspends and resumes it after a merge.
 *
 * All functions: one caller.
 */
#ifndef CM_TEST_HUB_NODE_H
#define CM_TEST_HUB_NODE_H

#include <signal.h>
#include <sys/types.h>

#include "test/hub/fk.h"

/* The mirror has a single log. With the provider `hub`, its number is a file of the node. */
#define NODE_LOG_DEV	"1:0"
#define NODE_LEG_ARGS	"gen=2 images=2 ids=a,b,c logs=-,-," NODE_LOG_DEV

/* What `cmirrorctl status` of the node says. */
struct node_status {
	bool is_usable, is_stopped;	/* stopped: it has fenced itself */
	bool needs_resume;
	char state[32];			/* of the log; "" = not known there */
	uint64_t in_sync_count, claims, unproven;
	uint64_t nodeid, member;	/* own id; the member that the next lines are about */
	uint32_t member_count;
};

struct node {
	uint32_t nodeid;
	struct fk_mirror *mirror;
	char dir[80];
	const char *program;		/* cmirrord */
	pthread_t systemd, clvmd;
	uint32_t boots;

	_Atomic bool wants_active, wants_load;
	_Atomic bool is_up;		/* has power */
	_Atomic bool clvmd_ends, systemd_ends;
	_Atomic bool is_active;
	_Atomic bool may_die;		/* the daemon: somebody has killed it */
	_Atomic pid_t daemon;		/* 0 = none */
	_Atomic uint32_t deaths;	/* of daemons, by themselves */
	_Atomic uint32_t refreshes, refusals;
	uint32_t stops;			/* it has fenced itself; the caller's count */
	pthread_mutex_t daemon_lock;	/* held while it is started */
	pthread_mutex_t busy;		/* held by clvmd while it does something */
	struct fk *fk;
	struct fk_count count;		/* of former boots */
};

/* Make its folder, boot it. @program must stay. */
void node_start(struct node *node, struct fk_mirror *mirror, uint32_t nodeid, const char *program);
/* Kill the daemon, and nothing else; it is started again. */
void node_kill_daemon(struct node *node, int signo);
/* It loses its power. Then hub: `fenced N`, node_fenced(), node_boot(). */
void node_crash(struct node *node);
void node_fenced(struct node *node);
void node_boot(struct node *node);
/* The mirror is inactive, or the node has crashed. A daemon has to end by itself. Frees all. */
void node_end(struct node *node);

/* Returns 0, or -ECONNREFUSED and the like: there is no daemon now. */
int node_status(const struct node *node, struct node_status *status) CM_MUST_CHECK;

#endif
