/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_output.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/lvm/lvm_cmd.h"
#include "tools/cmlvm/cli/cmlvm_command_log.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_streams.h"
#include "tools/common/cmlvm_ask.h"

#define PROBE_TIMEOUT_S 30
#define EMPTY_JSON "  {\n  }"

struct capture {
	int saved, file;
};

static struct {
	pid_t owner; /* 0: the output is plain */
	struct command_log *log; /* NULL: plain lines and an empty JSON object, as in LVM */
	struct capture out, err;
} output;

static bool capture_open(int fd, struct capture *capture)
{
	capture->saved = fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	capture->file = memfd_create("messages", MFD_CLOEXEC);
	return capture->saved >= 0 && capture->file >= 0 && dup2(capture->file, fd) == fd;
}

static void line_log(int fd, char *line)
{
	bool is_warning = strstr(line, "WARNING: ") || strstr(line, "TEST MODE: ");

	line[strcspn(line, "\n")] = '\0';
	line += strspn(line, " ");
	if (!*line)
		return;
	if (fd == STDOUT_FILENO)
		command_log_add(output.log, "print", line);
	else
		command_log_add(output.log, is_warning ? "warn" : "error", line);
}

static void capture_close(int fd, const struct capture *capture)
{
	FILE *file = lseek(capture->file, 0, SEEK_SET) ? NULL : fdopen(capture->file, "r");
	char *line = NULL;
	size_t size = 0;

	(void)dup2(capture->saved, fd);
	(void)close(capture->saved);
	if (!file)
		return;
	while (getline(&line, &size, file) > 0)
		line_log(fd, line);
	free(line);
	(void)fclose(file);
}

/* Newer LVM turns the log on with JSON unless it is set, and lvmconfig does not show that. */
static bool json_has_log(const struct opts *opts)
{
	ARGS_AUTO words = args_of("lvm", "devtypes");
	struct cm_errmsg ignored;
	char *text = NULL;
	bool has_log;

	opts_emit_only(opts, "config commandprofile reportformat", &words);
	has_log = !lvm_cmd_run(words.word, PROBE_TIMEOUT_S, &text, &ignored) &&
		  strstr(text, "\"log\":");
	free(text);
	return has_log;
}

static int log_begin(const char *command, const char *format)
{
	output.log = command_log_open(command, format);
	if (!output.log)
		return STOCK_FAILED;
	(void)fflush(NULL);
	if (!capture_open(STDOUT_FILENO, &output.out) ||
	    !capture_open(STDERR_FILENO, &output.err)) {
		(void)fprintf(stderr, "  Cannot collect the command log: %s.\n", strerror(errno));
		return STOCK_FAILED;
	}
	ask_set_output(output.err.saved);
	return STOCK_OK;
}

/* A single -q overrides log/silent, as in LVM. */
static bool is_silent(const struct opts *opts)
{
	return opts_has(opts, "quiet") ? opts_count(opts, "quiet") > 1 :
					 settings_bool("log/silent", false);
}

static void stdout_silence(void)
{
	int fd = open("/dev/null", O_WRONLY);

	if (fd < 0 || fd == STDOUT_FILENO)
		return;
	(void)fflush(stdout);
	(void)dup2(fd, STDOUT_FILENO);
	(void)close(fd);
}

int output_begin(const char *command, struct opts *opts)
{
	const char *given = opts_value(opts, "reportformat");
	const char *format = given ? given : settings_string("report/output_format", "basic");
	bool is_json = !strncmp(format, "json", 4);

	if (output.owner) /* one of our commands runs another */
		return STOCK_OK;
	if (settings_bool("log/report_command_log", false) || (is_json && json_has_log(opts))) {
		if (log_begin(command, format) != STOCK_OK)
			return STOCK_FAILED;
	} else if (is_json && is_silent(opts)) {
		(void)puts(EMPTY_JSON);
	}
	if (output.log || is_json) {
		output.owner = getpid();
		settings_override(opts, "log/report_command_log=0 report/output_format=basic");
		opts_set(opts, "reportformat", NULL);
	}
	if (is_silent(opts))
		stdout_silence();
	return STOCK_OK;
}

void output_end(int code)
{
	if (output.owner != getpid())
		return;
	output.owner = 0;
	if (!output.log) {
		streams_begin_report();
		(void)puts(EMPTY_JSON);
		return;
	}
	(void)fflush(NULL);
	capture_close(STDERR_FILENO, &output.err);
	capture_close(STDOUT_FILENO, &output.out);
	streams_begin_report();
	command_log_close(output.log, code);
	output.log = NULL;
}
