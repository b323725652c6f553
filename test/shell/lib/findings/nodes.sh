# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for nodes that leave or do not answer, and for their network.

finding_node_down() {
	crash_fenced 2
	rewrite data
	raised 'n2: not in the cluster'
	advises 'start the node'
	node_return
	ended
}

finding_node_lost() {
	fence_mode fail
	crash 2
	raised 'n2: left the cluster|node-lost' 1
	consult_doctor 1 '^problem.*fenc'
	fence_mode ok
	ended 'warning node-down'
	node_return
}

finding_node_unknown() {
	signal 2 STOP clvmd
	raised 'n2: no answer'
	consult_doctor 2 'clvmd is stopped'
	follow 2 kill
	ended
}

# Needs a cluster without two_node.
finding_no_quorum() {
	crash 2
	raised 'no quorum' 1
	advises 'start more nodes'
	node_return
	ended
}

finding_link_down() {
	local n
	for n in 1 2; do
		on $n "ip addr add 10.79.0.$n/24 dev vec0
			sed -i 's/ring0_addr: .*\.\([0-9]*\)\$/&\n\t\tring1_addr: 10.79.0.\1/' \
				/etc/corosync/corosync.conf"
	done
	on 1 corosync-cfgtool -R
	wait_for 30 'two links' on_all 'corosync-cfgtool -s | grep -cw connected | grep -x 2'
	on 2 ip neigh replace 10.79.0.1 lladdr 02:00:00:00:00:01 nud permanent dev vec0
	raised 'corosync link 1 is down'
	consult 1 corosync-cfgtool disconnected 's/ shows .*//'
	advises 'restore that network'
	on 2 ip neigh del 10.79.0.1 dev vec0
	ended
}
