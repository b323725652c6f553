#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With monitoring on, every node unmounts an invalid snapshot, and nothing else.
# long
# subjects: snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/arrays.sh"

mounts_are() {
	[ "$(on "$1" cat /proc/mounts | grep -oP ' /tmp/mnt/\K[a-z]+' | xargs)" = "$2" ]
}

arrays_vg a
on 1 'lvcreate -y -asy -L 16M -n data vg && mkfs.ext4 -q /dev/vg/data &&
	lvcreate -s -L 4M -n small vg/data && lvcreate -s -L 20M -n large vg/data'
on 2 'cp /etc/lvm/lvm.conf /tmp/lvm.conf && echo activation/monitoring=0 >> /etc/lvm/lvm.conf'
on 2 lvchange -asy vg/data
on_all 'mkdir -p /tmp/mnt && cd /tmp/mnt && mkdir "busy one" bound covered valid &&
	mount -r /dev/vg/small "busy one" && mount --bind "busy one" bound &&
	mount -r /dev/vg/large valid'
on 1 'cd /tmp/mnt && mount -r /dev/vg/small covered && mount -t tmpfs none covered'
bg 1 user 'cd "/tmp/mnt/busy one" && while [ -d /tmp/mnt/bound ]; do sleep 1; done'

on 1 dd if=/dev/zero of=/dev/vg/data bs=1M count=8 oflag=direct status=none
wait_for 30 "the unmount on node 1" mounts_are 1 'valid covered covered'
sleep 7
mounts_are 2 'busy bound valid' || die "node 2 has unmounted with monitoring off"
on 2 mv /tmp/lvm.conf /etc/lvm/lvm.conf
wait_for 30 "the unmount on node 2" mounts_are 2 valid

on 1 'umount /tmp/mnt/covered && umount /tmp/mnt/covered'
on_all 'umount /tmp/mnt/valid && rm -r /tmp/mnt'
bg_wait user
on 1 lvremove -y vg/small vg/large
on_all lvchange -an vg/data
arrays_remove
