/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The requests of lib/daemon/legs_ctl.h against three daemons. The tables are loaded and pinned but
 * never resumed; test/shell/14x run them on a kernel.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/witness.h"
#include "test/hub/world.h"
#include "test/lib/hub.h"
#include "test/lib/tap.h"

#define WAIT_MS		30000u
#define STEP_MS		50u
#define MIRRORED	"gen=2 images=2 ids=0000000a,0000000b logs=" NODE_LOG_DEV ",1:1"
#define LEG_A		1u
#define LEG_B		2u

static const struct cml_pin plain = { .client = WIRE_CLIENT_CONNECTOR };
static char sock[NODES][128];
static struct legs_report report;
static struct cm_errmsg err;

/* The first copy is the log that world_end() checks. */
static bool copies_make(void)
{
	char path[128];
	bool is_made;
	int fd;

	(void)snprintf(path, sizeof(path), "%s/logdev-b", mirror.dir);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	is_made = fd >= 0 && !ftruncate(fd, 8 << 20) && !close(fd);
	for (uint32_t n = 0; n < NODES; n++) {
		(void)snprintf(sock[n], sizeof(sock[n]), "%.80s/cmirrord.sock", node[n].dir);
		(void)snprintf(path, sizeof(path), "%.80s/1:1", node[n].dir);
		is_made &= !symlink("../logdev-b", path);
	}
	return is_made;
}

static int kernel_ask(uint32_t n, uint64_t luid, uint32_t type, const char *words)
{
	struct kabi_req req;

	fk_fill(node[n].fk, &req, type);
	req.luid = luid;
	if (type == KABI_CTR)
		(void)snprintf(req.args, sizeof(req.args), "%u clustered-disk %s %u nosync %s",
			       FK_REGIONS * FK_REGION_SECT, mirror.log_path, FK_REGION_SECT, words);
	return fk_ask_once(node[n].fk, &req, NULL);
}

static bool table_load(uint32_t n, const char *words)
{
	return !kernel_ask(n, 1, KABI_CTR, words) && !kernel_ask(n, 1, KABI_GET_SYNC_COUNT, "");
}

static bool table_remove(uint32_t n)
{
	if (kernel_ask(n, 1, KABI_DTR, ""))
		return false;
	for (uint32_t ms = 0; ms < WAIT_MS; ms += STEP_MS, fk_pause_ms(STEP_MS))
		if (legs_ctl_status(sock[n], mirror.uuid, &report, &err) == -ENOENT)
			return true;
	return false;
}

static int pin(uint32_t n, const struct cml_pin *request)
{
	int r = legs_ctl_pin(sock[n], mirror.uuid, request, WAIT_MS, &report, &err);

	return r ? r : (int)report.status.pin;
}

static bool becomes_current(uint32_t legs)
{
	for (uint32_t ms = 0; ms < WAIT_MS; ms += STEP_MS, fk_pause_ms(STEP_MS))
		if (!legs_ctl_status(sock[0], mirror.uuid, &report, &err) &&
		    report.status.is_committed && report.status.states.current == legs)
			return true;
	return false;
}

static struct leg_record witness_of(uint32_t n)
{
	struct leg_record record;
	char dir[128];

	(void)snprintf(dir, sizeof(dir), "%.80s/state", node[n].dir);
	(void)witness_file_read(dir, mirror.uuid, &record);
	return record;
}

static void bad_requests(void)
{
	static const char *const bad[] = {
		"pin", "pin client=x", "pin client=kmod missing=4", "pin client=kmod force=3",
		"pin client=kmod force=1 missing=1", "pin client=kmod stale_gen=\"1 -2\"",
		"unpin timeout_ms=soon", "legs-failed", "legs-failed legs=0",
		"legs-reachable legs=4", "legs-offline legs=512", "legs devs=1:2",
	};
	char request[256];

	IS_INT(pin(0, &plain), -ENOENT, "a pin needs a table");
	OK(table_load(0, NODE_LEG_ARGS) && !legs_ctl_status(sock[0], mirror.uuid, &report, &err) &&
	   report.status.set.count == 3, "a single log counts as a leg");
	IS_INT(kernel_ask(0, 2, KABI_CTR, MIRRORED), -EBUSY, "other log copies do not mix");
	OK(table_remove(0) && table_load(0, MIRRORED), "a table with a mirrored log");
	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++) {
		(void)snprintf(request, sizeof(request), "%s uuid=%s", bad[i], mirror.uuid);
		IS_INT(ctl_client_call(sock[0], request, 20, NULL, NULL, &err), -EINVAL,
		       "%s", bad[i]);
	}
	IS_INT(legs_ctl_offline(sock[0], mirror.uuid, LEG_A, 100, &err), -EAGAIN,
	       "only a member takes a leg offline");
}

