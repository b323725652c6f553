#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes with a policy, failure domains and a scrub record lose the east, which has the arrays a
# and b. They create a mirror without it, and lose power while they write.
# rig: --nodes 2 --two-node --disks 4 --size 128M --module all
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/scrub.sh"
. "$RIG_SRC/test/releases/lib.sh"

cluster_up
arrays_vg a b c
domain east a b
domain west c
on 1 cmirrorctl policy vg --mirrors 1
on 1 cmirrorctl policy --json vg | jq -ce '{ mirrors, activation } | select(all)' \
	> "$recording/policy"
lv_create data 32 $pv/{a,c}
syncaction 1 check data '.result == "clean"'
scrub_wait 2 data '.result == "clean"'
scrub_get 1 data > "$recording/scrub"
for array in a b; do array_fail $array; done
for n in 1 2; do blocks_write $n data degraded $((n * 1024)) 64; done
legs_wait 'failed current'
mark_wait
on 2 lvcreate -qq -L 4M -n late vg
blocks_write 2 late degraded 0 1024
writes_tear data 1 1
power_cut
