/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/sim/sim_jobs.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#define PLACES		64u	/* one that takes long does not keep the others from being run */
#define SEED_MAX_S	60u

static struct place {
	struct sim_job job;
	sim_job_fn *ended;
	void *arg;
	pid_t pid;			/* 0 = it has ended */
	int said;			/* a file in memory: its stderr */
} place[PLACES];
static uint32_t first, count, running, running_max;

static void die(const char *what)
{
	perror(what);
	exit(2);
}

void sim_limit_cpu(uint32_t limit_s)
{
	const struct itimerval timer = { .it_value.tv_sec = limit_s };

	if (setitimer(ITIMER_PROF, &timer, NULL))
		_exit(3);
}

void sim_jobs_init(uint32_t at_a_time)
{
	long processors = sysconf(_SC_NPROCESSORS_ONLN);
	struct sim_result *results;
	uint32_t i;

	running_max = at_a_time ? at_a_time : processors > 0 ? (uint32_t)processors : 1;
	if (running_max > PLACES)
		running_max = PLACES;
	results = mmap(NULL, PLACES * sizeof(*results), PROT_READ | PROT_WRITE,
		       MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (results == MAP_FAILED)
		die("sim: mmap");
	for (i = 0; i < PLACES; i++) {
		place[i].job.result = &results[i];
		place[i].said = memfd_create("stderr", MFD_CLOEXEC);
		if (place[i].said < 0)
			die("sim: memfd_create");
	}
}

/* The process of a run. */
static void run(const struct place *p, bool is_quiet)
{
	int status;

	sim_limit_cpu(SEED_MAX_S);
	if (is_quiet && !freopen("/dev/null", "w", stderr))
		_exit(3);
	if (!is_quiet && !p->job.opts.trace && dup2(p->said, STDERR_FILENO) < 0)
		_exit(3);
	status = !sim_run(&p->job.opts, p->job.result);
	fflush(stdout);
	_exit(status);
}

static void said_tell(const struct place *p)
{
	off_t at, len_bytes = lseek(p->said, 0, SEEK_END);
	char buf[512];
	ssize_t n;

	for (at = 0; at < len_bytes; at += n) {
		n = pread(p->said, buf, sizeof(buf), at);
		if (n <= 0 || fwrite(buf, 1, (size_t)n, stderr) != (size_t)n)
			die("sim: what a run has said");
	}
	if (len_bytes && (ftruncate(p->said, 0) || lseek(p->said, 0, SEEK_SET)))
		die("sim: what a run has said");
}

/* Tells of all that have ended, up to the first that has not. */
static void tell(void)
{
	for (; count && !place[first].pid; count--) {
		struct place *p = &place[first];

		said_tell(p);
		p->job.is_good = !p->job.status && !p->job.result->failed;
		p->ended(&p->job, p->arg);
		first = (first + 1) % PLACES;
	}
}

static void wait_for_one(void)
{
	int status = 0;
	pid_t pid = wait(&status);
	uint32_t i;

	if (pid < 0)
		die("sim: wait");
	for (i = 0; i < PLACES; i++) {
		if (place[i].pid != pid)
			continue;
		place[i].pid = 0;
		place[i].job.status = status;
		running--;
	}
	tell();
}

void sim_jobs_start(const struct sim_opts *opts, bool is_quiet, sim_job_fn *ended, void *arg)
{
	struct place *p;

	while (running == running_max || count == PLACES)
		wait_for_one();
	p = &place[(first + count++) % PLACES];
	p->job.opts = *opts;
	p->ended = ended;
	p->arg = arg;
	memset(p->job.result, 0, sizeof(*p->job.result));
	fflush(stdout);
	if (opts->trace)
		setvbuf(stdout, NULL, _IOFBF, 1 << 16);
	p->pid = fork();
	if (!p->pid)
		run(p, is_quiet);
	if (p->pid < 0)
		die("sim: fork");
	running++;
}

void sim_jobs_drain(void)
{
	while (running)
		wait_for_one();
}
