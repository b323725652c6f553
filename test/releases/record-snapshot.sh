#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes with a mirrored snapshot and a checkpoint lose power while they write.
# rig: --nodes 2 --two-node --disks 4 --size 128M --module all
. "$RIG_SRC/test/shell/lib/checkpoint.sh"
. "$RIG_SRC/test/releases/lib.sh"

cluster_up
arrays_vg a b c
lv_create data 8 -m1 $pv/{a,b}
single_create
snapshot_create 2 data snap -m1 -L8M $pv/{a,b}
legs_wait 'current current' vg/snap
checkpoint_prepare
legs_tear data
power_cut
