/* SPDX-License-Identifier: GPL-2.0-only */
/* readline.c - the input of LVM's shell, without the commands that cmlvm runs; see shell.h. */
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>

#include "lib/lvm/preload.h"
#include "tools/lvm/command_line.h"
#include "tools/lvm/dispatch.h"
#include "tools/lvm/preload/dbus_report.h"
#include "tools/lvm/shell.h"

/* LVM uses either libreadline or libedit. */
__attribute__((visibility("default"))) char *readline(const char *prompt);

static const char *program = LVM_NAME;

__attribute__((constructor)) static void environment_restore(void)
{
	const char *name = getenv(SHELL_PROGRAM_VARIABLE);

	if (name && !strcmp(name, LVM_PLAIN_NAME))
		program = LVM_PLAIN_NAME;
	(void)unsetenv(SHELL_PROGRAM_VARIABLE);
	preload_remove(SHELL_LIBRARY);
}

/* Returns false for a line that is left to LVM. */
static bool line_run(char *line)
{
	char *words[1 + COMMAND_LINE_WORDS], **argv = words;

	if (!command_line_split(line, words + 1))
		return false;
	if (argv[1] && !strcmp(argv[1], LVM_NAME))
		argv++;
	if (!argv[1])
		return false;
	if (!strcmp(argv[1], "lastlog"))
		return dbus_report_print();
	dbus_report_forget();
	argv[0] = (char *)program;
	argv[1] = basename(argv[1]);
	if (!dispatch_is_for_cmlvm(argv))
		return false;
	/* The shell keeps descriptors open, such as that of device-mapper. */
	(void)setenv("LVM_SUPPRESS_FD_WARNINGS", "1", 1);
	if (!dbus_report_run(argv))
		(void)dispatch_wait(argv, NULL);
	return true;
}

char *readline(const char *prompt)
{
	char *(*line_read)(const char *) = dlsym(RTLD_NEXT, "readline");
	void (*history_add)(const char *) = dlsym(RTLD_NEXT, "add_history");
	char *line;

	while ((line = line_read(prompt))) {
		char *copy = strdup(line);
		bool has_run;

		if (!copy)
			abort();
		has_run = line_run(copy);
		free(copy);
		if (!has_run)
			break;
		history_add(line);
		free(line);
	}
	return line;
}