static void pins(void)
{
	OK(table_load(1, MIRRORED) && !kernel_ask(2, 1, KABI_CTR, MIRRORED), "two more tables");
	for (uint32_t n = NODES; n-- > 0;)
		IS_INT(pin(n, &plain), CML_PIN_READY, "node %u is pinned", n + 1);
	OK(becomes_current(LEG_A | LEG_B) && report.status.set.id[1] == 0xb,
	   "both legs are current");
	fk_pause_ms(1500);
	OK(!legs_ctl_status(sock[2], mirror.uuid, &report, &err) &&
	   report.status.pin == CML_PIN_READY, "a silent table is kept while it is pinned");
	IS_INT(ctl_client_call(sock[0], "rest uuid=LVM-hub-test on=1", 20, NULL, NULL, &err),
	       -EBUSY, "a pinned log is not at rest");
}

static void change_count(void *ctx, const char *uuid, const struct legs_report *changed)
{
	*(int *)ctx += !strcmp(uuid, mirror.uuid);
	report = *changed;
}

static void failure_and_return(void)
{
	struct pollfd watch = { .events = POLLIN };
	struct legs_cursor cursor = { .life = 0 };
	int count = 0;

	watch.fd = legs_ctl_watch_send(sock[0], &cursor, WAIT_MS, &err);
	OK(!legs_ctl_watch_receive(sock[0], watch.fd, &cursor, change_count, &count, &err) &&
	   count == 1, "a new watcher gets the log");
	for (uint32_t i = 0; i < CTL_CONNS_MAX + 64; i++, fk_pause_ms(1))
		close(legs_ctl_watch_send(sock[0], &cursor, 10 * WAIT_MS, &err));
	watch.fd = legs_ctl_watch_send(sock[0], &cursor, 10 * WAIT_MS, &err);
	IS_INT(poll(&watch, 1, 200), 0, "then it waits, even after many others have hung up");
	OK(!legs_ctl_failed(sock[1], mirror.uuid, LEG_A, &err) && poll(&watch, 1, WAIT_MS) == 1 &&
	   !legs_ctl_watch_receive(sock[0], watch.fd, &cursor, change_count, &count, &err) &&
	   count == 2 && report.status.states.live == LEG_B, "another node's failure wakes it");
	OK(becomes_current(LEG_B) && report.status.states.since_s[0], "it is committed and dated");
	for (uint32_t n = 0; n < NODES; n++) {
		IS_U64(witness_of(n).states.current, LEG_B, "node %u is a witness", n + 1);
		IS_INT(legs_ctl_offline(sock[n], mirror.uuid, LEG_B, WAIT_MS, &err), -EBUSY,
		       "it keeps the last leg online");
		IS_INT(legs_ctl_reachable(sock[n], mirror.uuid, LEG_A, 0, 0, &err), 0, "it sees A");
	}
	OK(becomes_current(LEG_A | LEG_B), "A returns");
}

static void offline_waits_for_fencing(void)
{
	node_crash(&node[2]);
	(void)hub_tell(mirror.dir, "down 3");
	IS_INT(legs_ctl_offline(sock[0], mirror.uuid, LEG_A, 2000, &err), -ETIMEDOUT,
	       "offline is not committed before a lost node is fenced");
	(void)hub_tell(mirror.dir, "fenced 3");
	IS_INT(legs_ctl_offline(sock[0], mirror.uuid, LEG_A, WAIT_MS, &err), 0, "afterwards it is");
	IS_U64(witness_of(1).states.offline, LEG_A, "on the other member too");
	node_boot(&node[2]);
}

static void stale_leg_is_refused(void)
{
	struct cml_pin only_a = { .client = WIRE_CLIENT_CONNECTOR, .missing = LEG_B };
	const struct leg_set set = report.status.set;
	const struct leg_record record = witness_of(0);

	OK(table_remove(0) && table_remove(1) && world_settle("all leave") &&
	   table_load(2, MIRRORED), "the node that missed this loads a table");
	OK(pin(2, &only_a) == CML_PIN_REFUSED && report.status.refusal == LEG_REFUSAL_NO_WITNESS,
	   "A alone needs witnesses");
	leg_witnesses_add(&only_a.witnesses, &set, &record);
	only_a.witnesses.is_complete = true;
	OK(pin(2, &only_a) == CML_PIN_REFUSED && report.status.refusal == LEG_REFUSAL_STALE &&
	   *report.pin_reason, "which know it as stale");
	OK(table_remove(2) && table_load(0, MIRRORED) && pin(0, &plain) == CML_PIN_READY &&
	   report.status.states.offline == LEG_A, "with both legs it starts, and A is offline");
	OK(!legs_ctl_online(sock[0], mirror.uuid, LEG_A, WAIT_MS, &err) &&
	   !legs_ctl_reachable(sock[0], mirror.uuid, LEG_A, 0, 0, &err) &&
	   becomes_current(LEG_A | LEG_B),
	   "until it is brought online");
	OK(!legs_ctl_unpin(sock[0], mirror.uuid, &err) && table_remove(0), "the pin ends");
}

int main(void)
{
	if (!world_start())
		return tap_done();
	if (OK(copies_make(), "copies of different sizes") && world_settle("three daemons")) {
		bad_requests();
		pins();
		failure_and_return();
		offline_waits_for_fencing();
		stale_leg_is_refused();
	}
	return world_end(true);
}
