#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A writer gets ENOSPC from full arrays, also through snapshot targets, and the legs end up equal.
# long
# subjects: arrays repair snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

# array_fill ARRAY SECTORS: larger writes fail, so the log can still be written.
array_fill() { array_target "$1" "reject /dev/ubd$1 $array_offset w 28 $2" 1; }
write() { on 1 dd if=/dev/urandom of="/dev/vg/$1" bs=512k count=1 oflag=direct status=none; }
has_no_space() { { write "$1" 2>&1 || :; } | has 'No space left' || die "no ENOSPC from vg/$1"; }
is_whole() { check_current 3 && check_synced vg/data 1 && check_legs vg/data; }

on 1 insmod /usr/local/lib/cmirror-kmod/reject.ko
arrays_vg a b c
gives ab/ab lvcreate -y -m1 -l2 -n data vg /dev/mapper/{a,b}
wait_sync vg/data
on 1 lvcreate -s -m0 -l1 -n snap vg/data /dev/mapper/c

echo "== both arrays are full, and one has taken a part of the write"
on 1 dd if=/dev/urandom of=/dev/mapper/vg-data_mimage_1 bs=4k count=1 oflag=direct status=none
for array in a b; do array_fill $array 256; done
has_no_space data
for array in a b; do array_restore $array 1; done
wait_for 60 "equal legs" is_whole

echo "== the array of the store is full"
array_fill c 256
has_no_space snap
array_restore c 1
write snap
on 1 lvremove -y vg/snap

echo "== one array is full"
array_fill b 256
write data
array_restore b 1
wait_for 120 "equal legs" is_whole
arrays_remove
on 1 rmmod reject
