#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All nodes of the fourth release lose power. The current build keeps the contents of their mirrored
# snapshot, and notices a restored LUN by their checkpoint.
# long
# release 2ae8b510
# subjects: releases snapshots
# rig: bare --module all --nodes 2 --two-node --disks 4 --size 100M
. "$RIG_SRC/test/shell/lib/release-snapshot.sh"

release_snapshot_up
arrays_power_cycle a b c
load_lost '1 2'
for n in 1 2; do check_node_version $n current current; done

echo "== the checkpoint"
checkpoint_check

echo "== the snapshot"
on_all lvchange -aay vg/data
release_snapshot_end
