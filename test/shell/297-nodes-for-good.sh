#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node leaves the cluster for good, and one is added, as cmirror(7) says, while the others write
# and change the mirror. Nobody is fenced, and nothing copied for it.
# long
# subjects: changes cluster latency
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

conf=/etc/corosync/corosync.conf
mirror data 24M
wait_sync vg/data
before=$(fencings 3)
writers_start /dev/vg/data 600 2048 100 "1 2"

on 3 'set -e; clvmd --deactivate-all; vgchange --lockstop
	for daemon in clvmd cmirrord lvmlockd dlm_controld corosync; do
		pkill -o -x $daemon
		timeout $((30 * RIG_SLOW)) \
			sh -c "while pgrep -x $daemon > /dev/null; do sleep 0.1; done"
	done'
crash 3
on_all "cp $conf /tmp/three
	sed -i -z 's/node {[^}]*nodeid: 3[^}]*}//; s/expected_votes: 3/expected_votes: 2/' $conf"
on 1 corosync-cfgtool -R
fails on 2 corosync-cmapctl -g nodelist.node.2.nodeid
in_sync "a node that has left"
step lvextend -l+1 vg/data
wait_sync vg/data

on_all cp /tmp/three $conf
on 1 corosync-cfgtool -R
start 3
cluster_up
vg_up
wait_for 60 "the new node to have it" on 3 test -b /dev/vg/data
in_sync "a new node"
writers_start /dev/vg/data 600 2048 100 3
step lvconvert -m+1 vg/data
wait_sync vg/data
writers_good /dev/vg/data
check_legs vg/data
[ "$(fencings 3)" = "$before" ] || die "it was fenced"
