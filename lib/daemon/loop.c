/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * loop.c - epoll loop.
 *
 * A handler may remove a fd whose event waits later in the same round, and the number may be in use
 * again by then: every event carries slot and generation, and a stale one is dropped.
 *
 * A request of the stock client is a round of three system calls. The clock would be a fourth where
 * there is no vDSO, and a wait with a timeout starts and cancels a timer of the kernel. So while
 * rounds follow each other closely the time is held: one timerfd stands for both, until it fires.
 */
#include "lib/daemon/loop.h"
#include "base/clock.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#define ROUND_EVENTS	64
#define HOLD_ROUNDS	4u		/* within LOOP_HOLD_MS: then holding the time pays */
#define HOLD_TAG	UINT64_MAX	/* of the timerfd's event; no watch has it */

struct watch {
	int fd;			/* -1 = free */
	uint32_t generation;
	loop_fd_fn *fn;
	void *ctx;
};

struct loop {
	int epoll_fd;
	int signal_fd;		/* -1 = none */
	loop_signal_fn *signal_fn;
	void *signal_ctx;
	uint64_t now_ms;
	int hold_fd;
	bool is_held;		/* now_ms counts until hold_fd fires */
	uint64_t count_ms;	/* since then there were */
	uint32_t round_count;
	bool must_stop;
	int result;
	uint32_t watch_count;	/* slots ever used */
	uint32_t timer_count;
	struct loop_timer *timer[LOOP_TIMERS_MAX];
	uint32_t watch_max;
	struct watch watch[];
};

static struct watch *watch_find(struct loop *loop, int fd);
static uint64_t watch_tag(const struct loop *loop, const struct watch *watch);
static void event_dispatch(struct loop *loop, const struct epoll_event *ev);
static void signal_read(void *ctx, int fd, uint32_t events);
static void timers_fire(struct loop *loop);
static int wait_for(const struct loop *loop, int wait_ms);
static bool time_holds(const struct loop *loop, const struct epoll_event *events, int count);
static void time_read(struct loop *loop);

/* Edge triggered: it need not be read, and setting it anew takes back that it has fired. */
static int fds_open(struct loop *loop)
{
	struct epoll_event ev = {.events = EPOLLIN | EPOLLET, .data.u64 = HOLD_TAG};

	loop->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	if (loop->epoll_fd < 0)
		return -errno;
	loop->hold_fd = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
	if (loop->hold_fd < 0 || epoll_ctl(loop->epoll_fd, EPOLL_CTL_ADD, loop->hold_fd, &ev))
		return -errno;
	return 0;
}

/* A watched descriptor stands for up to three, as that of a log copy or a worker does. */
static void file_limit_raise(rlim_t files)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) || limit.rlim_cur >= files ||
	    !setrlimit(RLIMIT_NOFILE, &(struct rlimit){ files, MAX(files, limit.rlim_max) }))
		return;
	limit.rlim_cur = limit.rlim_max;
	(void)setrlimit(RLIMIT_NOFILE, &limit);
}

int loop_create(struct loop **out)
{
	return loop_create_sized(LOOP_FDS_MAX, out);
}

int loop_create_sized(uint32_t fds_max, struct loop **out)
{
	struct loop *loop;
	int r;

	loop = calloc(1, sizeof(*loop) + fds_max * sizeof(loop->watch[0]));
	if (!loop)
		return -ENOMEM;
	file_limit_raise(3 * (rlim_t)fds_max);
	loop->signal_fd = loop->hold_fd = -1;
	r = fds_open(loop);
	if (r) {
		loop_destroy(loop);
		return r;
	}
	loop->watch_max = fds_max;
	loop->now_ms = cm_clock_ms();
	*out = loop;
	return 0;
}

void loop_destroy(struct loop *loop)
{
	if (loop->signal_fd >= 0)
		close(loop->signal_fd);
	if (loop->hold_fd >= 0)
		close(loop->hold_fd);
	if (loop->epoll_fd >= 0)
		close(loop->epoll_fd);
	free(loop);
}

