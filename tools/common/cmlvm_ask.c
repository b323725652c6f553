/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/common/cmlvm_ask.h"

#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define BLANKS " \t\r\n"

static bool is_quiet;
static int output_fd = STDERR_FILENO;

void ask_set_output(int fd)
{
	output_fd = fd;
}

void ask_set_quiet(unsigned int quiet_count)
{
	is_quiet = quiet_count > 1;
}

static void interrupt_note(int)
{
}

/*
 * A line, or false at the end of input and on ^C: as in stock lvm also for a background job, which
 * a shell starts with SIGINT ignored. Byte by byte: what is behind it is the answer to the next
 * question, and the library, which opens stdin anew for each command, would lose what we had
 * buffered.
 */
static bool answer_read(char *line, size_t size)
{
	struct sigaction action = { .sa_handler = interrupt_note }, former; /* no SA_RESTART */
	size_t len = 0;
	char c = '\0';

	sigaction(SIGINT, &action, &former);
	while (c != '\n' && read(STDIN_FILENO, &c, 1) == 1)
		if (len < size - 1)
			line[len++] = c;
	sigaction(SIGINT, &former, NULL);
	line[len] = '\0';
	return len != 0;
}

/* A whole word is checked, because the line may be other input of the calling script. */
static bool answer_is(const char *line, const char *word)
{
	const char *start = line + strspn(line, BLANKS);
	size_t len = strcspn(start, BLANKS);

	return len && !strncasecmp(start, word, len) && !start[len + strspn(start + len, BLANKS)];
}

bool ask_yes(const char *fmt, ...)
{
	char line[64];
	va_list ap;

	for (;;) {
		va_start(ap, fmt);
		vdprintf(output_fd, fmt, ap);
		va_end(ap);
		dprintf(output_fd, "? [y/n]: ");
		if (is_quiet || !answer_read(line, sizeof(line))) {
			dprintf(output_fd, "[n]\n");
			return false;
		}
		if (answer_is(line, "yes"))
			return true;
		if (answer_is(line, "no"))
			return false;
	}
}
