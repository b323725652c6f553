/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_host.c - cmirrord's host over a socket pair that plays the kernel, the local provider, and a
 * file as log device: what is answered to whom, and what a next process finds.
 */
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemons/cmirrord/host.h"
#include "lib/daemon/witness.h"
#include "lib/kernel/kch_connector.h"
#include "test/lib/tap.h"

#define LUID	0xffff888012345600u

/* The devices are files in the working directory, which also stands for /run. */
#define LOG_DEV		"1:0"
#define SMALL_DEV	"1:1"
#define STATE_DIR	"state"
#define DISK(len, dev, region) \
	#len " clustered-disk /dev/null " #region " gen=2 images=2 ids=a,b,c logs=-,-," dev
#define CORE(len, region) #len " clustered-core " #region " gen=2 images=2 ids=a,b logs=-,-"

/* CTR lines: of the usual table, and of those that may follow it in a change. */
static const char usual[] = DISK(65536, LOG_DEV, 1024), longer[] = DISK(131072, LOG_DEV, 1024),
		  shorter[] = DISK(64512, LOG_DEV, 1024);
static int kernel;		/* our end */
static struct loop *loop;
static uint32_t seq;

static int fake_open(int channel, struct kch **out)
{
	return kch_connector_over(channel, false, out);
}

static struct kch_ops fake_ops;

static int hold_fd = -1;

static struct host *host_start(void)
{
	struct host_config config = {
		.provider = "local", .kch_ops = &fake_ops, .ctl_path = "sock", .run_dir = ".",
		.state_dir = STATE_DIR,
	};
	struct host *host = NULL;
	struct cm_errmsg err = {.text = ""};
	struct conf conf;
	int pair[2];

	conf_defaults(&conf);
	conf.client = CONF_CLIENT_CONNECTOR;	/* the fake kernel, not this machine's module */
	config.conf = &conf;
	fake_ops = kch_connector;
	fake_ops.open = fake_open;
	fake_ops.take_over = NULL;
	config.offside_fd = offside_fork(-1, NULL);
	if (socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, pair) || loop_create(&loop))
		return NULL;
	kernel = pair[1];
	config.channel = pair[0];
	config.hold_fd = hold_fd;
	config.loop = loop;
	if (!OK(!host_create(&config, &host, &err), "host: %s", err.text))
		return NULL;
	return host;
}

/* A request; its answer, or error 1 when none comes within a second. */
static struct kabi_reply ask(struct kabi_req *req)
{
	struct kabi_reply reply = {.error = 1};
	uint8_t buf[2048];
	unsigned int i;
	ssize_t got;
	size_t len;

	req->luid = req->luid ? req->luid : LUID;
	if (!req->uuid[0])
		memcpy(req->uuid, "LVM-test", 9);
	req->version = req->version ? req->version : 3;
	req->seq = ++seq;
	len = kabi_req_encode(req, buf);
	if (send(kernel, buf, len, 0) != (ssize_t)len)
		return reply;
	for (i = 0; i < 100; i++) {
		loop_once(loop, 10);
		got = recv(kernel, buf, sizeof(buf), MSG_DONTWAIT);
		if (got <= 0)
			continue;
		if (kabi_reply_decode(buf, (size_t)got, &reply) || reply.seq != seq)
			reply.error = 2;
		break;
	}
	return reply;
}

static int ask_error(uint32_t type)
{
	struct kabi_req req = {.type = type, .region_count = 1};

	if (type == KABI_FLUSH || type == KABI_RESUME || type == KABI_GET_SYNC_COUNT)
		req.region_count = 0;
	return ask(&req).error;
}

static struct kabi_reply ctr_of(const char *uuid, uint64_t luid, uint32_t version, const char *args)
{
	struct kabi_req req = {.type = KABI_CTR, .luid = luid, .version = version};

	snprintf(req.uuid, sizeof(req.uuid), "%s", uuid);
	snprintf(req.args, sizeof(req.args), "%s", args);
	return ask(&req);
}

