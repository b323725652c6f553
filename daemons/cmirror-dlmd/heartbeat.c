/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dlmd/heartbeat.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdarg.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "base/hash.h"
#include "base/thread_stack.h"
#include "daemons/cmirror-dlmd/attribute.h"
#include "daemons/cmirror-dlmd/o2cb_kernel.h"
#include "lib/cluster/quorum_probe.h"
#include "lib/daemon/lg.h"

#define STACK_BYTES	(256u << 10)
#define QUORUM_STACK	(2u << 20)	/* quorum_dispatch() has a buffer of 1 MiB */
#define ANNOUNCE_MS	(2 * O2CB_TICK_MS)	/* for the region threads to write HB_FENCING */
#define LEAVE_MS	5000u
#define POLL_MS		100u

uint64_t heartbeat_now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_BOOTTIME, &now);
	return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

void heartbeat_pause(uint32_t ms)
{
	poll(NULL, 0, (int)ms);
}

void heartbeat_lock(struct heartbeat *hb)
{
	pthread_mutex_lock(&hb->mutex);
}

void heartbeat_unlock(struct heartbeat *hb)
{
	pthread_mutex_unlock(&hb->mutex);
}

int heartbeat_thread(void *(*run)(void *), void *arg, size_t stack_bytes, struct cm_errmsg *err)
{
	pthread_attr_t attr;
	pthread_t thread;
	int r;

	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, cm_thread_stack_bytes(stack_bytes));
	pthread_attr_setdetachstate(&attr, PTHREAD_CREATE_DETACHED);
	r = -pthread_create(&thread, &attr, run, arg);
	pthread_attr_destroy(&attr);
	if (r)
		cm_err_set(err, "cannot start a thread: %s", cm_strerror(r));
	return r;
}

void heartbeat_fence(struct heartbeat *hb, const char *fmt, ...)
{
	va_list args;

	if (hb->member.phase > O2CB_MEMBER)
		return;
	va_start(args, fmt);
	cm_err_setv(&hb->reason, fmt, args);
	va_end(args);
	o2cb_member_fence(&hb->member, O2CB_REQUESTED);
}

static void update_group(struct heartbeat *hb, struct region *region)
{
	struct o2cb_group *group = region ? &region->group : &hb->cluster;
	uint32_t changed = o2cb_group_update(group, &hb->member, region ? region->pulse : NULL,
					     region ? region->read_ms : 0);

	for (uint32_t n = 0; n < HB_NODES; n++) {
		enum o2cb_change change = group->node[n].change;
		bool has_failed = change == O2CB_NODE_FAILED;

		if (changed & hb_bit(n))
			lg_line(has_failed ? LG_WARN : LG_INFO, NULL, "%s %s: %s %s%s",
				region ? "region" : "cluster",
				region ? region->name : hb->conf.cluster,
				node_names(hb, hb_bit(n)).text, o2cb_change_name(change),
				has_failed && !region ? " and is fenced" : "");
	}
	if (changed)
		eventfd_write(hb->wake_fd, 1);
}

void heartbeat_update_groups(struct heartbeat *hb)
{
	if (hb->member.phase != O2CB_MEMBER)
		return;
	update_group(hb, NULL);
	EACH_REGION(region, hb)
		update_group(hb, region);
}

static void send_to(struct heartbeat *hb, uint32_t node)
{
	struct hb_datagram datagram = o2cb_exchange_datagram(&hb->exchange, &hb->member, node,
							     heartbeat_now_ms());
	const struct sockaddr_in *to = &hb->conf.node[node].address;
	uint8_t buf[HB_DATAGRAM_MAX];

	/* Without an answer, that node cannot join and rely on o2hb's timeout here. */
	if (!hb->watchdog.path && !(hb->registered & hb_bit(node)))
		return;
	/* A datagram that cannot be sent is repeated at the next tick. */
	sendto(hb->socket_fd, buf, hb_datagram_encode(&datagram, buf), 0,
	       (const struct sockaddr *)to, sizeof(*to));
}

void heartbeat_send(struct heartbeat *hb)
{
	for (uint32_t n = 0; n < HB_NODES; n++)
		if (n != hb->conf.self && hb->conf.nodes & hb_bit(n))
			send_to(hb, n);
}

