#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Nodes of the previous release are upgraded one by one under verified writes to an origin with a
# mirrored snapshot. Halfway, each version extends the snapshot. The new daemons then notice a
# restored LUN by the old checkpoint.
# long
# release
# subjects: releases snapshots
# rig: bare --nodes 2 --two-node --disks 4 --size 100M
. "$RIG_SRC/test/shell/lib/release-snapshot.sh"

upgrade_programs() { # upgrade_programs NODE
	local daemon
	echo "== node $1: tools and daemons"
	version_copy "$1" current
	for daemon in cmirrord csnapd clvmd; do
		daemon_stop "$1" $daemon
		on "$1" $daemon
	done
	on "$1" clvmd --await-quorum
	check_node_version "$1" current release
	load_continues
	snapshot_check
}

upgrade_module() { # upgrade_module NODE
	local daemon other=$((3 - $1))
	echo "== node $1: kernel module"
	load_stop "$1"
	on "$1" lvchange -y -aln vg/data vg/single
	for daemon in clvmd csnapd cmirrord; do daemon_stop "$1" $daemon; done
	on "$1" 'rmmod dm-log-cmirror && modprobe dm-log-cmirror && cmirrord && csnapd && clvmd'
	wait_for 60 "activation on node $1" on "$1" lvchange -aay vg/data
	check_node_version "$1" current current
	load_continues $other
	load_stop $other
	writers_check "$1" /dev/vg/data
}

release_snapshot_up
upgrade_programs 1
for n in 1 2; do
	on $n lvextend -qq -L+4M vg/snap /dev/mapper/{a,b}
	legs_wait 'current current' vg/snap
done
upgrade_programs 2

echo "== the checkpoint, before a deactivation of the origin replaces it"
checkpoint_check

upgrade_module 1
load_start
snapshot_check
upgrade_module 2
release_snapshot_end
