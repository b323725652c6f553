#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The repair of a leg gives up the extents of a log that is whole. So it is refused like any other
# change while a write to that log hangs on a node.
# long
# subjects: changes repair
# rig: trio --disks 5
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

mirror data 24M --mirrorlog disk
wait_sync vg/data
writers_start /dev/vg/data 2 1024 50
writers_wait
sleep 8 # until the marks are cleared: no flush is to meet the dead leg, and start a repair
log=$(get_lv 1 vg/data_mlog lv_uuid)
disk_dies data_mimage_1

change_held lvconvert -y --repair vg/data
on 2 dmsetup suspend vg-data_mlog
worker2_signal CONT
fails bg_wait change 120
has 'has not left the log' "$RIG_DIR/log/bg-change" || die "refused for another reason"
[ "$(get_lv 1 vg/data_mlog lv_uuid)" = "$log" ] || die "the log is gone all the same"

on 2 dmsetup resume vg-data_mlog
repaired() {
	on 1 lvconvert -y --repair vg/data || [ -z "$(get_lv 1 vg/data lv_health_status)" ]
}
wait_for 120 "a repair" repaired
on 1 vgreduce --removemissing vg
wait_sync vg/data
check_tables vg/data
for node in 1 2 3; do writers_check $node /dev/vg/data; done
check_legs vg/data
