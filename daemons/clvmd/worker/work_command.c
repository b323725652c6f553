/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/worker/work_command.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/process.h"
#include "lib/activate/pool_devices.h"
#include "lib/daemon/command_stream.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/temporary.h"
#include "lib/device/dmdev.h"

#define EXIT_POLL_MS	50
#define BURST_LINES	64U	/* more output is paced, because operations share the group */
#define LINE_PAUSE_MS	5

/* A pool counts as exclusive on the node that runs it for its volumes. */
static const char *thin_use(const struct pool_record *pool, const char *dm_uuid)
{
	const struct pool_volume *volume = pool_record_volume(pool, dm_uuid);

	if (!pool->volume_count)
		return "";
	if (volume)
		return volume->is_exclusive ? "exclusive" : "shared";
	return pool_device_exists(dm_uuid) ? "exclusive" : "shared";
}

/* The lock of a device without a record is plain LVM's. The asking node counts such users. */
static int lv_use(struct work *w, struct cm_errmsg *err)
{
	POOL_RECORD_AUTO pool = {};
	struct dmdev_info info;
	struct record record;
	const char *use = "";
	bool has_record, is_exclusive;
	int r;

	cm_err_set(err, "malformed request");
	r = w->words && cvw_dm_uuid_is_valid(w->words) ? dmdev_info(w->words, &info, err) : -EINVAL;
	if (r)
		return r;
	has_record = !record_read(w->words, &record) && record.phase != RECORD_DOWN;
	is_exclusive = has_record && record.is_exclusive;
	/* A command leases an LV that it had to activate permanently. */
	if ((has_record && temporary_mark_get(w->words)) ||
	    (info.exists && !is_exclusive && temporary_is_leased(w->words)))
		use = "temporary";
	else if (!has_record && !pool_record_find(w->words, &pool))
		use = thin_use(&pool, w->words);
	else if (info.exists)
		use = is_exclusive || !has_record ? "exclusive" : "shared";
	(void)snprintf(w->note, sizeof(w->note), "%s", use);
	return 0;
}

const struct work_ops work_lv_use_ops = { .verb = "lv-use", .prepare = lv_use };

/* A command that has lost some of its words must not run, so "run" gives their length. */
static char **words_read(void)
{
	static char bytes[COMMAND_WORDS_BYTES + COMMAND_OUTPUT_DATA + 1];
	static char *argv[COMMAND_WORDS_BYTES + 2] = { (char *)COMMAND_FORWARDED };
	char line[WORK_ORDER_BYTES];
	size_t len = 0, count = 1;

	for (ssize_t got = 0; got >= 0; got = command_line_decode(line, "words", bytes + len)) {
		len += (size_t)got;
		if (len > COMMAND_WORDS_BYTES || !work_line_read(line, sizeof(line)))
			return NULL;
	}
	if (strncmp(line, "run ", 4) != 0 || strtoul(line + 4, NULL, 10) != len)
		return NULL;
	for (char *word = bytes; word < bytes + len; word += strlen(word) + 1)
		argv[count++] = word;
	return count > 2 ? argv : NULL;
}

static void order_follow(struct pollfd *orders, pid_t pid, int *input_fd)
{
	char line[WORK_ORDER_BYTES], data[COMMAND_OUTPUT_DATA];
	bool has_line = work_line_read(line, sizeof(line));
	ssize_t len = has_line ? command_line_decode(line, "input", data) : 0;

	if (!has_line)
		orders->fd = -1;
	if (!has_line || !strcmp(line, "interrupt")) {
		(void)kill(pid, SIGINT);
		len = 0;
	}
	if (len > 0)
		(void)!write(*input_fd, data, (size_t)len);
	if (!len && *input_fd >= 0) {
		(void)close(*input_fd);
		*input_fd = -1;
	}
}

static void output_pass(struct pollfd *stream, const char *word)
{
	char data[COMMAND_OUTPUT_DATA];
	static unsigned int lines;
	ssize_t len;

	if (!stream->revents)
		return;
	len = read(stream->fd, data, sizeof(data));
	if (len > 0)
		work_say("%s", command_line_encode(word, data, (size_t)len).text);
	else
		stream->fd = -1;
	if (++lines > BURST_LINES)
		(void)poll(NULL, 0, LINE_PAUSE_MS);
}

/* A background process of the command can keep the pipes open. Returns the wait status. */
static int streams_relay(pid_t pid, int input_fd, int out_fd, int err_fd)
{
	struct pollfd fd[] = { { out_fd, POLLIN, 0 }, { err_fd, POLLIN, 0 },
			       { STDIN_FILENO, POLLIN, 0 } };
	bool has_ended = false;
	int status = -1;

	for (;;) {
		has_ended = has_ended || waitpid(pid, &status, WNOHANG);
		if (poll(fd, has_ended ? 2 : 3, has_ended ? 0 : EXIT_POLL_MS) <= 0 && has_ended)
			return status;
		output_pass(&fd[0], "out");
		output_pass(&fd[1], "err");
		if (!has_ended && fd[2].revents)
			order_follow(&fd[2], pid, &input_fd);
	}
}

static int program_relay(struct work *w, const char *path, char *const *argv,
			 struct cm_errmsg *err)
{
	int in[2], out[2], errors[2], status;
	pid_t pid = -1;

	cm_err_set(err, "cannot start %s", path);
	(void)signal(SIGINT, SIG_DFL);
	if (!pipe2(in, O_CLOEXEC) && !pipe2(out, O_CLOEXEC) && !pipe2(errors, O_CLOEXEC))
		pid = process_spawn(path, argv, (struct process){
			PROCESS_FDS(in[0], out[1], errors[1]), .orphan_signal = SIGINT });
	if (pid < 0)
		return -EIO;
	(void)close(out[1]);
	(void)close(errors[1]);
	status = streams_relay(pid, in[1], out[0], errors[0]);
	cm_err_set(err, "the command was ended by a signal");
	(void)snprintf(w->note, sizeof(w->note), "%d", WEXITSTATUS(status));
	return WIFEXITED(status) ? 0 : -EINTR;
}

static int command_run(struct work *w, struct cm_errmsg *err)
{
	char **argv = words_read();

	cm_err_set(err, "the command is incomplete");
	if (!argv)
		return -EIO;
	work_say("log %s in %s", argv[2], argv[1]);
	return program_relay(w, CMLVM_PATH, argv, err);
}

const struct work_ops work_command_ops = { .verb = "command", .prepare = command_run };

static int report_run(struct work *w, struct cm_errmsg *err)
{
	const char *const argv[] = { "cmirrorctl", "report", "--local", "--output", "-",
				     "--timeout", w->words, NULL };

	work_say("log collecting a support archive");
	return program_relay(w, CMIRRORCTL_PATH, (char *const *)argv, err);
}

const struct work_ops work_report_ops = { .verb = "report", .prepare = report_run };
