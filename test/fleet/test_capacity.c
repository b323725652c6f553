/* SPDX-License-Identifier: GPL-2.0-only */
/* test_capacity.c - the limit on active mirrors. */
#include <errno.h>

#include "test/fleet/fleet_int.h"
#include "test/lib/tap.h"

static struct cm_errmsg err;

/* Nodes 1 and 2 each run half of the mirrors. */
static struct fleet *fleet_with(uint32_t count)
{
	struct fleet *fleet = fleet_create(&(struct fleet_shape){
		.node_count = 3, .mirror_count = count + 2, .region_count = 8,
		.region_size_sect = 1024, .is_in_sync = true });

	for (uint32_t mirror = 0; mirror < count; mirror++)
		fleet_activate(fleet, 1 + mirror % 2, mirror);
	return fleet;
}

static int room(struct fleet *fleet, uint32_t nodeid, const char *uuid)
{
	return cmn_check_room(fleet->node[nodeid].cmn, uuid, &err);
}

static void test_limit(void)
{
	struct fleet *fleet = fleet_with(CM_MIRRORS_MAX);

	IS_INT(room(fleet, 3, ""), -ENOSPC, "the limit counts the mirrors of all nodes");
	IS_INT(room(fleet, 3, FLEET_UUID_PREFIX "7"), 0, "a running mirror can still be joined");
	fleet_daemon_kill(fleet, 2);
	IS_INT(room(fleet, 3, ""), -ENOSPC, "tables keep their places while cmirrord is down");
	fleet_daemon_kill(fleet, 3);
	fleet_daemon_start(fleet, 3);
	IS_INT(room(fleet, 3, ""), -ENOSPC, "also after a restart");
	fleet_daemon_start(fleet, 2);
	OK(!fleet->node[1].wants_proof[2], "its return ends the wait for fencing");
	fleet_replay(fleet, 2);
	fleet_deactivate(fleet, 1, 0);
	IS_INT(room(fleet, 3, ""), 0, "a deactivation makes room");
	fleet_activate(fleet, 3, 0);
	fleet_daemon_kill(fleet, 3);
	fleet_kill(fleet, 2);
	IS_INT(room(fleet, 1, ""), 0, "so does fencing, also while another cmirrord is down");
	OK(!fleet->node[1].wants_proof[2], "and the node lock is released");
}

int main(void)
{
	test_limit();
	return tap_done();
}
