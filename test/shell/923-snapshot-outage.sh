#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirrored origin rides through the loss of an array. The snapshot on the other array keeps its
# contents; the one on the lost array is invalid, and stays so when its valid header returns.
# long
# subjects: arrays snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/origins.sh"

reactivate() {
	load_verify
	on 1 lvchange -an vg/data
	on 2 lvchange -asy vg/data
	load_start
}

outage_mirror 8M
load_start
snapshot_take 1 kept -m0 /dev/mapper/b
snapshot_take 2 lost -m0 /dev/mapper/a
array_fail a
load_continues
legs_wait 'failed current'
is_invalid lost
[[ $(get_lv 1 vg/lost lv_tags) == *cmirror_invalid* ]] || die "the metadata has no mark"
mark_wait
snapshot_check kept

echo "degraded activation without the store"
reactivate
is_invalid lost

echo "the array returns"
array_restore a
legs_wait 'current current'
wait_for 90 "metadata without a missing PV" check_stock vg
reactivate
is_invalid lost
snapshot_check kept

echo "removal and repair while it is lost again"
array_fail a
load_continues
legs_wait 'failed current'
mark_wait
on 1 lvremove -y vg/lost
on 2 lvconvert -y --repair vg/data
[ "$(get_lv 1 vg/data segtype)" = linear ] || die "the failed leg is still there"
load_continues
stack_is kept
snapshot_check kept
on 1 lvremove -y vg/kept
stack_is
load_verify
on_all lvchange -an vg/data
on 1 vgreduce --removemissing vg
arrays_remove
