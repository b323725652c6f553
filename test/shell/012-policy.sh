#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Under a policy, a guest's plain lvcreate gives a mirror in two domains. It can be used exclusively
# by one node and then by the other. A scrub finds and repairs a difference, and health follows.
# subjects: activation health policy scrub
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/scrub.sh"

policy_vg
on 2 cmirrorctl policy vg --mirrors 1
on 1 lvcreate -y -aey -L 4M -n data vg
check_domains data 'east west'
fill 1 data guest
check_refusal 2 exclusively lvchange -asy vg/data
on 1 lvchange -an vg/data
on 2 lvchange -aey vg/data
holds 2 data guest
wait_sync vg/data 60 2

leg_spoil data_mimage_1 1
syncaction 2 check data '.differing_bytes == 4096'
wait_for 60 "the alarm" check_refusal 1 differ cmirrorctl health --cluster
syncaction 2 repair data '.result == "repaired"'
check_legs vg/data 2
holds 2 data guest
wait_for 60 "good health" on 1 cmirrorctl health --cluster
on 2 lvchange -an vg/data
arrays_remove
