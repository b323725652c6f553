#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Nodes of the previous release are upgraded one by one under verified writes, with heartbeat
# fencing, a snapshot and a stale leg. Halfway, the leg returns, and each version takes a snapshot.
# The old node then crashes, and the new one fences it.
# long
# release
# subjects: arrays releases
# rig: bare --nodes 2 --two-node --disks 6 --script-time 1200
. "$RIG_SRC/test/shell/lib/release-degraded.sh"

release_degraded_up

echo "== node 1: tools and daemons"
version_copy 1 current
for daemon in cmirrord csnapd clvmd; do
	daemon_stop 1 $daemon
	on 1 $daemon
done
check_version 1 current release
load_continues
legs_wait 'failed current'
snapshot_check old

echo "== node 1: a reboot, for the module and cmirror-dlmd"
load_stop 1
on 1 'lvchange -aln vg/data && vgchange -qq --lock-stop vg && lvmlockctl --stop-lockspaces'
for daemon in clvmd csnapd cmirrord lvmlockd corosync cmirror-dlmd; do daemon_stop 1 $daemon; done
crash 1
load_continues 2
arrays_boot 1 b
wait_for 60 "activation on node 1" on 1 lvchange -aay vg/data
check_node_version 1 current
check_node_version 2 release
legs_wait 'failed current'
load_stop 2
writers_check 1 /dev/vg/data
snapshot_check old
fails grep 'failed and is fenced' "$RIG_DIR/log/syslog-2"

echo "== both versions: the leg returns, and each takes a snapshot"
stale_leg_returns
load_start
snapshot_take 1 one
snapshot_take 2 two /dev/mapper/b

echo "== node 2 crashes, and boots the current version"
crash 2
load_lost 2
hb_wait_log 1 'n2 failed and is fenced'
load_continues 1
arrays_boot 2 a b
wait_for 60 "activation on node 2" on 2 lvchange -aay vg/data
check_node_version 2 current
load_stop 1
healed_check
snapshot_check old one two
snapshots_remove
check_handover
