/* SPDX-License-Identifier: GPL-2.0-only */
/* command_client.h - follows a program that clvmd runs on another node (command_stream.h). */
#ifndef CM_COMMAND_CLIENT_H
#define CM_COMMAND_CLIENT_H

#include <stddef.h>

#include "base/err.h"

/* The caller sets the first three members, and zeroes the others. */
struct command_client {
	void (*on_output)(void *ctx, bool is_error, const char *data, size_t len);
	void *ctx;
	int timeout_s;		/* for each answer of this node's clvmd */
	char id[24];
	bool has_ended;
	bool has_failed;	/* there is no exit code, and @err says why */
	int code;
	struct cm_errmsg err;
};

/* @request is "command node=N ..." (daemons/clvmd/loop/host_command.h). */
void command_client_start(struct command_client *client, const char *request);
/* Sends @line, unless it is "", and fetches the output. Does nothing after the end. */
void command_client_send(struct command_client *client, const char *line);

#endif
