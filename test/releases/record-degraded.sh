#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes with heartbeat fencing and a snapshot lose power while they write without array a.
# rig: --nodes 2 --two-node --disks 6 --size 128M --module all
. "$RIG_SRC/test/shell/lib/outage.sh"
hb_threshold=$((35 * RIG_EMULATED))	# corosync must decide within a third of the dead time
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
. "$RIG_SRC/test/releases/lib.sh"

hb_create
cp "$RIG_DIR/cluster.conf" "$recording"
hb_start
cluster_up
arrays_vg a b
lv_create data 32 -m1
snapshot_create 2 data old -L12M $pv/b
for n in 1 2; do blocks_write $n data new $((n * 1024)) 64; done
array_fail a
for n in 1 2; do blocks_write $n data degraded $((n * 1024 + 32)) 64; done
legs_wait 'failed current'
mark_wait
writes_tear data 1 1
power_cut
