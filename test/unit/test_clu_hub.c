/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The provider `hub` and its hub: what clu.h promises, between several members in one process.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/cluster/clu.h"
#include "test/lib/hub.h"
#include "test/lib/tap.h"

#define NODES	4u
#define WAIT_MS	tap_hang_limit(5000)

static struct member {
	struct clu *clu;
	char seen[8192];
	bool refuses_stop;
} member[NODES];

static char dir[64];
static pid_t hub;

static void note(struct member *m, const char *fmt, ...) CM_PRINTF(2, 3);

static void note(struct member *m, const char *fmt, ...)
{
	size_t at = strlen(m->seen);
	va_list args;

	va_start(args, fmt);
	vsnprintf(m->seen + at, sizeof(m->seen) - at, fmt, args);
	va_end(args);
}

/* Numbers of views are not noted: only that they grow. */
static void on_view(void *ctx, const struct clu_view *view)
{
	static uint64_t nr[NODES];
	struct member *m = ctx;
	uint32_t i;

	if (view->nr < nr[m - member])
		note(m, "NUMBER GOES BACK;");
	note(m, view->nr == nr[m - member] ? "same" : "view ");
	nr[m - member] = view->nr;
	for (i = 0; i < view->member_count; i++)
		note(m, "%u", view->member[i]);
	note(m, "%s%s;", view->usable ? " usable" : "", view->quorate ? " quorate" : "");
}

static void on_message(void *ctx, uint32_t from, const uint8_t *buf, size_t len_bytes)
{
	note(ctx, "%u:%.*s;", from, (int)len_bytes, (const char *)buf);
}

static void on_owned(void *ctx, const char *name, int result)
{
	note(ctx, "owned %s %d;", name, result);
}

static void on_dead(void *ctx, uint32_t nodeid, int result)
{
	note(ctx, "dead %u %d;", nodeid, result);
}

static void on_node_lock(void *ctx, bool is_held)
{
	struct member *m = ctx;

	note(m, "lock %s;", !is_held ? "lost" : clu_node_lock_adopted(m->clu) ? "adopted" : "new");
}

static void on_lost(void *ctx, const char *reason)
{
	(void)reason;
	note(ctx, "lost;");
}

static bool on_may_stop(void *ctx)
{
	struct member *m = ctx;

	return !m->refuses_stop;
}

static const struct clu_callbacks callbacks = {
	.view = on_view, .message = on_message, .owned = on_owned, .dead = on_dead,
	.node_lock = on_node_lock, .lost = on_lost, .may_stop = on_may_stop,
};

static int join_as(uint32_t nodeid, bool with_locks, bool allow_no_fencing, struct cm_errmsg *err)
{
	char provider[96];
	struct clu_config config = {
		.provider = provider, .group = "test", .with_locks = with_locks,
		.allow_no_fencing = allow_no_fencing, .callbacks = &callbacks,
		.ctx = &member[nodeid],
	};

	snprintf(provider, sizeof(provider), "hub:%s/%u", dir, nodeid);
	member[nodeid].seen[0] = 0;
	return clu_create(&config, &member[nodeid].clu, err);
}

static void join(uint32_t nodeid)
{
	struct cm_errmsg err;

	OK(!join_as(nodeid, true, false, &err), "node %u joins", nodeid);
}

static void leave(uint32_t nodeid, bool is_clean)
{
	if (is_clean)
		clu_leave_clean(member[nodeid].clu);
	else
		clu_destroy(member[nodeid].clu);
	member[nodeid].clu = NULL;
}

/* What can be dispatched within @wait_ms; returns whether there was anything. */
static bool dispatch(int wait_ms)
{
	struct pollfd fds[NODES];
	int fd[CLU_FDS_MAX];
	uint32_t i;

	for (i = 0; i < NODES; i++)
		fds[i] = (struct pollfd){
			.fd = member[i].clu && clu_fds(member[i].clu, fd) ? fd[0] : -1,
			.events = POLLIN,
		};
	if (poll(fds, NODES, wait_ms) <= 0)
		return false;
	for (i = 0; i < NODES; i++)
		if (fds[i].revents)
			clu_dispatch(member[i].clu);
	return true;
}