/* As the kernel says it after -ESRCH. */
static int ctr_replay(uint64_t luid, const char *args)
{
	struct kabi_req req = {
		.type = KABI_CTR, .luid = luid, .uuid = "LVM-test", .is_replay = true,
	};

	snprintf(req.args, sizeof(req.args), "%s", args);
	return ask(&req).error;
}

static void test_unknown(void)
{
	static const uint32_t replayed[] = {
		KABI_IN_SYNC, KABI_MARK_REGION, KABI_CLEAR_REGION, KABI_GET_RESYNC_WORK,
		KABI_SET_REGION_SYNC, KABI_GET_SYNC_COUNT, KABI_STATUS_INFO,
		KABI_IS_REMOTE_RECOVERING,
	};
	unsigned int i;

	for (i = 0; i < CM_ARRAY_COUNT(replayed); i++)
		IS_INT(ask_error(replayed[i]), -ESRCH, "%s of an unknown log: replay it",
		       kabi_type_name(replayed[i]));
	IS_INT(ask(&(struct kabi_req){.type = KABI_FLUSH, .region_count = 1}).error, -ESRCH,
	       "a FLUSH that marks: replay it");
	IS_INT(ask_error(KABI_FLUSH), 0, "one that does not: its replay could follow a suspend");
	IS_INT(ask_error(KABI_DTR), 0, "nothing to destroy");
	IS_INT(ask_error(KABI_PRESUSPEND), 0, "nothing to stop");
	IS_INT(ask_error(KABI_POSTSUSPEND), 0, "nothing to stop");
	IS_INT(ask_error(KABI_RESUME), 0, "a RESUME has no replay: an error could cost data");
	IS_INT(ask_error(KABI_IS_CLEAN), -ENOSYS, "a type no kernel sends");
	IS_INT(ask_error(99), -ENOSYS, "a type nobody knows");
}

static void test_bad_ctr(void)
{
	IS_INT(ctr_of("a", 1, 3, " ").error, -EINVAL, "no arguments");
	IS_INT(ctr_of("a", 1, 3, "64 snapshot-log 8").error, -EINVAL, "a type that is not ours");
	IS_INT(ctr_of("a", 1, 3, CORE(64, 3)).error, -EINVAL, "region size 3");
	IS_INT(ctr_of("a", 1, 3, CORE(999999999999, 2)).error, -E2BIG, "regions");
	IS_INT(ctr_of("a", 1, 3, DISK(64, "511:9", 2)).error, -ENODEV, "no such device");
	IS_INT(ctr_of("a", 1, 3, DISK(64, SMALL_DEV, 2)).error, -ENOSPC, "a log too small");
	IS_INT(ask_error(KABI_GET_SYNC_COUNT), -ESRCH, "nothing is left of them");
}

/* A CTR that nobody answered for 15 s, and its repetition: the kernel hears the second answer. */
static void test_waited(const char *args)
{
	struct kabi_req req = {
		.type = KABI_CTR, .luid = LUID + 8, .version = 3, .uuid = "LVM-test",
	};
	struct kabi_req dtr = {.type = KABI_DTR, .luid = LUID + 8};
	struct kabi_reply reply = {.error = 1};
	uint8_t buf[2048];
	ssize_t got;
	uint32_t i;

	snprintf(req.args, sizeof(req.args), "%s", args);
	for (i = 0; i < 2; i++) {
		req.seq = ++seq;
		OK(send(kernel, buf, kabi_req_encode(&req, buf), 0) > 0, "a request waits");
	}
	for (i = 0; i < 100 && reply.seq != seq; i++) {
		loop_once(loop, 10);
		while ((got = recv(kernel, buf, sizeof(buf), MSG_DONTWAIT)) > 0)
			OK(!kabi_reply_decode(buf, (size_t)got, &reply), "an answer");
	}
	IS_INT(reply.error, 0, "the answer that counts is like the first");
	IS_INT(ask(&dtr).error, 0, "DTR");
}

