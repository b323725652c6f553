#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node knows the WWIDs of its PVs. Array b has an outdated clone of LUN a, which it has not seen.
# rig: --nodes 1 --san 2 --size 64M --token 20000 --module all
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/releases/lib.sh"

cluster_up
arrays_vg a b
lv_create data 8 -m1
legs_wait 'current current'
cp "$(san_pool a)/1" "$(san_pool b)/2"
blocks_write 1 data new 0 2048
power_cut
