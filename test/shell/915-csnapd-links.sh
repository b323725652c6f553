#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# csnapd loses one of two links, then a store, and then corosync in a cluster without fencing.
# long
# subjects: cluster snapshots
# rig: bare --nodes 2 --two-node --corosync knet --no-fencing
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/csnap.sh"

for node in 1 2; do
	on "$node" "ip addr add 10.79.0.$node/24 dev vec0
		sed -i 's/ring0_addr: .*\.\([0-9]*\)\$/&\n\t\tring1_addr: 10.79.0.\1/' \
			/etc/corosync/corosync.conf
		mkdir -p /etc/cmirror; echo 'allow_no_fencing = 1' > /etc/cmirror/cmirror.conf"
done
cluster_up
stores_define 2
at 1 up 1 2
at 2 up 1 2

echo "No node can write a store, so the server marks the snapshot in the metadata"
at_each "1 2" reload cow2 '0 20480 error'
probe 2 2
on 2 lvs --noheadings -o lv_tags vg/s02 | grep invalid
at_each "1 2" down 2
at 2 up 2
wait_for 20 "the snapshot to stay invalid" value_is 2 2 health invalid
at 2 down 2

echo "The first link fails"
on 2 ip neigh replace "${RIG_NET}1" lladdr 02:00:00:00:00:01 nud permanent dev vec0
probe 2 1
on 2 ss -Hnt state established dport "$(value 1 1 port)" | grep -F 10.79.0.1
on 2 ip neigh del "${RIG_NET}1" dev vec0

echo "corosync dies on the server's node"
fails at 1 has_exited
died=$SECONDS
on 1 pkill -KILL -x corosync
logged 1 'no connection to corosync'
wait_for 20 "the exit of csnapd" at 1 has_exited
crash 1
probe_start 2 1
bg_wait probe1 90
[ $((SECONDS - died)) -ge 60 ] || die "took over without fencing after $((SECONDS - died)) s"
at 2 unchanged 1
at 2 down 1