/* The file in /run lists a running table whose DTR no daemon has received. */
static void test_reused_luid(struct host *host)
{
	struct kabi_req dtr = {.type = KABI_DTR, .luid = LUID + 16};
	struct persist *persist = &mlog_find(host, "LVM-test")->persist;

	CM_ASSERT(!persist_luid_add(persist, dtr.luid));
	persist_running_set(persist, dtr.luid, true);
	IS_INT(ctr_of("LVM-test", dtr.luid, 3, usual).error, 0, "a new table at an old address");
	IS_U64(persist_running_count(persist->head), 0, "does not count as running");
	IS_INT(ask(&dtr).error, 0, "DTR");
}

static void test_life(struct host *host)
{
	struct kabi_req req = {.type = KABI_GET_REGION_SIZE};
	struct kabi_reply reply;
	uint64_t size = 0;

	reply = ctr_of("LVM-test", LUID, 3, usual);
	IS_INT(reply.error, 0, "CTR");
	IS_U64(reply.data_bytes, 0, "no device is named: the log device is ours alone");
	IS_INT(ctr_replay(LUID, usual), 0, "the same again");
	test_waited(usual);
	test_reused_luid(host);
	reply = ask(&req);
	memcpy(&size, reply.data, sizeof(size));
	IS_U64(size, 1024, "region size");

	IS_INT(ctr_of("LVM-test", LUID + 64, 3, longer).error, -EBUSY, "another geometry");
	IS_INT(ctr_of("LVM-test", LUID + 64, 3, CORE(65536, 1024)).error, -EBUSY,
	       "another type");
	reply = ctr_of("LVM-test", LUID + 64, 2, usual);
	IS_INT(reply.error, 0, "a second table, by a kernel of version 2");
	req = (struct kabi_req){.type = KABI_DTR, .luid = LUID + 64};
	IS_INT(ask(&req).error, 0, "which goes again");
	IS_INT(ask_error(KABI_RESUME), 0, "RESUME");
	IS_INT(ask_error(KABI_MARK_REGION), 0, "MARK");
	IS_INT(ask_error(KABI_FLUSH), 0, "FLUSH");
	OK(host_has_live(host), "an instance runs");
	IS_INT(ctr_of("LVM-other", LUID + 128, 3, CORE(64, 2)).error, 0, "another log");
}

/* As a process that was killed: its successor finds the file and asks for nothing but a replay. */
static void test_successor(void)
{
	struct kabi_req req = {.type = KABI_DTR}, lost = {.type = KABI_DTR, .luid = LUID + 128};
	struct kabi_req cleared = {.type = KABI_DTR, .luid = LUID + 256, .uuid = "LVM-test"};
	struct host *host;

	close(kernel);
	host = host_start();
	if (!host)
		return;
	IS_INT(ask_error(KABI_MARK_REGION), -ESRCH, "a successor asks for a replay");
	memcpy(lost.uuid, "LVM-other", 10);
	IS_INT(ask(&lost).error, 0, "DTR of a table that did not come back: nothing stays of it");
	IS_INT(ctr_of("LVM-test", LUID + 256, 3, usual).error, 0, "another table of it is loaded");
	IS_INT(ask(&cleared).error, 0, "and cleared");
	loop_once(loop, 10);
	IS_U64(host->mlog_count, 0, "the log is closed");
	OK(host_has_live(host), "the table that is active counts");
	IS_INT(ctr_replay(LUID, usual), 0, "CTR, replayed");
	IS_INT(ask_error(KABI_RESUME), 0, "RESUME, replayed");
	IS_INT(ask_error(KABI_MARK_REGION), 0, "MARK");
	IS_INT(ask_error(KABI_CLEAR_REGION), 0, "CLEAR");
	IS_INT(ask_error(KABI_PRESUSPEND), 0, "PRESUSPEND");
	/* The legs are not known here: the marks cannot be dropped, they go out of sync. */
	IS_INT(ask_error(KABI_POSTSUSPEND), 0, "POSTSUSPEND");
	IS_INT(ask(&req).error, 0, "DTR");
	loop_once(loop, 10);
	OK(!host_has_live(host), "nothing runs");
	IS_U64(host->mlog_count, 0, "the log is closed");
	host_destroy(host);
	loop_destroy(loop);
}

