/* SPDX-License-Identifier: GPL-2.0-only */
/* test_capacity.c - the limit on active mirrors, also beside a node that can hold only 256. */
#include <errno.h>
#include <string.h>

#include "test/fleet/fleet_int.h"
#include "test/lib/tap.h"

#define OLD_PROTOCOL	4
#define OLD_LIMIT	256U
#define HOLD_MS		60000U

static struct cm_errmsg err;

/* Nodes 1 and 2 each run half of the mirrors. */
static struct fleet *fleet_with(uint32_t count, uint16_t protocol_of_3)
{
	struct fleet *fleet = fleet_create(&(struct fleet_shape){
		.node_count = 3, .mirror_count = count + 2, .region_count = 8,
		.region_size_sect = 1024, .is_in_sync = true });

	fleet_reboot(fleet, 3, protocol_of_3);
	for (uint32_t mirror = 0; mirror < count; mirror++)
		fleet_activate(fleet, 1 + mirror % 2, mirror);
	return fleet;
}

static int room(struct fleet *fleet, uint32_t nodeid, const char *uuid)
{
	return cmn_check_room(fleet->node[nodeid].cmn, uuid, &err);
}

static void membership_renew(struct fleet *fleet)
{
	fleet_view_begin(fleet);
	fleet_settle(fleet);
}

static void test_limit(void)
{
	struct fleet *fleet = fleet_with(CM_MIRRORS_MAX, 0);

	IS_INT(room(fleet, 3, ""), -ENOSPC, "the limit counts the mirrors of all nodes");
	IS_INT(room(fleet, 3, FLEET_UUID_PREFIX "7"), 0, "a running mirror can still be joined");
	fleet_daemon_kill(fleet, 2);
	IS_INT(room(fleet, 3, ""), -ENOSPC, "tables keep their places while cmirrord is down");
	fleet_daemon_start(fleet, 2);
	fleet_replay(fleet, 2);
	fleet_deactivate(fleet, 1, 0);
	IS_INT(room(fleet, 3, ""), 0, "a deactivation makes room");
	fleet_activate(fleet, 3, 0);
	fleet_daemon_kill(fleet, 3);
	fleet_kill(fleet, 2);
	IS_INT(room(fleet, 1, ""), 0, "so does fencing, also while another cmirrord is down");
}

static void test_old_member(void)
{
	struct fleet *fleet = fleet_with(OLD_LIMIT - 1, OLD_PROTOCOL);

	fleet_activate_begin(fleet, 1, OLD_LIMIT - 1);
	fleet_activate_begin(fleet, 2, OLD_LIMIT);
	fleet_settle(fleet);
	IS_INT(fleet_status(fleet, 1, OLD_LIMIT - 1).state, CML_ST_ACTIVE, "the last place");
	IS_INT(fleet_status(fleet, 2, OLD_LIMIT).state, CML_ST_OPENING, "the later JOIN waits");
	OK(room(fleet, 1, "") == -ENOSPC && strstr(err.text, "node 3"), "the old node is named");
	fleet_deactivate(fleet, 1, 0);
	fleet_wait(fleet, 1);
	IS_INT(fleet_status(fleet, 2, OLD_LIMIT).state, CML_ST_ACTIVE, "it gets the next place");
	membership_renew(fleet);
	IS_INT(cmn_check(fleet->node[3].cmn, &err), 0, "the old node still takes part");
	fleet_reboot(fleet, 3, 0);
	IS_INT(room(fleet, 1, ""), 0, "its upgrade raises the limit");
}

static void test_old_arrival(void)
{
	struct fleet *fleet = fleet_with(OLD_LIMIT + 1, 0);

	fleet_reboot(fleet, 3, OLD_PROTOCOL);
	IS_INT(cmn_check(fleet->node[3].cmn, &err), CM_E_CLU_VERSION, "an old node is barred");
	IS_U64(cmn_version(fleet->node[1].cmn), WIRE_VERSION, "and turns no feature off");
	for (uint32_t mirror = 1; mirror <= OLD_LIMIT; mirror += 2)
		fleet_activate(fleet, 1, mirror);
	fleet_reboot(fleet, 2, 0);
	for (uint32_t mirror = 0; mirror <= OLD_LIMIT + 1; mirror++)
		fleet_activate(fleet, 2, mirror);
	fleet_kill(fleet, 1);
	IS_INT(cmn_check(fleet->node[3].cmn, &err), CM_E_CLU_VERSION, "also by a later node");
	fleet_reboot(fleet, 1, 0);
	fleet_deactivate(fleet, 2, 0);
	fleet_deactivate(fleet, 2, 1);
	membership_renew(fleet);
	IS_INT(cmn_check(fleet->node[3].cmn, &err), CM_E_CLU_VERSION, "and while they may resume");
	fleet_wait(fleet, HOLD_MS);
	membership_renew(fleet);
	IS_INT(cmn_check(fleet->node[3].cmn, &err), 0, "but not with 256 mirrors");
}

