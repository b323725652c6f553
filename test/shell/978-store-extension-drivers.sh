#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Automatic extension also saves the snapshots that dm-snapshot runs, or that plain LVM would, and
# those that fill up while a file system is being frozen.
# long
# subjects: snapshots
# rig: single-arrays --size 640M --script-time 600
. "$RIG_SRC/test/shell/lib/extension.sh"

runs_dm_snapshot() { on 1 test -e "/dev/mapper/vg-$1-que"; }

extension_begin
on 1 lvcreate -qq -y -aey -m1 -L 48M -n data vg
word_fill data old 48

echo "== without csnapd"
daemon_stop 1 csnapd
on 1 lvcreate -qq -s -m1 -L 16M -n mirrored vg/data
on 1 lvcreate -qq -s -m0 -L 4M -n linear vg/data
runs_dm_snapshot mirrored
on 1 "$(overwrite_command 0 48)"
snapshots_end 48 mirrored linear

echo "== without csnapd, a store that one burst overflows holds no writes"
on 1 lvcreate -qq -s -m0 -L 4M -n small vg/data
bg 1 burst dd if=/dev/zero of=/dev/vg/data bs=16M count=1 oflag=direct status=none
bg_wait burst 15
same "$(lost)" small "the lost snapshots"
on 1 lvremove -qq -y vg/small
word_fill data old 48

echo "== without csnapd, a store uses all its space if the extension is off"
extension_set 100
on 1 lvcreate -qq -s -m0 -L 16M -n fixed vg/data
on 1 "$(overwrite_command 0 15)"
logged 'vg/fixed is not extended'
snapshots_end 48 fixed
extension_set 70
cluster_up

echo "== during a rollback, a guest has more in flight than the newer snapshot has room"
on 1 lvcreate -qq -s -L 52M -n older vg/data
word_fill data bad 16
on 1 lvcreate -qq -s -L 4M -n newer vg/data
sum=$(on 1 'cksum < /dev/vg/newer')
on 1 'lvconvert --merge --background vg/older && test -e /dev/mapper/vg-newer-que &&
	dd if=/dev/zero of=/dev/vg/data bs=32M seek=16M count=1 oflag=direct,seek_bytes status=none'
wait_for 90 "the end of the merge" is_gone older
same "$(on 1 'cksum < /dev/vg/newer')" "$sum" "the newer snapshot"
word_check vg/data old 16
snapshots_end 48

echo "== the freeze for a new snapshot fills an older one"
on 1 'mkfs.ext4 -qF -E nodiscard /dev/vg/data && mount /dev/vg/data /mnt'
on 1 lvcreate -qq -s -L 4M -n first vg/data
sum=$(on 1 'cksum < /dev/vg/first')
on 1 'head -c 10M /dev/urandom > /mnt/file && lvcreate -qq -s -L 4M -n second vg/data'
logged 'cannot freeze.*wait for the extension'
same "$(on 1 'cksum < /dev/vg/first')" "$sum" "the older snapshot"
on 1 'debugfs -R "cat file" /dev/vg/second | cmp - /mnt/file && umount /mnt'
snapshots_end 48

echo "== a linear LV that plain LVM has activated, and its next activation"
on 1 'lvremove -qq -y vg/data && lvcreate -qq -y -aey -L 48M -n data vg'
word_fill data old 48
on 1 lvcreate -qq -s -L 4M -n plain vg/data
on 1 "$(overwrite_command 0 8)"
on 1 'lvchange -y -an vg/data && lvchange -y -ay vg/data'
on 1 "$(overwrite_command 8 40)"
snapshots_end 48 plain

extension_end