static int ask_of(uint64_t luid, uint32_t type)
{
	struct kabi_req req = {.type = type, .luid = luid, .region_count = 1};

	if (type == KABI_RESUME || type == KABI_GET_SYNC_COUNT)
		req.region_count = 0;
	return ask(&req).error;
}

/* A mirror that is suspended is made longer: the kernel loads the new table beside the old one. */
static void test_reshape(void)
{
	const uint64_t next = LUID + 64;
	struct host *host = host_start();

	if (!host)
		return;
	IS_INT(ctr_of("LVM-test", LUID, 3, usual).error | ask_error(KABI_RESUME), 0, "a mirror");
	IS_INT(ctr_of("LVM-test", next, 3, longer).error, -EBUSY, "not while it runs");
	IS_INT(ask_error(KABI_PRESUSPEND) | ask_error(KABI_POSTSUSPEND), 0, "suspended");
	IS_INT(ctr_of("LVM-test", next, 3, longer).error, 0, "a longer table");
	IS_INT(ask_error(KABI_GET_SYNC_COUNT), -EINVAL, "the old one: no replay is asked for");
	IS_INT(ask_of(next, KABI_RESUME), 0, "the new one runs");
	IS_INT(ask_of(LUID, KABI_DTR), 0, "the old one goes");
	IS_INT(ask_of(next, KABI_MARK_REGION), 0, "MARK");
	OK(host_has_live(host), "it is live");
	IS_INT(ask_of(next, KABI_PRESUSPEND) | ask_of(next, KABI_POSTSUSPEND), 0, "suspended");
	IS_INT(ctr_of("LVM-test", LUID, 3, usual).error, 0, "a shorter one");
	IS_INT(ask_of(LUID, KABI_DTR), 0, "is thrown away");
	IS_INT(ask_of(next, KABI_RESUME), 0, "and the long one is taken back:");
	IS_INT(ask_of(next, KABI_MARK_REGION), -ESRCH, "it has to tell all anew");
	IS_INT(ctr_replay(next, longer), 0, "CTR, replayed");
	IS_INT(ask_of(next, KABI_RESUME) | ask_of(next, KABI_MARK_REGION), 0, "it runs");
	IS_INT(ask_of(next, KABI_PRESUSPEND) | ask_of(next, KABI_POSTSUSPEND) |
		       ask_of(next, KABI_DTR), 0, "it goes");
	loop_once(loop, 10);
	IS_U64(host->mlog_count, 0, "nothing is left");
	host_destroy(host);
	loop_destroy(loop);
	close(kernel);
}

/* As userspace_do_request() of dm-log-userspace-base.c: after -ESRCH all is told again. */
static int ask_until(uint64_t luid, uint32_t type, const char *args)
{
	int tries, error = -ESRCH;

	for (tries = 0; tries < 3 && error == -ESRCH; tries++) {
		error = ask_of(luid, type);
		if (error == -ESRCH &&
		    (ctr_replay(luid, args) || ask_of(luid, KABI_RESUME)))
			return -EBUSY;	/* it would try for ever */
	}
	return error;
}

static struct host *host_suspended(void)
{
	struct host *host = host_start();

	if (host)
		IS_INT(ctr_of("LVM-test", LUID, 3, usual).error | ask_error(KABI_RESUME) |
			       ask_error(KABI_PRESUSPEND) | ask_error(KABI_POSTSUSPEND), 0,
		       "a mirror, suspended");
	return host;
}

/* A mirror that is suspended for a change, and a cmirrord that has been killed since. */
static struct host *host_between(void)
{
	if (!host_suspended())
		return NULL;
	close(kernel);
	return host_start();
}

static void all_end(struct host *host, uint64_t luid)
{
	IS_INT(ask_of(luid, KABI_PRESUSPEND) | ask_of(luid, KABI_POSTSUSPEND) |
		       ask_of(luid, KABI_DTR), 0, "it goes");
	loop_once(loop, 10);
	IS_U64(host->mlog_count, 0, "nothing is left");
	host_destroy(host);
	loop_destroy(loop);
	close(kernel);
}

