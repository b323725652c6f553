/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * remote.h - runs shell commands as root on several hosts at once: directly on this one, and over
 * one shared ssh connection to each other. Secrets belong in the input, never in the command.
 */
#ifndef CM_SETUP_REMOTE_H
#define CM_SETUP_REMOTE_H

#include "tools/setup/text.h"

#define REMOTE_UNREACHABLE	255	/* the exit status of ssh itself */
#define REMOTE_TIMED_OUT	(-1)

struct remote_job {
	const char *host;	/* NULL for this one */
	const char *command;
	const char *input;	/* or NULL. The command runs only if all of it has arrived. */
	/* Results */
	int status;
	const char *output, *errors;
};

/*
 * Connects in turn, so that ssh can ask on a terminal. The connection lasts until it is closed or
 * this process ends. Returns NULL, or why it has failed.
 */
const char *remote_connect(const char *host);
/* Gives up the jobs that have not ended after @limit_s. */
void remote_run(struct remote_job *job, size_t count, unsigned int limit_s);
/* Why @job has failed, in one line. */
const char *remote_failure(const struct remote_job *job);
void remote_pause(unsigned int ms);
/* For a host that is about to fail. remote_connect() then makes a new connection. */
void remote_disconnect(const char *host);
/* Closes all connections. */
void remote_close(void);

#endif
