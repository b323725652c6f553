#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A link fails and nobody dies of it: the only one, for less than the token, again and again; one of
# two, for as long as it likes, also the one that the DLM uses.
# long
# subjects: cluster latency
# rig: trio --corosync knet
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"

fault_link_flaps() { # fault_link_flaps NODE TIMES
	local i
	for ((i = 0; i < $2; i++)); do
		cut "$1"
		sleep 1
		heal "$1"
		sleep 2
	done
}

# links_up NODE: of how many nodes that link (0, 1) is connected there.
links_up() { on "$1" corosync-cfgtool -s | grep -cw connected || :; }
has_links() { [ "$(links_up "$1")" = "$2" ]; }

second_link() {
	local n
	for n in $(rig_ids); do
		on "$n" ip addr add "10.79.0.$n/24" dev vec0
		on "$n" "sed -i 's/ring0_addr: .*\.\([0-9]*\)\$/&\n\t\tring1_addr: 10.79.0.\1/' \
			/etc/corosync/corosync.conf"
	done
	on 1 corosync-cfgtool -R
	for n in $(rig_ids); do wait_for 20 "two links on node $n" has_links "$n" 4; done
}

# What the node sends over that network reaches nobody.
fault_link_lost() { # fault_link_lost NODE NETWORK SECS
	local n peers
	peers=$(rig_ids | grep -vx "$1")
	for n in $peers; do
		on "$1" ip neigh replace "$2.$n" lladdr 02:00:00:00:00:01 nud permanent dev vec0
	done
	wait_for 10 "the loss of a link of node $1" has_links "$1" 2
	sleep "$3"
	for n in $peers; do on "$1" ip neigh del "$2.$n" dev vec0; done
	wait_for 20 "both links of node $1" has_links "$1" 4
}

nobody_died() { [ -z "${dead// /}" ] || die "dead: $dead"; }

mirror data 48M -R 4k
wait_sync vg/data
episode link_flaps 1 5
nobody_died
episode link_flaps 3 5
nobody_died
second_link
episode link_lost 1 10.79.0 8
nobody_died
episode link_lost 2 "${RIG_NET%.}" 8
nobody_died
