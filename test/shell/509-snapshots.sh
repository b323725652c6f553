#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Without the module, snapshots are refused in shared mode. They are made and merged where one node
# has the mirror exclusively, and as long as there is one the mirror stays there.
# long
# subjects: commands snapshots
# rig: pair --disks 6 --module none --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

mirror data 8M
wait_sync vg/data
written /dev/vg/data
check_refusal 1 'n1.*need the kernel module' lvcreate -y -s -l2 -n snap vg/data
check_shape vg/data 2 mirrored
on 1 lvchange -aey vg/data
on 1 lvcreate -y -s -l2 -n snap vg/data
on 1 dd if=/dev/urandom of=/dev/vg/data bs=64k count=4 oflag=direct status=none
kept /dev/vg/snap 1
check_refusal 1 'snapshot' lvchange -asy vg/data
check_inactive vg/data 2
on 1 'lvcreate -y -s -l1 -n other vg/data && lvextend -l2 vg/other && lvremove -y vg/other'
on 1 timeout 300 lvconvert --merge vg/snap
on 1 lvchange -an vg/data
on 1 lvchange -aey vg/data
wait_for 60 "the end of the merge" fails on 1 lvs vg/snap
kept /dev/vg/data 1
on 1 lvchange -asy vg/data
check_active vg/data "1 2"
kept /dev/vg/data 2
check_stock