/* Whoever looks at the mirror now must not make the log run: no POSTSUSPEND would come any more. */
static void test_reshape_restart(const char *other)
{
	const uint64_t next = LUID + 64;
	struct host *host = host_between();

	if (!host)
		return;
	IS_INT(ask_until(LUID, KABI_STATUS_INFO, usual), -EINVAL, "dmsetup status");
	IS_INT(ask_until(LUID, KABI_GET_SYNC_COUNT, usual), -EINVAL, "all of it");
	/* It may have begun when nobody was there to ask: then the kernel replays by itself. */
	IS_INT(ctr_replay(LUID, usual) | ask_error(KABI_RESUME), 0, "a replay");
	OK(!host_has_live(host), "nothing runs for that");
	IS_INT(ctr_of("LVM-test", next, 3, other).error, 0, "its next table: %s", other);
	IS_INT(ask_until(LUID, KABI_STATUS_INFO, usual), -EINVAL, "status of the old one");

	close(kernel);		/* killed once more, before the new table is resumed */
	host = host_start();
	if (!host)
		return;
	IS_INT(ask_until(LUID, KABI_STATUS_INFO, usual), -EINVAL, "it is known to a third one");
	IS_INT(ask_of(next, KABI_RESUME), 0, "the new one is resumed");
	IS_INT(ask_until(next, KABI_MARK_REGION, other), 0, "and written");
	IS_INT(ask_until(LUID, KABI_STATUS_INFO, usual), -EINVAL, "status of the old one");
	IS_INT(ask_of(LUID, KABI_DTR), 0, "which goes");
	OK(host_has_live(host), "the new one runs");
	all_end(host, next);
}

/* A table that the kernel has given up behind its CTR gets no DTR, and its address is used anew. */
static void test_stillborn(void)
{
	const uint64_t next = LUID + 64;
	struct host *host = host_start();

	if (!host)
		return;
	IS_INT(ctr_of("LVM-test", next, 3, usual).error, 0, "a table whose loader is killed");
	IS_INT(ctr_of("LVM-test", LUID, 3, usual).error | ask_error(KABI_RESUME), 0, "the next");
	IS_INT(ask_error(KABI_PRESUSPEND) | ask_error(KABI_POSTSUSPEND), 0, "suspended");
	IS_INT(ctr_of("LVM-test", next, 3, longer).error, 0, "a longer one, where the first was");
	IS_U64(host->mlog[0]->ctr.region_count, 128, "the log has its shape");
	IS_INT(ctr_of("LVM-test", next, 3, longer).error, 0, "its CTR is repeated");
	IS_INT(ask_of(next, KABI_RESUME) | ask_of(LUID, KABI_DTR), 0, "it runs");
	all_end(host, next);
}

/* The suspended table went while no cmirrord ran. Writers may be waiting for the next one. */
static void test_address_of_retired(void)
{
	struct host *host = host_between();

	if (!host)
		return;
	IS_INT(ctr_of("LVM-test", LUID, 3, longer).error, 0, "a longer table, where that one was");
	IS_INT(ask_error(KABI_GET_REGION_SIZE), 0, "is taken at the first try");
	IS_INT(ask_error(KABI_RESUME), 0, "it is resumed");
	OK(host_has_live(host) && host->mlog[0]->ctr.region_count == 128, "and runs as it is");
	all_end(host, LUID);
}

