/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/remote.h"

#include <fcntl.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/err.h"
#include "base/file.h"
#include "base/process.h"

#define CONNECT_LIMIT_S		600U	/* a person may have to type a passphrase */
#define CLOSE_LIMIT_S		10U
#define FAILURE_LINES_MAX	6U

#define SSH_OPTIONS "-T -l root -o ConnectTimeout=30 -o ServerAliveInterval=15 " \
	"-o ServerAliveCountMax=4 -o LogLevel=ERROR -o ControlMaster=auto -o ControlPersist=120"
#define ENVIRONMENT "export LC_ALL=C LVM_SUPPRESS_FD_WARNINGS=1 " \
	"PATH=\"$PATH:/usr/local/sbin:/usr/sbin:/sbin\"; set -e; "

struct child {
	pid_t pid;
	struct memory_file output, errors;
};

static char socket_dir[] = "/tmp/cmirror-setup.XXXXXX";
static const char *control_path;
static const char *connected = "";
static const char *own_names = "";	/* of this host, which needs no connection */

static bool is_own_address(const char *address)
{
	bool is_own = text_starts(address, "127.");
	struct ifaddrs *own;

	if (getifaddrs(&own))
		return is_own;
	for (const struct ifaddrs *at = own; at; at = at->ifa_next)
		is_own |= !strcmp(text_of_address(at->ifa_addr), address);
	freeifaddrs(own);
	return is_own;
}

/* By its host name, or by an address or any name that resolves to one. */
static bool is_this_host(const char *host)
{
	struct addrinfo *found;
	struct utsname self;
	bool is_own = !uname(&self) && (!strcasecmp(host, self.nodename) ||
		!strcasecmp(host, text_short_host(self.nodename)));

	if (is_own || getaddrinfo(host, NULL, &(struct addrinfo){}, &found))
		return is_own;
	for (const struct addrinfo *at = found; at; at = at->ai_next)
		is_own |= is_own_address(text_of_address(at->ai_addr));
	freeaddrinfo(found);
	return is_own;
}

static const char *ssh_command(const char *host, const char *options)
{
	if (!control_path)
		control_path = mkdtemp(socket_dir) ? text_printf("%s/%%C", socket_dir) : "none";
	return text_printf("exec ssh " SSH_OPTIONS " -o ControlPath=%s %s -- %s", control_path,
			   options, text_quote(host));
}

/* A connection that breaks looks like the end of the input, so the length is checked first. */
static const char *script_of(const struct remote_job *job)
{
	if (!job->input)
		return text_printf(ENVIRONMENT "%s", job->command);
	return text_printf(ENVIRONMENT "input=$(mktemp); cat > \"$input\"; exec < \"$input\"; "
			   "size=$(stat -c %%s \"$input\"); rm \"$input\"; [ \"$size\" = %zu ]; %s",
			   strlen(job->input), job->command);
}

static struct child child_start(const char *script, const char *input)
{
	struct memory_file in = memory_file_create(input ?: "");
	struct child child = { -1, memory_file_create(""), memory_file_create("") };
	const char *argv[] = { "sh", "-c", script, NULL };

	if (in.fd >= 0 && child.output.fd >= 0 && child.errors.fd >= 0 &&
	    !lseek(in.fd, 0, SEEK_SET))
		child.pid = process_spawn("/bin/sh", (char *const *)argv, (struct process){
			PROCESS_FDS(in.fd, child.output.fd, child.errors.fd) });
	if (in.fd >= 0)
		(void)close(in.fd);
	return child;
}

static const char *file_take(const struct memory_file *file)
{
	char *text = file->fd < 0 ? NULL : file_text(file->path);
	const char *kept = text_printf("%s", text ?: "");

	free(text);
	if (file->fd >= 0)
		(void)close(file->fd);
	return kept;
}

/* One that is given up is not waited for: it may hang in a disk. */
static void child_finish(const struct child *child, uint64_t end_ms, struct remote_job *job)
{
	int status = 0;
	pid_t ended = -1;

	while (child->pid > 0 && !(ended = waitpid(child->pid, &status, WNOHANG)) &&
	       cm_clock_ms() < end_ms)
		remote_pause(50);
	if (!ended)
		(void)kill(child->pid, SIGKILL);
	job->status = !ended ? REMOTE_TIMED_OUT :
		      ended > 0 && WIFEXITED(status) ? WEXITSTATUS(status) : 1;
	job->output = file_take(&child->output);
	job->errors = file_take(&child->errors);
	if (child->pid < 0)
		job->errors = "cannot start a process";
}