static void receive(struct heartbeat *hb)
{
	uint8_t buf[HB_DATAGRAM_MAX];
	struct hb_datagram datagram;
	struct sockaddr_in from = { 0 };
	socklen_t from_len = sizeof(from);
	ssize_t len = recvfrom(hb->socket_fd, buf, sizeof(buf), 0, (struct sockaddr *)&from,
			       &from_len);

	if (len < 0 || hb_datagram_decode(buf, (size_t)len, &datagram))
		return;
	for (uint32_t n = 0; n < HB_NODES; n++) {
		if (n == hb->conf.self || memcmp(&from, &hb->conf.node[n].address, sizeof(from)) ||
		    !o2cb_exchange_receive(&hb->exchange, &hb->member, n, &datagram))
			continue;
		send_to(hb, n);
		eventfd_write(hb->wake_fd, 1);
	}
}

static void check_health(struct heartbeat *hb, uint64_t now_ms)
{
	struct o2cb_member *m = &hb->member;

	if (now_ms > hb->corosync_ms + m->times.settle_ms)
		m->corosync.state.is_quorate = false;
	o2cb_member_tick(m, now_ms);
	if (now_ms > hb->main_ms + 2 * (uint64_t)m->own.dead_ms)
		heartbeat_fence(hb, "the kernel DLM does not respond");
	EACH_REGION(region, hb)
		if (region->has_lockspace &&
		    now_ms > region->pulse[m->self].changed_ms + m->times.lease_ms)
			heartbeat_fence(hb, "its heartbeat for lockspace %s has stopped on %s",
					region->name, region->path);
}

static void tick(struct heartbeat *hb)
{
	struct cm_errmsg err;

	if (hb->member.phase == O2CB_STARTING && !hb->is_armed) {
		hb->is_armed = !watchdog_arm(&hb->watchdog, hb->member.times.watchdog_ms, &err);
		if (!hb->is_armed)
			heartbeat_fence(hb, "%s", err.text);
	}
	check_health(hb, heartbeat_now_ms());
	if (hb->member.phase != O2CB_FENCING)
		watchdog_feed(&hb->watchdog);
	/* This thread may have been delayed between the check and the feeding. */
	o2cb_member_tick(&hb->member, heartbeat_now_ms());
	heartbeat_update_groups(hb);
	heartbeat_send(hb);
	eventfd_write(hb->wake_fd, 1);
}

/* @is_overdue: other nodes may already be recovering, so there is no time to tell them. */
static void reset_node(const char *reason, bool is_overdue)
{
	attribute_set(&(struct attribute_dir){ .path = "/dev" }, "kmsg",
		      "<2>cmirror-dlmd: resetting this node: %s\n", reason);
	if (!is_overdue) {
		lg_err("resetting this node: %s", reason);
		heartbeat_pause(ANNOUNCE_MS);
	}
	watchdog_reset_now();
}

static void *supervise(void *arg)
{
	struct heartbeat *hb = arg;
	struct pollfd input = { .fd = hb->socket_fd, .events = POLLIN };
	uint64_t next_ms = 0, healthy_ms = 0;
	struct cm_errmsg reason;
	bool is_overdue;

	heartbeat_lock(hb);
	while (hb->member.phase != O2CB_FENCING) {
		healthy_ms = heartbeat_now_ms();
		heartbeat_unlock(hb);
		poll(&input, 1, next_ms > healthy_ms ? (int)(next_ms - healthy_ms) : 0);
		heartbeat_lock(hb);
		if (input.revents)
			receive(hb);
		if (heartbeat_now_ms() >= next_ms) {
			tick(hb);
			next_ms = heartbeat_now_ms() + O2CB_TICK_MS;
		}
	}
	heartbeat_explain(hb, &reason);
	is_overdue = hb->member.cause == O2CB_DECLARED_FENCED ||
		     heartbeat_now_ms() > healthy_ms + hb->member.times.watchdog_ms;
	heartbeat_unlock(hb);
	reset_node(reason.text, is_overdue);
	return NULL;
}

static void *follow_corosync(void *arg)
{
	struct heartbeat *hb = arg;
	struct quorum_probe probe = { 0 };

	for (;;) {
		quorum_probe_poll(&probe, O2CB_TICK_MS);
		heartbeat_lock(hb);
		hb->member.corosync.state = probe.state;
		hb->corosync_ms = heartbeat_now_ms();
		o2cb_member_tick(&hb->member, hb->corosync_ms);
		if (hb->member.suspects)
			eventfd_write(hb->wake_fd, 1);
		heartbeat_unlock(hb);
	}
	return NULL;
}