/* A table in which a write has failed must be replaced. Not so a later one at its address. */
static void test_nothing_inherited(void)
{
	const uint64_t next = LUID + 64;
	struct host *host = host_start();
	const char *args = DISK(65536, LOG_DEV, 1024) " nosync";
	static struct cml_status status;

	if (!host)
		return;
	IS_INT(ctr_of("LVM-test", LUID, 3, args).error, 0, "a table");
	IS_INT(ask_error(KABI_RESUME) || ask_error(KABI_SET_REGION_SYNC), 0, "a write fails");
	cml_status(host->mlog[0]->cml, &status);
	OK(status.needs_reload, "is to be replaced");
	IS_INT(ask_error(KABI_PRESUSPEND) || ask_error(KABI_POSTSUSPEND), 0, "suspended");
	close(kernel);
	host = host_start();
	if (!host)
		return;
	IS_INT(ctr_of("LVM-test", next, 3, args).error, 0, "another, under the next cmirrord");
	IS_INT(ask_of(next, KABI_RESUME) || ask_error(KABI_DTR), 0, "replaces it");
	IS_INT(ctr_of("LVM-test", LUID, 3, args).error, 0, "a third, where the first was");
	IS_INT(ask_of(next, KABI_PRESUSPEND) || ask_of(next, KABI_POSTSUSPEND) ||
		       ask_error(KABI_RESUME) || ask_of(next, KABI_DTR), 0, "replaces that");
	cml_status(host->mlog[0]->cml, &status);
	OK(!status.needs_reload, "and may stay");
	all_end(host, LUID);
}

/* The change is called off: the old table is resumed, and that is no replay. */
static void test_back_after_restart(void)
{
	struct host *host = host_between();

	if (!host)
		return;
	IS_INT(ask_until(LUID, KABI_STATUS_INFO, usual), -EINVAL, "status");
	IS_INT(ask_error(KABI_RESUME), 0, "the old table is taken back");
	IS_INT(ask_error(KABI_GET_RESYNC_WORK), -ESRCH, "its kernel wants work: so it runs");
	IS_INT(ask_until(LUID, KABI_MARK_REGION, usual), 0, "a write");
	OK(host_has_live(host), "is one of a member");
	all_end(host, LUID);
}

/* A thread of the kernel that had found no daemon wakes when the mirror has been suspended. */
static void test_late_replay(bool is_taken_back)
{
	const uint64_t next = is_taken_back ? LUID : LUID + 64;
	struct host *host = host_suspended();

	if (!host)
		return;
	IS_INT(rest_begin(host->mlog[0]), 0, "for a change");
	IS_INT(ctr_replay(LUID, usual), 0, "a late replay");
	IS_INT(ask_error(KABI_RESUME), 0, "with its RESUME");
	IS_INT(ask_error(KABI_RESUME), 0, "one that is repeated after 15 s");
	IS_INT(ask_error(KABI_FLUSH), 0, "and what the worker wanted");
	OK(!host_has_live(host), "makes nothing run");
	IS_INT(ask_error(KABI_STATUS_INFO), 0, "the core knows the table as before");
	if (is_taken_back)
		rest_end(host->mlog[0]);
	else
		IS_INT(ctr_of("LVM-test", next, 3, longer).error, 0, "a longer table is taken");
	IS_INT(ask_of(next, KABI_RESUME), 0, "the next RESUME");
	OK(host_has_live(host), "counts at once");
	if (!is_taken_back)
		IS_INT(ask_of(LUID, KABI_DTR), 0, "the old table goes");
	all_end(host, next);
}

/* `dmsetup resume` in the middle of a change. */
static void test_resumed_by_hand(void)
{
	struct host *host = host_suspended();

	if (!host)
		return;
	IS_INT(rest_begin(host->mlog[0]), 0, "for a change");
	IS_INT(ask_error(KABI_RESUME), 0, "but it is resumed");
	IS_INT(ask_error(KABI_GET_RESYNC_WORK), -ESRCH, "its kernel wants work: so it runs");
	IS_INT(ask_error(KABI_IN_SYNC), -ESRCH, "no other thread is told anything meanwhile");
	IS_INT(ask_until(LUID, KABI_MARK_REGION, usual), 0, "a write");
	OK(host_has_live(host), "is one of a member");
	IS_INT(rest_begin(host->mlog[0]), -EBUSY, "a log that runs is not called at rest");
	all_end(host, LUID);
}