static void test_restart(void)
{
	struct fleet *fleet = fleet_with(OLD_LIMIT + 1, 0);

	fleet_daemon_kill(fleet, 1);
	fleet_reboot(fleet, 3, OLD_PROTOCOL);
	IS_INT(cmn_check(fleet->node[3].cmn, &err), CM_E_CLU_VERSION, "absent logs keep the bar");
	fleet_daemon_kill(fleet, 2);
	for (uint32_t nodeid = 1; nodeid <= 2; nodeid++) {
		fleet_daemon_start(fleet, nodeid);
		IS_INT(cmn_check(fleet->node[3].cmn, &err), CM_E_CLU_VERSION, "so does a restart");
		fleet_replay(fleet, nodeid);
	}
	IS_INT(fleet_status(fleet, 2, OLD_LIMIT - 1).state, CML_ST_ACTIVE, "all mirrors rejoin");

	fleet_daemon_kill(fleet, 1);
	fleet_daemon_kill(fleet, 2);
	fleet_activate(fleet, 3, OLD_LIMIT + 1);
	fleet_daemon_start(fleet, 1);
	IS_INT(cmn_check(fleet->node[3].cmn, &err), 0, "a member of a log is never barred");
	IS_U64(cmn_version(fleet->node[1].cmn), OLD_PROTOCOL, "and its protocol is used");
	fleet_activate(fleet, 1, OLD_LIMIT + 1);
	IS_U64(fleet_status(fleet, 3, OLD_LIMIT + 1).member_count, 2, "it hears the new node");
	fleet_deactivate(fleet, 3, OLD_LIMIT + 1);
	membership_renew(fleet);
	IS_INT(cmn_check(fleet->node[3].cmn, &err), CM_E_CLU_VERSION, "until it has left the log");
}

static void test_old_absence(void)
{
	struct fleet *fleet = fleet_with(OLD_LIMIT - 1, OLD_PROTOCOL);

	IS_INT(room(fleet, 1, ""), 0, "the last mirror is admitted");
	fleet_activate(fleet, 3, OLD_LIMIT);
	IS_INT(room(fleet, 1, ""), -ENOSPC, "and no more");
	fleet_activate(fleet, 3, 0);
	fleet_daemon_kill(fleet, 3);
	fleet_deactivate(fleet, 1, 0);
	IS_INT(room(fleet, 1, ""), -ENOSPC, "an old node's tables keep the limit");
	fleet_daemon_kill(fleet, 1);
	fleet_daemon_start(fleet, 1);
	fleet_replay(fleet, 1);
	IS_INT(room(fleet, 1, ""), -ENOSPC, "also after a restart");
	fleet_daemon_start(fleet, 3);
	OK(!fleet->node[1].wants_proof[3], "its return ends the wait for fencing");
	fleet_replay(fleet, 3);
	fleet_daemon_kill(fleet, 3);
	fleet_kill(fleet, 3);
	fleet_activate(fleet, 1, 0);
	fleet_activate(fleet, 1, OLD_LIMIT - 1);
	IS_INT(room(fleet, 1, ""), 0, "its fencing raises the limit");
	OK(!fleet->node[1].wants_proof[3], "and its node lock is released");
}

static void test_old_limit_reached(void)
{
	struct fleet *fleet = fleet_with(OLD_LIMIT, OLD_PROTOCOL);
	int refusals = 0;

	fleet_reboot(fleet, 1, 0);
	for (uint32_t mirror = 0; mirror < OLD_LIMIT; mirror += 2) {
		refusals += room(fleet, 1, "") != 0;
		fleet_activate(fleet, 1, mirror);
	}
	IS_INT(refusals, 0, "a rebooted node gets all its mirrors back");
	fleet_deactivate(fleet, 1, 0);
	IS_INT(room(fleet, 2, ""), -ENOSPC, "a log that may be suspended keeps its place");
	IS_INT(room(fleet, 2, FLEET_UUID_PREFIX "0"), 0, "and can move to another node");
	fleet_wait(fleet, HOLD_MS);
	IS_INT(room(fleet, 2, ""), 0, "for a minute");
	fleet_activate_begin(fleet, 1, 0);
	fleet_activate_begin(fleet, 3, OLD_LIMIT);
	fleet_settle(fleet);
	OK(cmn_is_log_run(fleet->node[2].cmn, FLEET_UUID_PREFIX "256"), "an old JOIN counts");
}

int main(void)
{
	test_limit();
	test_old_member();
	test_old_arrival();
	test_restart();
	test_old_absence();
	test_old_limit_reached();
	return tap_done();
}
