/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * bus.h - the connection to the system bus and our name on it, in a loop.
 *
 * It never waits for an answer, and what it holds is bounded whatever the bus does: calls are left
 * unread while BUS_CALLS_WAIT_BYTES are not sent, and at BUS_JAMMED_BYTES the connection is given
 * up, so that subscribers learn that they have missed something. Likewise when the bus serves all
 * but us (shun.h). A bus that was lost is tried again every second.
 */
#ifndef CM_DBUSD_BUS_H
#define CM_DBUSD_BUS_H

#include "daemons/cmirror-dbusd/msg.h"
#include "daemons/cmirror-dbusd/shun.h"
#include "lib/daemon/loop.h"

#define BUS_CALLS_WAIT_BYTES	(2l << 20)
#define BUS_JAMMED_BYTES	(16l << 20)

struct bus_callbacks {
	void (*ready)(void *ctx);	/* we have the name, for the first time */
	void (*call)(void *ctx, DBusMessage *call);
	void (*reply)(void *ctx, DBusMessage *reply);	/* or error */
	void (*turn)(void *ctx);	/* it may have become idle */
	void (*lost)(void *ctx);	/* nobody waits for a reply any more, and none comes */
	void (*failed)(void *ctx, const char *why);	/* for good */
};

struct bus {
	struct loop *loop;
	const struct bus_callbacks *callbacks;
	void *ctx;
	DBusConnection *conn;		/* or NULL */
	int fd;
	DBusWatch *watch[2];		/* for reading and writing, as libdbus has them */
	struct loop_timer work;
	struct shun shun;
	bool is_name_left;		/* with a connection whose end the bus may not have seen */
	uint32_t name_serial;		/* of our RequestName */
	bool is_owner, was_owner;
	unsigned int refused_count;	/* of the name, in a row */
	struct cm_errmsg trouble;	/* not "": the connection is to be given up */
};

/* Connects in the next round of the loop. */
void bus_open(struct bus *bus, struct loop *loop, const struct bus_callbacks *callbacks, void *ctx);
void bus_close(struct bus *bus);	/* also one that is zero */

/* It is there, and has taken all that was sent, or nearly. */
bool bus_is_idle(const struct bus *bus);

/* Takes @msg. Returns its serial; 0 when it was dropped, for there is no connection. */
uint32_t bus_send(struct bus *bus, DBusMessage *msg);
/* The same, if @caller wants it. */
void bus_reply(struct bus *bus, const struct caller *caller, DBusMessage *reply);

#endif
