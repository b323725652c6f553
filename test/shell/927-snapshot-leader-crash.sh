#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The node that creates a snapshot crashes while the origin is suspended. The others continue, and
# after its boot it activates the origin and its snapshots by itself.
# long
# subjects: cluster kills snapshots
. "$RIG_SRC/test/shell/lib/origin-kills.sh"

mirror data 8M
wait_sync vg/data
load_start
snapshot_take 3 old
killed leader:suspended

echo "autoactivation"
load_lost 1
start 1
cluster_up
vg_up
wait_for 90 "activation on node 1" stack_matches_metadata
snapshot_check old
load_stop "2 3"
writers_check 1 /dev/vg/data > /dev/null
snapshots_remove
