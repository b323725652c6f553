/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/command_client.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/command_stream.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"

static void result_take(struct command_client *client, const char *result)
{
	char *text;

	client->has_ended = true;
	client->has_failed = strtol(result, &text, 10) != 0;
	client->code = (int)strtol(text, NULL, 10);
	cm_err_set(&client->err, "%s", text + strspn(text, " "));
}

static void reply_line(void *ctx, const char *key, const char *value)
{
	struct command_client *client = ctx;
	char data[COMMAND_OUTPUT_DATA];
	ssize_t len = command_line_decode(value, "out", data);

	if (!strcmp(key, "id"))
		(void)snprintf(client->id, sizeof(client->id), "%s", value);
	if (!strncmp(value, "done ", 5))
		result_take(client, value + 5);
	if (len > 0)
		client->on_output(client->ctx, false, data, (size_t)len);
	len = command_line_decode(value, "err", data);
	if (len > 0)
		client->on_output(client->ctx, true, data, (size_t)len);
}

void command_client_start(struct command_client *client, const char *request)
{
	if (ctl_client_call(CLVMD_SOCKET, request, client->timeout_s, reply_line, client,
			    &client->err))
		client->has_ended = client->has_failed = true;
}

void command_client_send(struct command_client *client, const char *line)
{
	char request[CTL_REQ_MAX];

	(void)snprintf(request, sizeof(request), "command id=%s line=\"%s\"", client->id, line);
	if (!client->has_ended)
		command_client_start(client, request);
}
