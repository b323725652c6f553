#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvcreate puts legs, stripes and log where it is told, as many of each, and says what it cannot.
# long
# subjects: commands
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

make() { on 1 lvcreate -y -n data "$@"; }
drop() { on 2 lvremove -qq -f vg/data; }

make -l2 -m1 --mirrorlog disk vg /dev/ubda /dev/ubdb /dev/ubdc:0-1
check_shape vg/data 2 disk
check_legs_on vg/data /dev/ubda /dev/ubdb
check_log_on vg/data /dev/ubdc
drop
make -l2 -m1 --mirrorlog core vg /dev/ubde /dev/ubdf
check_shape vg/data 2 core
check_legs_on vg/data /dev/ubde /dev/ubdf
drop
make -l3 -m3 --nosync vg
check_shape vg/data 4 mirrored
check_synced vg/data
drop
make -l4 -m1 -i2 --type mirror vg
[ "$(get_lv 1 vg/data_mimage_1 stripes)" = 2 ] || die "no stripes"
wait_sync vg/data
drop
make -l3 -m1 -i2 --type mirror vg 2>&1 | has 'Rounding size .*3 extents. up to .*4 extents'
[ "$(get_lv 1 vg/data seg_size_pe)" = 4 ] || die "not three extents rounded up to two stripes"
drop
make -l10%VG -m1 --nosync vg
check_shape vg/data 2 mirrored
drop

check_refusal 1 'nsufficient|two|2 ' lvcreate -y -l2 -m1 -n data vg /dev/ubda
check_refusal 1 'nsufficient' lvcreate -y -l2 -m7 -n data vg
check_refusal 1 'not both|only one' lvcreate -y -l2 -L8M -m1 -n data vg
check_refusal 1 'extents|size' lvcreate -y -m1 -n data vg
check_refusal 1 'reserved|_mimage' lvcreate -y -l2 -m1 -n data_mimage vg
check_gone vg/data
check_stock
