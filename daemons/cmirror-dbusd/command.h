/* SPDX-License-Identifier: GPL-2.0-only */
/* command.h - the orders that cmirrorctl carries out, because they need LVM and the disks. */
#ifndef CM_DBUSD_COMMAND_H
#define CM_DBUSD_COMMAND_H

#include "daemons/cmirror-dbusd/order.h"

#define COMMAND_TIMEOUT_S 1800	/* each inactive mirror on an array is activated in turn */

static inline bool order_is_command(const struct order *order)
{
	return order->kind == ORDER_OFFLINE || order->kind == ORDER_ONLINE ||
	       order->kind == ORDER_SCRUB;
}

/* Whether @order is a command whose target can only be read as one array or one mirror. */
bool command_is_valid(const struct order *order);

/* Whether systemd runs the commands, outside the sandbox. The caller then needs no capability. */
bool command_uses_systemd(void);

/*
 * Runs a valid @order, and waits for it.
 * Returns 0 with the @output, to be freed; or -ETIMEDOUT or -EIO with @err.
 */
int command_run(const struct order *order, char **output, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
