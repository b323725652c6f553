/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/lvm/script.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tools/lvm/command_line.h"
#include "tools/lvm/dispatch.h"

#define LINE_BYTES 256 /* as in LVM */

static void output_discard(void)
{
	int fd = open("/dev/null", O_WRONLY | O_CLOEXEC);

	if (fd < 0)
		return;
	(void)dup2(fd, STDOUT_FILENO);
	(void)dup2(fd, STDERR_FILENO);
}

/* A command has precedence over a file of its name, and only LVM knows all its commands. */
bool script_exists(char *word)
{
	char *help[] = { (char *)LVM_NAME, (char *)"help", word, NULL };

	return *word != '-' && !access(word, R_OK) &&
	       (strchr(word, '/') || dispatch_wait(help, output_discard));
}

static int no_such_command(void)
{
	(void)fputs("  No such command.  Try 'lvm help'.\n", stderr);
	return LVM_NO_SUCH_COMMAND;
}

static int lines_run(char *program, FILE *script)
{
	char line[LINE_BYTES], *argv[1 + COMMAND_LINE_WORDS] = { program };
	bool has_run = false;
	int code = 0;

	for (bool is_first = true; !code && fgets(line, sizeof(line), script); is_first = false) {
		if (is_first && strncmp(line, "#!", 2) != 0)
			break;
		if (strlen(line) == sizeof(line) - 1) {
			(void)fprintf(stderr, "  Line too long (max 255) beginning: %.50s\n", line);
			return LVM_INVALID;
		}
		if (!command_line_split(line, argv + 1)) {
			(void)fprintf(stderr, "  Too many arguments: %.50s\n", line);
			return LVM_INVALID;
		}
		if (!argv[1])
			continue;
		if (!strcmp(argv[1], "quit") || !strcmp(argv[1], "exit"))
			break;
		has_run = true;
		argv[1] = basename(argv[1]);
		code = script_exists(argv[1]) ? no_such_command() : dispatch_wait(argv, NULL);
	}
	return has_run ? code : no_such_command();
}

int script_run(char *program, const char *path)
{
	FILE *script = fopen(path, "re");
	int code;

	if (!script)
		return no_such_command();
	code = lines_run(program, script);
	(void)fclose(script);
	return code;
}
