#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The daemons work when udev gives every LV, sub-LV and PV to another user, and when nodes and links
# are missing. A cmirrord that cannot open a log refuses a change before anything is suspended.
# long
# subjects: arrays changes snapshots
# rig: pair-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/arrays.sh"

put() { on "$1" "echo $2 | timeout $((20 * RIG_SLOW)) dd of=/dev/vg/db bs=4k conv=sync,nocreat \
	oflag=direct status=none"; }
holds() { on_all "dd if=/dev/vg/$1 bs=4k count=1 iflag=direct status=none | grep -aqx $2"; }
udev_apply() {
	on_all 'udevadm control --reload && udevadm trigger -c change -s block && udevadm settle'
}
cmirrord_restart() {
	on 2 'kill -KILL $(cat /run/cmirrord.pid)'
	wait_for 20 "a new cmirrord" on 2 "$* cmirrord"
	wait_for 60 "good health" on_all cmirrorctl health
}

arrays_vg a b
on 1 'cmirrorctl policy vg --mirrors 1 --io-deadline 30 > /dev/null'
mirror db 4M
wait_sync vg/db
on_all 'echo KERNEL==\"dm-*\", OWNER=\"daemon\", GROUP=\"daemon\", MODE=\"0400\" \
	> /etc/udev/rules.d/99-owner.rules'
udev_apply
on_all 'stat -Lc %U /dev/mapper/{a,vg-db,vg-db_mimage_0,vg-db_mlog_mimage_0}' |
	grep -c daemon | has -x 8

echo "A change, a new mirror and a snapshot"
on 1 lvextend -qq -L+4M vg/db
put 2 before
mirror new 4M
wait_sync vg/db
on 1 lvcreate -qq -s -L4M -n snap vg/db
put 2 after
holds snap before

echo "Healing, without the links of udev and the nodes of the sub-LVs"
on_all 'rm /dev/block/* $(realpath /dev/mapper/vg-db_m*)'
array_fail a
put 1 during
array_restore a
wait_for 120 "good health" on_all cmirrorctl health
holds db during
holds snap before
on 1 lvremove -qq -y vg/snap

echo "A cmirrord that may not open the log"
cmirrord_restart
on_all 'rm /etc/udev/rules.d/99-owner.rules && udevadm control --reload'
on 1 'lvchange -an vg/new vg/db && lvchange -ay vg/new'
cmirrord_restart setpriv --bounding-set -dac_override
on 2 'chown daemon /dev/mapper/vg-new_mlog_mimage_1'
said=$(fails on 1 'lvextend -L+4M vg/new 2>&1')
has 'n2: cmirrord cannot open the log of vg-new.*Permission denied' <<< "$said"
on_all 'dmsetup info -c --noheadings -o suspended vg-new | grep -x Active'
on 1 lvs --noheadings -o lv_size vg/new | has 4.00m
cmirrord_restart
on 1 lvextend -qq -L+4M vg/new
wait_sync vg/new

udev_apply
arrays_remove