static int init_member(struct heartbeat *hb, struct cm_errmsg *err)
{
	struct hb_record own = {
		.has_watchdog = hb->watchdog.path,
		.dead_ms = hb->conf.threshold * HB_BEAT_MS,
	};
	int fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC), r = 0;
	char boot_id[40] = "";

	if (fd < 0 || read(fd, boot_id, sizeof(boot_id)) < 0 ||
	    getrandom(&own.instance, sizeof(own.instance), 0) < 0) {
		r = -errno;
		cm_err_set(err, "cannot identify this boot: %s", cm_strerror(r));
	}
	if (fd >= 0)
		close(fd);
	own.boot_id = cm_hash64(0, boot_id, sizeof(boot_id));
	o2cb_member_init(&hb->member, hb->conf.self, &own);
	return r;
}

static int open_socket(struct heartbeat *hb, struct cm_errmsg *err)
{
	const struct sockaddr_in *address = &hb->conf.node[hb->conf.self].address;
	/* Datagrams for nodes that are down wait for ARP, and count against this buffer. */
	int bytes = 8 << 20, r;

	hb->wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	hb->socket_fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (hb->wake_fd >= 0 && hb->socket_fd >= 0 &&
	    !setsockopt(hb->socket_fd, SOL_SOCKET, SO_SNDBUFFORCE, &bytes, sizeof(bytes)) &&
	    !setsockopt(hb->socket_fd, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof(bytes)) &&
	    !bind(hb->socket_fd, (const struct sockaddr *)address, sizeof(*address)))
		return 0;
	r = -errno;
	cm_err_set(err, "cannot listen on %s:%u: %s: check " O2CB_CLUSTER_CONF,
		   inet_ntoa(address->sin_addr), ntohs(address->sin_port), cm_strerror(r));
	return r;
}

int heartbeat_start(struct heartbeat *hb, struct cm_errmsg *err)
{
	int r = init_member(hb, err);

	pthread_mutex_init(&hb->mutex, NULL);
	if (!r)
		r = open_socket(hb, err);
	/* Without a watchdog, o2hb must time out, which it does not while it is alone. */
	hb->registered = hb->watchdog.path ? hb_bit(hb->conf.self) : hb->conf.nodes;
	if (!r)
		r = o2cb_kernel_register(&hb->conf, hb->registered, !hb->watchdog.path, err);
	if (r)
		return r;
	hb->main_ms = heartbeat_now_ms();
	r = heartbeat_thread(follow_corosync, hb, QUORUM_STACK, err);
	if (!r)
		r = heartbeat_thread(supervise, hb, STACK_BYTES, err);
	if (!r)
		r = heartbeat_thread(peers_register, hb, STACK_BYTES, err);
	if (r)
		o2cb_kernel_unregister(&hb->conf);
	return r;
}

static void pause_unlocked(struct heartbeat *hb)
{
	heartbeat_unlock(hb);
	heartbeat_pause(POLL_MS);
	heartbeat_lock(hb);
}

void heartbeat_leave(struct heartbeat *hb)
{
	uint64_t end_ms = heartbeat_now_ms() + LEAVE_MS;

	heartbeat_lock(hb);
	o2cb_member_leave(&hb->member);
	if (hb->member.phase != O2CB_FENCING)
		watchdog_disarm(&hb->watchdog);
	while (hb->member.own.state == HB_LEFT && !o2cb_member_is_recorded(&hb->member) &&
	       heartbeat_now_ms() < end_ms)
		pause_unlocked(hb);
	heartbeat_unlock(hb);
}

/*
 * Working regions stop last: o2hb resets a node that is left with a failed or hung one. Returns
 * whether all have stopped.
 */
static bool stop_regions(struct heartbeat *hb, uint64_t since_ms)
{
	bool all_work = true, has_regions = false;

	EACH_REGION(region, hb) {
		has_regions = true;
		region->should_stop |= region->error.text[0] || !region_is_beating(region);
		if (!region->header.lockspace[0])	/* o2hb runs on no other */
			all_work &= !region->should_stop && region->read_ms >= since_ms;
	}
	EACH_REGION(region, hb)
		region->should_stop |= all_work;
	return !has_regions;
}

bool heartbeat_stop(struct heartbeat *hb, uint64_t limit_ms)
{
	uint64_t start_ms = heartbeat_now_ms();
	bool has_stopped = false;

	heartbeat_lock(hb);
	while (!has_stopped && heartbeat_now_ms() - start_ms < limit_ms) {
		pause_unlocked(hb);
		has_stopped = stop_regions(hb, start_ms) && !hb->is_adding_peers;
	}
	EACH_REGION(region, hb)
		if (region->should_stop || region->read_ms < start_ms)
			lg_warn("this node has left the cluster, but %s does not respond: the "
				"daemon exits when that I/O completes or fails", region->path);
	heartbeat_unlock(hb);
	if (has_stopped)
		o2cb_kernel_unregister(&hb->conf);
	return has_stopped;
}