/* Two threads replay at once, while the log opens. Who got no answer would wait for 15 s. */
static void test_two_resumes(void)
{
	struct kabi_req req = {.type = KABI_RESUME, .luid = LUID, .version = 3, .uuid = "LVM-test"};
	uint32_t i, answer_count = 0;
	struct host *host;
	uint8_t buf[2048];

	host = host_suspended();
	if (!host)
		return;
	for (i = 0; i < 2; i++) {
		req.seq = ++seq;
		OK(send(kernel, buf, kabi_req_encode(&req, buf), 0) > 0, "a RESUME waits");
	}
	for (i = 0; i < 300 && answer_count < 2; i++) {
		loop_once(loop, 10);
		answer_count += recv(kernel, buf, sizeof(buf), MSG_DONTWAIT) > 0;
	}
	IS_U64(answer_count, 2, "each is answered");
	all_end(host, LUID);
}

/* A file that is damaged must not end each cmirrord that finds it. */
static void test_damaged(void)
{
	struct kabi_req dtr = {.type = KABI_DTR};
	struct persist persist;
	struct cm_errmsg err;
	struct host *host;

	if (!OK(!persist_open(".", "LVM-test", CORE(64, 2), 64, &persist, &err), "file"))
		return;
	persist.head->luid[0] = persist.head->luid[1] = LUID;
	persist.head->is_suspended[0] = persist.head->is_suspended[1] = 1;
	persist_close(&persist, true);
	host = host_start();
	if (!host)
		return;
	IS_INT(ctr_replay(LUID, CORE(64, 2)), 0, "a CTR that looks replayed");
	IS_INT(ask_error(KABI_GET_REGION_SIZE), -EINVAL, "and was not: 0 would be its end");
	IS_INT(ctr_of("LVM-test", LUID, 3, CORE(64, 2)).error, 0, "the next try");
	IS_INT(ask_error(KABI_GET_REGION_SIZE), 0, "has one");
	IS_INT(ask(&dtr).error, 0, "DTR");
	loop_once(loop, 10);
	host_destroy(host);
	loop_destroy(loop);
	close(kernel);
}

/* Killed under a running mirror; its suspend waits for the next process, which does not know it. */
static void test_suspend_unknown(void)
{
	const uint64_t next = LUID + 64;
	struct host *host;

	if (!host_start())
		return;
	IS_INT(ctr_of("LVM-test", LUID, 3, usual).error | ask_error(KABI_RESUME) |
		       ask_error(KABI_MARK_REGION), 0, "a mirror in use");
	close(kernel);
	host = host_start();
	if (!host)
		return;
	IS_INT(ask_error(KABI_PRESUSPEND) | ask_error(KABI_POSTSUSPEND), 0, "suspended");
	IS_INT(ask_until(LUID, KABI_STATUS_INFO, usual), -EINVAL, "status");
	OK(host_has_live(host), "what it has left is not forgotten");
	IS_INT(ctr_of("LVM-test", next, 3, shorter).error, 0, "a table of another shape");
	IS_INT(ask_of(next, KABI_RESUME) | ask_of(LUID, KABI_DTR), 0, "takes its place");
	IS_INT(ask_until(next, KABI_MARK_REGION, shorter), 0, "and is written");
	all_end(host, next);
}

/* Who holds the channel is told to end when no table is left, and only then. */
static void test_end(bool has_table)
{
	struct kabi_req dtr = {.type = KABI_DTR};
	char text[16] = "";
	struct host *host;
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return;
	hold_fd = pair[0];
	host = host_start();
	if (!host)
		return;
	IS_INT(ctr_of("LVM-test", LUID, 3, usual).error, 0, "a table is loaded, not resumed");
	if (!has_table)
		IS_INT(ask(&dtr).error, 0, "and cleared");
	loop_once(loop, 10);
	host_destroy(host);
	loop_destroy(loop);
	close(kernel);
	OK(recv(pair[1], text, sizeof(text) - 1, 0) >= 0, "the daemon has ended");
	IS_STR(text, has_table ? "" : HOLDER_END, "what its holder is told");
	close(pair[1]);
}

