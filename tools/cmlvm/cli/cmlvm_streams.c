/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_streams.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int report_fd = -1;

/* Returns -1 if @variable is unset or invalid. LVM reports the latter. */
static int descriptor_take(const char *variable)
{
	char *end, *value = getenv(variable);
	long fd = value && *value ? strtol(value, &end, 10) : -1;

	if (fd < 0 || fd > INT_MAX || *end ||
	    fcntl((int)fd, F_SETFD, fd > STDERR_FILENO ? FD_CLOEXEC : 0))
		return -1;
	(void)unsetenv(variable);
	return (int)fd;
}

static void redirect(int from, int to)
{
	(void)fflush(NULL);
	if (to >= 0)
		(void)dup2(to, from);
}

void streams_adopt(void)
{
	report_fd = descriptor_take("LVM_REPORT_FD");
	if (report_fd >= 0)
		report_fd = fcntl(report_fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	redirect(STDOUT_FILENO, descriptor_take("LVM_OUT_FD"));
	redirect(STDERR_FILENO, descriptor_take("LVM_ERR_FD"));
}

void streams_pass_on(void)
{
	char value[16];

	(void)snprintf(value, sizeof(value), "%d", report_fd);
	if (report_fd >= 0 && !fcntl(report_fd, F_SETFD, 0))
		(void)setenv("LVM_REPORT_FD", value, 1);
}

void streams_begin_report(void)
{
	redirect(STDOUT_FILENO, report_fd);
}
