#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Under writers, what the 5xx ask of a mirror at rest: PVs and extents by name, up to four legs, two
# split off at once, lvresize, tags, readahead; and what is refused while it is in use.
# long
# subjects: changes commands latency
# rig: pair --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

on 1 lvcreate -y -l6 -m1 -n data vg /dev/ubd{a,b,c}
wait_sync vg/data
writers_start /dev/vg/data 600 2048 100
step lvconvert -m3 vg/data /dev/ubdc /dev/ubdd
check_shape vg/data 4 mirrored
step lvconvert --splitmirrors 2 -n part vg/data /dev/ubdb /dev/ubdd
check_legs_on vg/data /dev/ubda /dev/ubdc
on 1 lvremove -y vg/part
step lvresize -l8 vg/data
step lvconvert vg/data
step lvresize -y -l6 vg/data
step lvchange --addtag some -r 512 vg/data
[ "$(get_lv 2 vg/data lv_tags)" = some ]
step lvchange --refresh vg/data
step lvchange -y --resync vg/data
wait_sync vg/data

step lvconvert -m0 vg/data
step lvconvert -m1 --corelog --alloc anywhere vg/data
check_shape vg/data 2 core
step lvconvert -m0 vg/data
step lvconvert -m1 --corelog vg/data /dev/ubdb:10-11 /dev/ubdb:20 /dev/ubdd:30+3
[ "$(get_lv 1 vg/data_mimage_1 seg_pe_ranges | sort | xargs)" = \
	"/dev/ubdb:10-11 /dev/ubdb:20-20 /dev/ubdd:30-32" ]
writers_good /dev/vg/data
check_legs vg/data

for how in sy ly ay; do
	on 1 lvcreate -y -m1 -l1 -a$how --monitor n -n quiet vg
	on 1 'ls /run/cmirror/clvmd/*.unmonitored'
	on 1 lvremove -y vg/quiet
done
