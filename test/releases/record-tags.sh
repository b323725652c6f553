#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes with a deadline and a snapshot set lose power while array a is offline. The snapshot
# vg/late awaits that array.
# rig: --nodes 2 --two-node --disks 4 --size 128M --module all
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/releases/lib.sh"

cluster_up
arrays_vg a b
on 1 cmirrorctl policy vg --mirrors 1 --io-deadline 60
for lv in data wal; do lv_create $lv 4 -m1; done
on 1 lvcreate -qq -s -L8M -n before vg/data vg/wal
for lv in data wal; do
	model_copy $lv ${lv}_before
	legs_wait 'current current' vg/${lv}_before
done
on 1 cmirrorctl leg offline $pv/a
for lv in data wal; do blocks_write 2 $lv new 0 1024; done
snapshot_create 1 data late -L8M
store_is_on late b
has_tag cmirror_mirror_due
power_cut
