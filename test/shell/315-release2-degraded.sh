#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All nodes of the second release lose power. The current build starts on their heartbeat regions,
# refuses the stale leg, keeps the snapshot's contents, and copies only the missed regions.
# long
# release 7047565
# subjects: arrays releases
# rig: bare --module all --nodes 2 --two-node --disks 6 --script-time 1200
. "$RIG_SRC/test/shell/lib/release-degraded.sh"

release_degraded_up
arrays_power_cycle a
load_lost '1 2'
for n in 1 2; do check_node_version $n current; done

echo "== only the witness files know that array a is stale"
check_refusal 1 'stale|not current|is current|out of date' lvchange -asy vg/data
check_inactive vg/data '1 2'

echo "== array b alone"
on_all dmsetup remove --retry a
array_restore b
on_all lvchange -aay vg/data
legs_wait 'failed current'
writers_check 2 /dev/vg/data
snapshot_check old
load_start
load_verify

echo "== array a returns"
stale_leg_returns
snapshot_check old
snapshots_remove
check_handover