/* All of @want comes, and nothing else. */
static void sees(uint32_t nodeid, const char *want, const char *what)
{
	int tries = WAIT_MS / 10;

	while (strlen(member[nodeid].seen) < strlen(want) && tries-- > 0)
		(void)dispatch(10);
	while (dispatch(20))
		;
	IS_STR(member[nodeid].seen, want, "%u: %s", nodeid, what);
	member[nodeid].seen[0] = 0;
}

static void tell(const char *command)
{
	IS_STR(hub_tell(dir, "%s", command), "", "hub: %s", command);
}

static void test_places(void)
{
	static const char *const bad[] = {"hub:", "hub:x", "hub:x/", "hub:x/0", "hub:x/64",
					  "hub:x/1x"};
	struct clu_config config = {.group = "test", .callbacks = &callbacks};
	struct cm_errmsg err;
	struct clu *clu;
	uint32_t i;

	for (i = 0; i < CM_ARRAY_COUNT(bad); i++) {
		config.provider = bad[i];
		IS_INT(clu_create(&config, &clu, &err), -EINVAL, "%s", err.text);
	}
	config.provider = "hub:/nonexistent/1";
	IS_INT(clu_create(&config, &clu, &err), CM_E_CLU_NO_COROSYNC, "%s", err.text);
	config.provider = "hub";
	IS_INT(clu_create(&config, &clu, &err), -EINVAL, "%s", err.text);
	config.provider = "local:x";
	IS_INT(clu_create(&config, &clu, &err), -EINVAL, "%s", err.text);
}

static void test_views(void)
{
	char seen[64];

	tell("nodes 3");
	join(1);
	OK(clu_nodeid(member[1].clu) == 1 && clu_fencing_on(member[1].clu), "who, and fencing");
	IS_INT(clu_send(member[1].clu, "a", 1), 0, "sent before the first view");
	IS_STR(member[1].seen, "", "nothing happens inside a call");
	sees(1, "view 1;1:a;", "a view, and its message; one of three is no majority");
	join(2);
	sees(1, "view 12 quorate;lock new;same12 usable quorate;", "two are");
	sees(2, "view 12 quorate;lock new;same12 usable quorate;", "the same");
	join(3);
	sees(3, "view 123 quorate;lock new;same123 usable quorate;", "a third");
	IS_INT(clu_send(member[3].clu, "x", 1) | clu_send(member[2].clu, "y", 1), 0, "two send");
	while (strlen(member[3].seen) < 8 && dispatch(WAIT_MS))
		;
	snprintf(seen, sizeof(seen), "view 123 usable quorate;%.32s", member[3].seen);
	OK(strstr(seen, "3:x;") && strstr(seen, "2:y;"), "both come, to the senders, too");
	sees(1, seen, "in one order");
	sees(2, seen, "for all");
	member[3].seen[0] = 0;

	tell("partition 1,2 3");
	sees(1, "view 12 usable quorate;", "the majority");
	sees(3, "view 3;", "and the rest");
	sees(2, "view 12 usable quorate;", "the majority");
	IS_INT(clu_send(member[3].clu, "alone", 5), 0, "a message on the other side");
	sees(3, "3:alone;", "is heard there");
	tell("heal");
	sees(1, "view 123 usable quorate;", "together, and the message is not heard here");
	sees(3, "view 123 usable quorate;", "together");
	sees(2, "view 123 usable quorate;", "together");

	tell("quorum no");
	sees(1, "same123;", "quorum is lost: the same view");
	tell("quorum auto");
	sees(1, "same123 usable quorate;", "and back");
	sees(3, "same123;same123 usable quorate;", "for all");
	tell("down 3");
	sees(3, "same123 quorate;lost;", "a node that is down has lost all");
	sees(1, "view 12 usable quorate;", "the others see it go");
	leave(3, false);
	tell("fenced 3");
	member[2].seen[0] = 0;
}

