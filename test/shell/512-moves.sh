#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Plain pvmove of a leg: refused while several nodes have the mirror, done where one has it; then
# all have it again, in sync. lvconvert moves a leg of a live mirror too. Stock lvm
# cannot split a VG with locks; it says so before it has changed anything.
# long
# subjects: changes commands pvmove
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

on 1 lvcreate -y -l2 -m1 -n data vg /dev/ubda /dev/ubdb /dev/ubdc
wait_sync vg/data
written /dev/vg/data
on_all "pgrep -x lvmpolld > /dev/null || lvmpolld"
check_refusal 1 'lock|shared|exclusive' lvm.plain pvmove -n data /dev/ubda /dev/ubdd
check_legs_on vg/data /dev/ubda /dev/ubdb
on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
on 1 pvmove -i1 -n data /dev/ubda /dev/ubdd
check_legs_on vg/data /dev/ubdb /dev/ubdd
on 1 lvchange -asy vg/data
check_active vg/data "1 2"
check_synced vg/data
kept /dev/vg/data 2

on 1 lvconvert -m+1 vg/data /dev/ubde
on 1 lvconvert -m-1 vg/data /dev/ubdb
on 1 lvconvert --mirrorlog disk vg/data /dev/ubde
on 1 vgreduce vg /dev/ubdb /dev/ubdc
check_legs_on vg/data /dev/ubdd /dev/ubde
kept /dev/vg/data
check_legs vg/data
check_stock
on 1 vgextend vg /dev/ubdb /dev/ubdc
on 1 lvchange -an vg/data
fails on 1 vgsplit vg apart /dev/ubdd
fails on 1 vgsplit vg apart /dev/ubdd /dev/ubde
on 2 lvchange -asy vg/data
check_shape vg/data 2 disk
on_all pkill -x lvmpolld
