/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/lvm/preload/dbus_report.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "tools/lvm/dispatch.h"

#define LVM_PROCESSED 1
#define ROW \
	"{\"log_type\":\"%s\", \"log_context\":\"shell\", \"log_message\":\"%s\", " \
	"\"log_ret_code\":\"%d\"}"

static struct {
	int report_fd, errors_fd, code;
} last = { .errors_fd = -1 };

/* The profile only formats reports, and would hide the errors in a log of their own. */
static void errors_capture(void)
{
	(void)unsetenv("LVM_COMMAND_PROFILE");
	(void)unsetenv("LVM_REPORT_FD");
	(void)dup2(last.errors_fd, STDERR_FILENO);
}

bool dbus_report_run(char **argv)
{
	const char *profile = getenv("LVM_COMMAND_PROFILE"), *fd = getenv("LVM_REPORT_FD");

	if (!fd || !profile || strcmp(profile, "lvmdbusd") != 0)
		return false;
	last.report_fd = (int)strtol(fd, NULL, 10);
	(void)fcntl(last.report_fd, F_SETFD, FD_CLOEXEC);
	last.errors_fd = memfd_create("errors", MFD_CLOEXEC);
	if (last.errors_fd < 0)
		return false;
	last.code = dispatch_wait(argv, errors_capture);
	return dbus_report_print();
}

bool dbus_report_print(void)
{
	char errors[4096] = "";

	if (last.errors_fd < 0)
		return false;
	(void)!pread(last.errors_fd, errors, sizeof(errors) - 1, 0);
	for (char *at = errors; *at; at++)
		if (*at == '"')
			*at = '\'';
		else if (*at == '\\' || *at < ' ' || *at > '~')
			*at = ' ';
	if (last.code)
		(void)dprintf(last.report_fd, "{\"log\": [" ROW ", " ROW "]}\n", "error", errors, 0,
			      "status", "failure",
			      last.code == LVM_PROCESSED ? LVM_FAILED : last.code);
	else
		(void)dprintf(last.report_fd, "{\"log\": [" ROW "]}\n", "status", "success",
			      LVM_PROCESSED);
	return true;
}

void dbus_report_forget(void)
{
	if (last.errors_fd >= 0)
		(void)close(last.errors_fd);
	last.errors_fd = -1;
}
