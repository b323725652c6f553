/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clu_hub.h - what the provider `hub` and its switchboard (test/lib/hub.h) say to each other. For
 * tests: several daemons on one machine without cluster software.
 *
 * A daemon is told "hub:DIR/NODEID"; the switchboard listens at DIR/hub, AF_UNIX, SOCK_SEQPACKET.
 * One packet is a struct hub_head and the rest, as the type wants it. Both ends are of one build on
 * one machine: host byte order, no versions.
 */
#ifndef CM_CLUSTER_CLU_HUB_H
#define CM_CLUSTER_CLU_HUB_H

#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"
#include "lib/cluster/clu.h"

#define HUB_PREFIX	"hub:"
#define HUB_SOCKET	"/hub"		/* behind DIR */
#define HUB_NODES_MAX	63u		/* node ids are 1..HUB_NODES_MAX */

enum hub_type {
	/* from the provider */
	HUB_HELLO = 1,		/* nodeid, flags HUB_WITH_LOCKS, HUB_NO_FENCING; rest: group */
	HUB_LEAVE,		/* flags HUB_CLEAN; the hub closes when it is done */
	HUB_OWN, HUB_DISOWN,	/* nr = serial of the request; rest: name */
	HUB_PROVE, HUB_RELEASE,	/* nodeid; nr = serial of the request */
	HUB_KILL,		/* nodeid; rest: the reason */
	HUB_STOP_ANSWER,	/* result: 1 = may stop, 0 = refused */
	/* from the hub */
	HUB_WELCOME,		/* flags: capabilities, enum clu_cap; result: 1 = fencing is on */
	HUB_VIEW,	/* nr, flags HUB_QUORATE; rest: the members' ids, uint32_t. The same nr
			 * again: another word about quorum */
	HUB_NODE_LOCK,		/* flags HUB_HELD, HUB_ADOPTED */
	HUB_OWNED,		/* nr, result; rest: name */
	HUB_DEAD,		/* nodeid, nr, result */
	HUB_FENCING,		/* result: 1 = on */
	HUB_MAY_STOP,
	/* both ways */
	HUB_MSG,		/* nodeid = the sender; rest: the message */
	/* of a test that steers, and the answer: text (test/lib/hub.h) */
	HUB_COMMAND,
};

enum hub_flag {
	HUB_WITH_LOCKS = 1, HUB_NO_FENCING = 2,	/* config->allow_no_fencing */
	HUB_CLEAN = 1,
	HUB_PROCESS_LOCK = 1,			/* of HUB_OWN: it ends with the connection */
	HUB_QUORATE = 1,
	HUB_HELD = 1, HUB_ADOPTED = 2,
};

struct hub_head {
	uint32_t type;
	uint32_t nodeid;
	uint64_t nr;
	uint32_t flags;
	int32_t result;
};

#define HUB_PACKET_MAX	(sizeof(struct hub_head) + CLU_MSG_MAX)

#endif
