/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/command.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_cmd.h"

#define SYSTEMD_RUN	"/usr/bin/systemd-run"
#define PREFIX		"cmirrorctl: "
/* As in lvm(8). Neither has the comma of a list, or the $ and % that systemd expands. */
#define NAME_CHARS	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_+.-"
#define TAG_CHARS	NAME_CHARS "/=!:#&"

static bool consists_of(const char *text, const char *chars)
{
	return *text && !text[strspn(text, chars)];
}

bool command_is_valid(const struct order *order)
{
	const char *target = order->target;
	size_t vg_len;

	if (!order_is_command(order) || !memchr(target, '\0', sizeof(order->target)) ||
	    *target == '-')
		return false;
	if (order->kind != ORDER_SCRUB)
		return consists_of(target + (*target == '@'), TAG_CHARS);
	vg_len = strspn(target, NAME_CHARS);
	return vg_len && target[vg_len] == '/' && consists_of(target + vg_len + 1, NAME_CHARS);
}

bool command_uses_systemd(void)
{
	return !access("/run/systemd/system", F_OK);	/* as sd_booted(3) */
}

int command_run(const struct order *order, char **output, struct cm_errmsg *err)
{
	static const char program[] = CM_SBIN_DIR "/cmirrorctl";
	static const char *const verb[][2] = {
		[ORDER_OFFLINE] = { "leg", "offline" },
		[ORDER_ONLINE] = { "leg", "online" },
		[ORDER_SCRUB] = { "scrub", "start" },
	};
	char limit[48];
	const char *words[] = {
		SYSTEMD_RUN, "--quiet", "--collect", "--pipe", "--wait", limit, program,
		verb[order->kind][0], verb[order->kind][1], order->target, NULL,
	};
	const char **argv = words, *cause;
	struct cm_errmsg failure;
	int r;

	(void)snprintf(limit, sizeof(limit), "--property=RuntimeMaxSec=%d", COMMAND_TIMEOUT_S);
	if (!command_uses_systemd())
		while (*argv != program)
			argv++;
	r = lvm_cmd_run_at(*argv, (char *const *)argv, COMMAND_TIMEOUT_S, output, &failure);
	if (!r)
		return 0;
	cause = strstr(failure.text, PREFIX);
	cm_err_set(err, "%s", cause ? cause + strlen(PREFIX) : failure.text);
	return r == -ETIMEDOUT ? r : -EIO;
}