int loop_fd_add(struct loop *loop, int fd, uint32_t events, loop_fd_fn *fn, void *ctx)
{
	struct epoll_event ev = {.events = events};
	struct watch *watch;

	CM_ASSERT(fd >= 0 && fn);
	if (watch_find(loop, fd))
		return -EEXIST;
	watch = watch_find(loop, -1);
	if (!watch) {
		if (loop->watch_count == loop->watch_max)
			return -ENOSPC;
		watch = &loop->watch[loop->watch_count++];
		watch->fd = -1;
	}
	watch->generation++;
	watch->fn = fn;
	watch->ctx = ctx;
	ev.data.u64 = watch_tag(loop, watch);
	if (epoll_ctl(loop->epoll_fd, EPOLL_CTL_ADD, fd, &ev))
		return -errno;
	watch->fd = fd;
	return 0;
}

int loop_fd_mod(struct loop *loop, int fd, uint32_t events)
{
	struct epoll_event ev = {.events = events};
	struct watch *watch = watch_find(loop, fd);

	CM_ASSERT(watch);
	ev.data.u64 = watch_tag(loop, watch);
	if (epoll_ctl(loop->epoll_fd, EPOLL_CTL_MOD, fd, &ev))
		return -errno;
	return 0;
}

void loop_fd_del(struct loop *loop, int fd)
{
	struct watch *watch;

	if (fd < 0)
		return;
	watch = watch_find(loop, fd);
	if (!watch)
		return;
	/* A library may have closed its fd behind our back: then the kernel has forgotten it too.
	 * */
	(void)epoll_ctl(loop->epoll_fd, EPOLL_CTL_DEL, fd, NULL);
	watch->fd = -1;
	watch->generation++;
}

void loop_timer_set(struct loop *loop, struct loop_timer *timer, uint64_t at_ms)
{
	CM_ASSERT(timer->fn);
	if (!timer->is_known) {
		CM_ASSERT(loop->timer_count < LOOP_TIMERS_MAX);
		loop->timer[loop->timer_count++] = timer;
		timer->is_known = true;
	}
	timer->at_ms = at_ms;
}

void loop_timer_del(struct loop *loop, struct loop_timer *timer)
{
	uint32_t i;

	if (!timer->is_known)
		return;
	for (i = 0; loop->timer[i] != timer; i++)
		CM_ASSERT(i < loop->timer_count);
	loop->timer[i] = loop->timer[--loop->timer_count];
	timer->is_known = false;
	timer->at_ms = LOOP_NEVER;
}

int loop_signals(struct loop *loop, const int *signos, loop_signal_fn *fn, void *ctx)
{
	sigset_t set;
	int r;

	CM_ASSERT(loop->signal_fd < 0);
	sigemptyset(&set);
	for (; *signos; signos++)
		sigaddset(&set, *signos);
	r = pthread_sigmask(SIG_BLOCK, &set, NULL);
	if (r)
		return -r;
	loop->signal_fd = signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC);
	if (loop->signal_fd < 0)
		return -errno;
	loop->signal_fn = fn;
	loop->signal_ctx = ctx;
	return loop_fd_add(loop, loop->signal_fd, EPOLLIN, signal_read, loop);
}

uint64_t loop_now_ms(const struct loop *loop)
{
	return loop->now_ms;
}

int loop_run(struct loop *loop)
{
	loop->must_stop = false;
	while (!loop->must_stop)
		loop_once(loop, -1);
	return loop->result;
}

void loop_stop(struct loop *loop, int result)
{
	loop->must_stop = true;
	loop->result = result;
}

void loop_once(struct loop *loop, int wait_ms)
{
	struct epoll_event events[ROUND_EVENTS];
	int count, i;

	/* The time is that behind the wait: a timer may be late by what a round's handlers take. */
	count = epoll_wait(loop->epoll_fd, events, ROUND_EVENTS, wait_for(loop, wait_ms));
	loop->round_count++;
	if (!time_holds(loop, events, count))
		time_read(loop);
	for (i = 0; i < count; i++)
		if (events[i].data.u64 != HOLD_TAG)
			event_dispatch(loop, &events[i]);
	timers_fire(loop);
}

