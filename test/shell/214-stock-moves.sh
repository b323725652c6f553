#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# exclusive by stock lvm -> clustered -> exclusive, without any copying: a difference between the
# legs planted by hand stays.
# long
# subjects: log
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
on 1 env CMIRROR_EXCLUSIVE=plain lvcreate -qq -y --type mirror -m1 -L 16M -aey -n data vg
[[ "$(get_table 1 vg/data)" == *"mirror disk"* ]] || die "-aey: $(get_table 1 vg/data)"
wait_for 60 "sync by stock lvm" check_synced vg/data 1

plant 1 vg/data_mimage_1 9

on 1 lvchange -asy vg/data
check_active vg/data "1 2"
check_synced vg/data 1
check_synced vg/data 2
on 2 dd if=/dev/urandom of=/dev/vg/data bs=64k count=4 oflag=direct status=none
sleep 2
planted 2 || die "the mirror was resynced"

on 2 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
check_inactive vg/data 1
[[ "$(get_table 2 vg/data)" == *"mirror disk"* ]] || die "-aey on 2: $(get_table 2 vg/data)"
check_synced vg/data 2
sleep 1
planted 2 || die "the mirror was resynced"
on 2 "lvmlockctl -i" | has "LK LV ex $(get_lv 2 vg/data lv_uuid)" || die "no exclusive lock"
check_refusal 1 'locked by other host' lvremove -y vg/data

# it is active: -aay changes nothing
on 2 lvchange -aay vg/data
[[ "$(get_table 2 vg/data)" == *"mirror disk"* ]] || die "-aay has made it shared"

# where not all can have it, it stays as it was
on 1 'kill $(pgrep -x clvmd); until ! pgrep -x clvmd > /dev/null; do sleep 0.1; done'
check_refusal 2 'clvmd is not running on n1' lvchange -asy vg/data
[[ "$(get_table 2 vg/data)" == *"mirror disk"* ]] || die "it is not active on 2 any more"
check_inactive vg/data 1
on 1 'clvmd && clvmd --await-quorum'

# in exclusive use on node 2: nobody else gets it
device_hold 2 /dev/vg/data
check_refusal 1 'n2|node 2|locked by other host' lvchange -asy vg/data
[[ "$(get_table 2 vg/data)" == *"mirror disk"* ]] || die "node 2 lost it: $(get_table 2 vg/data)"
check_inactive vg/data 1
device_release 2
on 2 lvchange -an vg/data
