/* SPDX-License-Identifier: GPL-2.0-only */
/* test_old_node.c - a node with an older protocol is refused by name, and disturbs no mirror. */
#include "test/fleet/fleet_int.h"
#include "test/lib/tap.h"

int main(void)
{
	struct fleet *fleet = fleet_create(&(struct fleet_shape){
		.node_count = 3, .mirror_count = 2, .region_count = 8, .region_size_sect = 1024,
		.is_in_sync = true });
	struct cm_errmsg err;

	fleet_activate(fleet, 1, 0);
	for (uint16_t protocol = 1; protocol < WIRE_VERSION_MIN; protocol++) {
		fleet_reboot(fleet, 3, protocol);
		IS_INT(cmn_check(fleet->node[1].cmn, &err), CM_E_CLU_VERSION, "protocol %u",
		       protocol);
	}
	IS_STR(err.text, "node 3 runs a release before 0.4.0: upgrade it, or stop its cmirrord",
	       "the refusal has the node and the remedy");
	IS_INT(fleet_status(fleet, 1, 0).state, CML_ST_ACTIVE, "a running mirror goes on");
	fleet_activate_begin(fleet, 2, 1);
	fleet_settle(fleet);
	IS_INT(fleet_status(fleet, 2, 1).state, CML_ST_OPENING, "another one does not start");
	fleet_reboot(fleet, 3, 0);
	IS_INT(fleet_status(fleet, 2, 1).state, CML_ST_ACTIVE, "until that node is upgraded");
	return tap_done();
}