/* Somebody who dies and is back at once is missing in one view. */
static void test_absence(void)
{
	leave(2, false);
	join(2);
	sees(1, "view 1 usable quorate;view 12 usable quorate;", "a view without it comes between");
	sees(2, "view 12 quorate;lock adopted;same12 usable quorate;", "its lock was held");
	leave(2, true);
	join(2);
	sees(1, "view 1 usable quorate;view 12 usable quorate;", "after a clean leave, too");
	sees(2, "view 12 quorate;lock new;same12 usable quorate;", "but its lock was not");
}

static void test_own(void)
{
	IS_INT(clu_own(member[2].clu, "oos:a"), 0, "own");
	sees(2, "owned oos:a 0;", "granted");
	IS_INT(clu_own(member[2].clu, "oos:a"), 0, "own what is held");
	sees(2, "owned oos:a 0;", "says so again");
	IS_INT(clu_own(member[1].clu, "oos:a") | clu_own(member[1].clu, "oos:b"), 0, "another");
	clu_disown(member[1].clu, "oos:b");
	sees(1, "", "waits; and what was taken back does not come");
	leave(2, false);
	sees(1, "view 1 usable quorate;", "the owner's daemon dies: it goes on waiting");
	IS_STR(hub_tell(dir, "locks"), "node:1=1 node:2=2 oos:a=2", "the owner owns");
	join(2);
	sees(2, "view 12 quorate;lock adopted;same12 usable quorate;", "is back");
	clu_disown(member[2].clu, "oos:a");
	sees(1, "view 12 usable quorate;owned oos:a 0;", "what a former process held is given up");
	clu_disown(member[1].clu, "oos:a");
	IS_INT(clu_own(member[1].clu, "oos:a"), 0, "asked for,");
	clu_disown(member[1].clu, "oos:a");
	IS_INT(clu_own(member[1].clu, "oos:a"), 0, "taken back, and asked for");
	sees(1, "owned oos:a 0;", "one answer");
	clu_disown(member[1].clu, "oos:a");
	sees(2, "", "it is free");
}

static void test_proofs(void)
{
	IS_INT(clu_own(member[2].clu, "oos:c"), 0, "node 2 owns");
	sees(2, "owned oos:c 0;", "something");
	tell("down 2");
	leave(2, false);
	IS_INT(clu_prove_dead(member[1].clu, 2) | clu_own(member[1].clu, "oos:c"), 0, "its death?");
	sees(1, "view 1;", "nobody knows, and no quorum");
	tell("quorum yes");
	sees(1, "same1 usable quorate;", "quorum alone proves nothing");
	IS_INT(clu_own(member[1].clu, "oos:d"), 0, "a lock that was always free");
	sees(1, "", "waits for the fencing, too");
	tell("fenced 2");
	sees(1, "dead 2 0;owned oos:c 0;owned oos:d 0;", "proven; what it owned is free");
	IS_INT(clu_prove_dead(member[1].clu, 2), 0, "again");
	sees(1, "dead 2 0;", "the same");
	join(2);
	sees(2, "view 12 quorate;", "it is back, and waits for its lock");
	sees(1, "view 12 usable quorate;", "which the proof holds");
	clu_proof_release(member[1].clu, 2);
	sees(2, "lock new;same12 usable quorate;", "until it is released");
	tell("steal 2");
	sees(2, "lock lost;same12 quorate;", "a lock that is gone");
	IS_INT(clu_prove_dead(member[1].clu, 2), 0, "the lock of a member is free");
	sees(1, "dead 2 -114;", "an alarm");
	IS_INT(clu_kill_node(member[1].clu, 2, "late"), 0, "have it killed");
	(void)dispatch(20);
	IS_STR(hub_tell(dir, "kills"), "2", "the hub knows");
	member[1].refuses_stop = true;
	IS_STR(hub_tell(dir, "kills"), "", "once");
	leave(2, true);
	tell("quorum auto");
	member[1].seen[0] = 0;
}