/* A wait that was interrupted, or has not told all, says nothing of the timerfd. */
static bool time_holds(const struct loop *loop, const struct epoll_event *events, int count)
{
	int i;

	for (i = 0; i < count; i++)
		if (events[i].data.u64 == HOLD_TAG)
			return false;
	return loop->is_held && count > 0 && count < ROUND_EVENTS;
}

static void time_read(struct loop *loop)
{
	struct itimerspec end = {.it_interval = {0, 0}};
	uint64_t end_ms;
	bool is_busy = loop->round_count >= HOLD_ROUNDS;

	loop->now_ms = cm_clock_ms();
	end_ms = loop->now_ms + LOOP_HOLD_MS;
	end.it_value.tv_sec = (time_t)(end_ms / 1000);
	end.it_value.tv_nsec = (long)(end_ms % 1000 * 1000000);
	loop->is_held = is_busy && !timerfd_settime(loop->hold_fd, TFD_TIMER_ABSTIME, &end, NULL);
	if (is_busy || loop->now_ms >= loop->count_ms + LOOP_HOLD_MS) {
		loop->count_ms = loop->now_ms;
		loop->round_count = 0;
	}
}

static void event_dispatch(struct loop *loop, const struct epoll_event *ev)
{
	struct watch *watch = &loop->watch[ev->data.u64 & 0xffffffffu];

	if (watch->fd < 0 || watch->generation != (uint32_t)(ev->data.u64 >> 32))
		return;
	watch->fn(watch->ctx, watch->fd, ev->events);
}

static struct watch *watch_find(struct loop *loop, int fd)
{
	uint32_t i;

	for (i = 0; i < loop->watch_count; i++)
		if (loop->watch[i].fd == fd)
			return &loop->watch[i];
	return NULL;
}

static uint64_t watch_tag(const struct loop *loop, const struct watch *watch)
{
	return (uint64_t)watch->generation << 32 | (uint64_t)(watch - loop->watch);
}

static void signal_read(void *ctx, int fd, uint32_t events)
{
	struct signalfd_siginfo info;
	struct loop *loop = ctx;

	(void)events;
	while (read(fd, &info, sizeof(info)) == (ssize_t)sizeof(info))
		loop->signal_fn(loop->signal_ctx, (int)info.ssi_signo);
}

static void timers_fire(struct loop *loop)
{
	struct loop_timer *timer;
	uint32_t i, rounds;

	/* A handler may set and remove timers: after each, look again from the start. A timer that
	 * sets itself to a past time fires again in the next round, not for ever in this one. */
	for (rounds = 0; rounds < LOOP_TIMERS_MAX; rounds++) {
		for (i = 0; i < loop->timer_count; i++)
			if (loop->timer[i]->at_ms <= loop->now_ms)
				break;
		if (i == loop->timer_count)
			return;
		timer = loop->timer[i];
		timer->at_ms = LOOP_NEVER;
		timer->fn(timer->ctx, loop->now_ms);
	}
}

static int wait_for(const struct loop *loop, int wait_ms)
{
	uint64_t next_ms = LOOP_NEVER, left_ms;
	uint32_t i;

	for (i = 0; i < loop->timer_count; i++)
		if (loop->timer[i]->at_ms < next_ms)
			next_ms = loop->timer[i]->at_ms;
	if (next_ms == LOOP_NEVER || (loop->is_held && next_ms > loop->now_ms))
		return wait_ms;
	left_ms = next_ms > loop->now_ms ? next_ms - loop->now_ms : 0;
	if (wait_ms >= 0 && left_ms > (uint64_t)wait_ms)
		return wait_ms;
	return left_ms > 3600000 ? 3600000 : (int)left_ms;
}