/* The log's slots are those of another machine from now on. */
static void slots_move(void)
{
	static uint8_t page[DISK_PAGE_BYTES];
	struct disk_geom geom;
	struct disk_sb sb;
	uint32_t copy, i;
	int fd = open(LOG_DEV, O_RDWR);

	OK(!disk_geom_init(&geom, 4 << 20, 64, 1024, DISK_SLOTS_MAX, NULL), "layout");
	for (copy = 0; copy < 2; copy++) {
		if (pread(fd, page, sizeof(page), (off_t)geom.sb_off[copy]) < 0 ||
		    !OK(!disk_sb_decode(page, &sb), "superblock %u", copy))
			continue;
		for (i = 0; i < sb.slot_count; i++)
			sb.slot[i].machine_id[0] ^= 1;
		disk_sb_encode(&sb, page);
		OK(pwrite(fd, page, sizeof(page), (off_t)geom.sb_off[copy]) > 0, "is changed");
	}
	close(fd);
}

/* Without cluster software nobody can say whether another machine still writes. */
static void test_elsewhere(void)
{
	struct kabi_req dtr = {.type = KABI_DTR};
	struct host *host = host_start();

	if (!host)
		return;
	IS_INT(ctr_of("LVM-test", LUID, 3, usual).error, 0, "CTR");
	IS_INT(ask_error(KABI_RESUME) | ask_error(KABI_MARK_REGION), 0, "a log in use");
	close(kernel);		/* it crashes */
	persist_remove(".", "LVM-test");
	slots_move();
	host = host_start();
	if (!host)
		return;
	IS_INT(ctr_of("LVM-test", LUID, 3, usual).error, 0, "CTR");
	(void)ask_error(KABI_RESUME);
	IS_INT(ask_error(KABI_MARK_REGION), -EIO, "of another machine: refused");
	IS_INT(ask_error(KABI_PRESUSPEND) | ask_error(KABI_POSTSUSPEND), 0, "suspended");
	IS_INT(ctr_of("LVM-test", LUID + 64, 3, longer).error, 0, "it is in no longer table's way");
	IS_INT(ask(&dtr).error, 0, "the old one goes");
	all_end(host, LUID + 64);
}

static bool device_make(const char *name, off_t bytes)
{
	int fd = open(name, O_RDWR | O_CREAT, 0600);

	return fd >= 0 && !ftruncate(fd, bytes) && !close(fd);
}

static int file_remove(const char *path, const struct stat *st, int flag, struct FTW *ftw)
{
	(void)st;
	(void)flag;
	(void)ftw;
	return remove(path);
}

int main(void)
{
	struct host *host;
	char dir[64];

	alarm(tap_hang_limit(120));
	snprintf(dir, sizeof(dir), "t_host.%d", (int)getpid());
	if (!OK(!mkdir(dir, 0700) && !chdir(dir) && !mkdir(STATE_DIR, 0700), "a folder"))
		return tap_done();
	log_copies_use_files();
	OK(device_make(LOG_DEV, 4 << 20), "a log device");
	OK(device_make(SMALL_DEV, 65536), "a small one");

	host = host_start();
	if (host) {
		test_unknown();
		test_bad_ctr();
		test_life(host);
		test_successor();
		test_reshape();
		test_stillborn();
		test_nothing_inherited();
		test_address_of_retired();
		test_late_replay(false);
		test_late_replay(true);
		test_resumed_by_hand();
		test_two_resumes();
		test_reshape_restart(longer);
		test_reshape_restart(shorter);	/* its file in /run has the same length */
		test_reshape_restart(usual);	/* only other extents, say */
		test_back_after_restart();
		test_suspend_unknown();
		test_damaged();
		test_end(true);
		test_end(false);
		hold_fd = -1;
		test_elsewhere();
	}
	unlink(LOG_DEV);
	unlink(SMALL_DEV);
	OK(!witness_files_remove(".", (struct witness_version){ disk_uuid_hash("LVM-test"),
								UINT64_MAX }), "the witness goes");
	(void)nftw(STATE_DIR, file_remove, 4, FTW_DEPTH | FTW_PHYS);
	OK(!chdir("..") && !rmdir(dir), "no file is left in /run");
	return tap_done();
}
