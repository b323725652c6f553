/* SPDX-License-Identifier: GPL-2.0-only */
/* child.c - see child.h. */
#include "daemons/clvmd/loop/child.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/process.h"

static pid_t worker_spawn(const char *const *args, int in_fd, int out_fd)
{
	const char *argv[CHILD_ARGS_MAX + 3] = { "clvmd", "--worker" };

	for (int i = 0; args[i]; i++) {
		CM_ASSERT(i < CHILD_ARGS_MAX);
		argv[i + 2] = args[i];
	}
	return process_spawn("/proc/self/exe", (char *const *)argv,
			     (struct process){ PROCESS_FDS(in_fd, out_fd, STDERR_FILENO) });
}

/* Returns the pid, or negative errno. */
static pid_t spawn(const char *const *args, int *in_fd, int *out_fd)
{
	int in[2], out[2], r;
	pid_t pid;

	if (pipe2(in, O_CLOEXEC) < 0)
		return -errno;
	if (pipe2(out, O_CLOEXEC) < 0) {
		r = -errno;
		goto out_in;
	}
	pid = worker_spawn(args, in[0], out[1]);
	if (pid < 0) {
		r = -errno;
		goto out_out;
	}
	(void)close(in[0]);
	(void)close(out[1]);
	(void)fcntl(in[1], F_SETFL, O_NONBLOCK);
	*in_fd = in[1];
	*out_fd = out[0];
	return pid;

out_out:
	(void)close(out[0]);
	(void)close(out[1]);
out_in:
	(void)close(in[0]);
	(void)close(in[1]);
	return r;
}

static void close_fd(int *fd)
{
	if (*fd >= 0)
		(void)close(*fd);
	*fd = -1;
}

void child_forget(struct child *child)
{
	if (!child->pid)
		return;
	loop_fd_del(child->loop, child->out_fd);
	close_fd(&child->in_fd);
	close_fd(&child->out_fd);
	child->pid = 0;
}

/* Hand out whole lines; a line that does not fit is cut where the buffer ends. */
static void lines_out(struct child *child)
{
	char *newline;

	while (child->pid && (newline = memchr(child->buf, '\n', child->have_bytes))) {
		size_t len = (size_t)(newline - child->buf) + 1;
		char line[CHILD_LINE_MAX];

		*newline = '\0';
		memcpy(line, child->buf, len);
		child->have_bytes -= len;
		memmove(child->buf, child->buf + len, child->have_bytes);
		child->on_line(child->ctx, line);
	}
	if (child->have_bytes == sizeof(child->buf))
		child->have_bytes = 0;
}

static void on_readable(void *ctx, int fd, uint32_t events)
{
	struct child *child = ctx;
	ssize_t n =
		read(fd, child->buf + child->have_bytes, sizeof(child->buf) - child->have_bytes);

	(void)events;
	if (n < 0 && (errno == EINTR || errno == EAGAIN))
		return;
	if (n > 0) {
		child->have_bytes += (size_t)n;
		lines_out(child);
		return;
	}
	child_forget(child);
	child->on_end(child->ctx);
}

int child_start(struct child *child, struct loop *loop, const char *const *args,
		void (*on_line)(void *ctx, char *line), void (*on_end)(void *ctx), void *ctx)
{
	int in_fd, out_fd, r;
	pid_t pid = spawn(args, &in_fd, &out_fd);

	if (pid < 0)
		return pid;
	r = loop_fd_add(loop, out_fd, EPOLLIN, on_readable, child);
	if (r) {
		(void)close(in_fd);
		(void)close(out_fd);
		return r;
	}
	*child = (struct child){ .loop = loop, .in_fd = in_fd, .out_fd = out_fd, .pid = pid,
				 .on_line = on_line, .on_end = on_end, .ctx = ctx };
	return 0;
}

const char *child_arg(char *arg, size_t size, const char *key, const char *value)
{
	int n = snprintf(arg, size, "%s=%s", key, value);

	CM_ASSERT(n > 0 && (size_t)n < size);
	return arg;
}

bool child_is_running(const struct child *child)
{
	return child->pid != 0;
}

bool child_line_is_done(const char *line, int *code, const char **text)
{
	char *end;

	if (strncmp(line, "done ", 5))
		return false;
	*code = (int)strtol(line + 5, &end, 10);
	*text = end + (*end == ' ');
	return true;
}

void child_order(struct child *child, const char *word)
{
	char line[WORK_ORDER_BYTES];
	size_t len = strlen(word);

	CM_ASSERT(len < sizeof(line) - 1);
	memcpy(line, word, len);
	line[len++] = '\n';
	/* A pipe has room for hundreds of these; EPIPE: it is dying, and its end will be seen. */
	if (child->pid && write(child->in_fd, line, len) < 0)
		return;
}

int child_run(const char *const *args, void (*on_line)(void *ctx, char *line), void *ctx)
{
	struct child child = { .on_line = on_line, .ctx = ctx };
	ssize_t n;

	child.pid = spawn(args, &child.in_fd, &child.out_fd);
	if (child.pid < 0)
		return child.pid;
	for (;;) {
		n = read(child.out_fd, child.buf + child.have_bytes,
			 sizeof(child.buf) - child.have_bytes);
		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			break;
		child.have_bytes += (size_t)n;
		lines_out(&child);
	}
	close_fd(&child.in_fd);
	close_fd(&child.out_fd);
	while (waitpid(child.pid, NULL, 0) < 0 && errno == EINTR)
		;
	return 0;
}

void child_reap(void)
{
	while (waitpid(-1, NULL, WNOHANG) > 0)
		;
}
