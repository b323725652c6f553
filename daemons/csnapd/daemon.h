/* SPDX-License-Identifier: GPL-2.0-only */
/* daemon.h - startup, event loop and shutdown of csnapd. */
#ifndef CM_CSNAPD_DAEMON_H
#define CM_CSNAPD_DAEMON_H

#include "lib/daemon/lg.h"

struct daemon_options {
	bool in_foreground;
	const char *provider;	/* NULL = by the node's configuration */
	enum lg_level level;
};

/* Returns the exit code. */
int daemon_run(const struct daemon_options *options);

#endif