static void script_run(const char *script, unsigned int limit_s, struct remote_job *job)
{
	struct child child = child_start(script, NULL);

	child_finish(&child, cm_clock_ms() + 1000ULL * limit_s, job);
}

/*
 * ssh closes a connection that is idle, and could not ask for a passphrase again. This session
 * keeps it in use. Its input is a pipe that stays open until this process ends, however it does.
 */
static void connection_hold(const char *host)
{
	const char *argv[] = { "sh", "-c", text_printf("%s 'cat > /dev/null'",
		ssh_command(host, "-o BatchMode=yes")), NULL };
	int ends[2];

	if (pipe2(ends, O_CLOEXEC))
		return;
	(void)process_spawn("/bin/sh", (char *const *)argv, (struct process){
		PROCESS_FDS(ends[0], PROCESS_NULL, PROCESS_NULL) });
	(void)close(ends[0]);
}

const char *remote_connect(const char *host)
{
	const char *options = isatty(STDIN_FILENO) ? "" : "-o BatchMode=yes";
	struct remote_job job = { .host = host };

	if (text_has_word(own_names, host) || text_has_word(connected, host))
		return NULL;
	if (is_this_host(host)) {
		text_join(&own_names, " ", host);
		return NULL;
	}
	script_run(text_printf("%s true", ssh_command(host, options)), CONNECT_LIMIT_S, &job);
	if (job.status)
		return remote_failure(&job);
	text_join(&connected, " ", host);
	connection_hold(host);
	return NULL;
}

void remote_run(struct remote_job *job, size_t count, unsigned int limit_s)
{
	struct child *child = text_alloc(count * sizeof(*child));
	uint64_t end_ms = cm_clock_ms() + 1000ULL * limit_s;

	(void)fflush(stdout);
	for (size_t i = 0; i < count; i++) {
		const char *script = script_of(&job[i]);

		if (job[i].host && !text_has_word(own_names, job[i].host))
			script = text_printf("%s %s", ssh_command(job[i].host, "-o BatchMode=yes"),
					     text_quote(text_printf("exec sh -c %s",
								    text_quote(script))));
		child[i] = child_start(script, job[i].input);
	}
	for (size_t i = 0; i < count; i++)
		child_finish(&child[i], end_ms, &job[i]);
}

const char *remote_failure(const struct remote_job *job)
{
	const char *said = *text_last_line(job->errors) ? job->errors : text_last_line(job->output);
	const char *line[FAILURE_LINES_MAX], *text = "";
	size_t count = 0;

	if (job->status == REMOTE_TIMED_OUT)
		return "no answer in time";
	TEXT_EACH_WORD(each, said, "\r\n")
		line[count++ % FAILURE_LINES_MAX] = text_trim(each, TEXT_BLANKS ".");
	for (size_t i = count > FAILURE_LINES_MAX ? count - FAILURE_LINES_MAX : 0; i < count; i++)
		text_join(&text, "; ", line[i % FAILURE_LINES_MAX]);
	return *text ? text : text_printf("exit status %d", job->status);
}

void remote_pause(unsigned int ms)
{
	(void)poll(NULL, 0, (int)ms);
}

void remote_disconnect(const char *host)
{
	const char *others = "";
	struct remote_job job;

	TEXT_EACH_WORD(each, connected, " ") {
		if (text_equal(each, host))
			script_run(ssh_command(host, "-O exit"), CLOSE_LIMIT_S, &job);
		else
			text_join(&others, " ", each);
	}
	connected = others;
}

void remote_close(void)
{
	TEXT_EACH_WORD(host, connected, " ")
		remote_disconnect(host);
	/* ssh removes its socket just after it has answered. */
	for (unsigned int i = 0; control_path && rmdir(socket_dir) && errno == ENOTEMPTY && i < 20;
	     i++)
		remote_pause(50);
}