static void test_no_fencing(void)
{
	struct cm_errmsg err;

	sees(1, member[1].seen, "whatever it was");
	tell("fencing off");
	while (clu_fencing_on(member[1].clu) && dispatch(WAIT_MS))
		;
	OK(!clu_fencing_on(member[1].clu), "known at once");
	IS_INT(join_as(2, true, false, &err), CM_E_CLU_NO_FENCING, "not without: %s", err.text);
	IS_INT(join_as(2, true, true, &err), 0, "unless it is allowed");
	IS_INT(join_as(3, true, true, &err), 0, "for two");
	sees(2, "view 12 quorate;lock new;same12 usable quorate;view 123 usable quorate;", "in");
	tell("unfenced 300");
	tell("down 3");
	leave(3, false);
	IS_INT(clu_prove_dead(member[1].clu, 3) | clu_prove_dead(member[2].clu, 3), 0, "dead?");
	sees(2, "view 12 usable quorate;", "by the clock");
	clu_proof_release(member[1].clu, 3);
	OK(strstr(member[1].seen, "dead 3 -1402;"), "no proof for who insists: %s",
	   member[1].seen);
	sees(2, "dead 3 0;", "one for the other, in time");
	leave(2, true);
	tell("fencing on");
}

static void test_caps(void)
{
	struct cm_errmsg err;

	tell("off kill");
	join(2);
	IS_INT(clu_require(member[2].clu, CLU_CAP_OWN | CLU_CAP_PROVE_DEAD, &err), 0, "it can own");
	IS_INT(clu_require(member[2].clu, CLU_CAP_KILL_NODE, &err), -ENOTSUP, "%s", err.text);
	IS_INT(clu_kill_node(member[2].clu, 1, "x"), -ENOTSUP, "nor does it try");
	tell("on kill");
	OK(!strncmp(hub_tell(dir, "off x"), "error", 5), "no such capability");
}

/* The hub asks while we wait for its answer: so another process asks it. */
static void test_stop(void)
{
	pid_t pid = fork();
	int status = 0;

	if (!pid)
		_exit(strcmp(hub_tell(dir, "stop 1"), "no") != 0);
	while (waitpid(pid, &status, WNOHANG) == 0)
		(void)dispatch(10);
	IS_INT(status, 0, "a stop is refused");
}

static void test_delay(void)
{
	static char want[8192];
	uint32_t i;

	tell("delay 30");
	while (dispatch(50))
		;
	member[1].seen[0] = member[2].seen[0] = 0;
	for (i = 0; i < 200; i++) {
		struct clu *clu = member[1 + i % 2].clu;
		char text[8];

		snprintf(text, sizeof(text), "%u", i);
		if (clu_send(clu, text, strlen(text)))
			break;
	}
	IS_U64(i, 200, "sent");
	while (strlen(member[1].seen) < 1090 && dispatch(WAIT_MS))
		;
	memcpy(want, member[1].seen, sizeof(want));
	sees(2, want, "late, but in one order");
	OK(strlen(want) == 1090, "and all");
}

static void test_end(void)
{
	kill(hub, SIGKILL);
	waitpid(hub, NULL, 0);
	member[1].seen[0] = 0;
	sees(1, "same12 quorate;lost;", "without the hub all is lost");
	IS_INT(clu_send(member[1].clu, "x", 1), CM_E_CLU_LOST, "no sending");
	IS_INT(clu_own(member[1].clu, "x"), CM_E_CLU_LOST, "no owning");
	IS_INT(clu_timeout_ms(member[1].clu), -1, "nothing to wait for");
	leave(1, true);
	leave(2, false);
}

int main(void)
{
	char path[96];

	alarm(tap_hang_limit(120));
	snprintf(dir, sizeof(dir), "./t_hub.%d", (int)getpid());
	if (!OK(!mkdir(dir, 0700), "a folder"))
		return tap_done();
	test_places();
	hub = hub_start(dir);
	if (OK(hub > 0, "a hub")) {
		test_views();
		test_absence();
		test_own();
		test_proofs();
		test_no_fencing();
		test_caps();
		test_stop();
		test_delay();
		test_end();
	}
	snprintf(path, sizeof(path), "%s/hub", dir);
	OK(!unlink(path) && !rmdir(dir), "nothing is left");
	return tap_done();
}
