#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Health is critical while a mirror holds I/O although none of its disks hangs.
# long
# subjects: arrays health
# rig: pair --token 60000
. "$RIG_SRC/test/shell/lib/alarms.sh"

write_start() {
	bg 1 write dd if=/dev/zero of=/dev/vg/data bs=4k seek="$1" count=1 oflag=direct status=none
}
write_ends() {
	bg_wait write 60
	alarms_wait 1 ''
	wait_for 30 "good health" on 1 cmirrorctl health
}

mirror data 16M --nosync
mirror healthy 8M --nosync

echo "the device stays suspended"
on 1 dmsetup suspend --noflush --nolockfs vg-data
write_start 0
alarms_wait 1 vg/data:io-held
ctl_says 1 2 'vg/data: I/O has been held for over 10 s: the device is suspended' health
on 1 dmsetup resume vg-data
write_ends

echo "a write waits for a stopped daemon on another node"
on 1 lvconvert -qq -y --mirrorlog core vg/data
wait_sync vg/data
on 2 pkill -STOP -x corosync
write_start 3000
alarms_wait 1 vg/data:io-held
ctl_says 1 2 'vg/data: I/O has been held for over 10 s: requests wait' health
on 2 pkill -CONT -x corosync
write_ends
aux_vg_clean
