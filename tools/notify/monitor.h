/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * monitor.h - cmirror-notify.service: feeds the cluster view to a notifier for each channel, and
 * runs the deliveries. It is a client of clvmd, so nothing that it waits for holds up a daemon.
 */
#ifndef CM_TOOLS_NOTIFY_MONITOR_H
#define CM_TOOLS_NOTIFY_MONITOR_H

#include "base/err.h"

/* Runs until SIGTERM or SIGINT. Returns 0, or a negative errno with @err if it cannot start. */
int notify_monitor(struct cm_errmsg *err);

#endif
