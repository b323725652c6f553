#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirror survives the loss of its first leg during pvmove and during lvconvert -m+1.
# long
# subjects: arrays pvmove
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

pv=/dev/mapper

first_leg_outage() { # first_leg_outage ARRAY DESTINATION
	legs_wait 'current current sync*'
	array_fail "$1"
	legs_wait 'failed current *'
	array_fast "$2"
	load_continues
	check_filled 2
	array_restore "$1"
}

arrays_vg a b c
on 1 lvcreate -y -m1 -l25 -n data vg $pv/{a,b}
wait_sync vg/data
move_fill
load_start
array_slow c
on 1 pvmove -b $pv/a $pv/c
first_leg_outage b c
move_wait
check_places 'c b c b'
wait_for 60 "clean metadata" metadata_is_clean

array_slow a
on 1 lvconvert -b -m+1 vg/data $pv/a
first_leg_outage c a
legs_wait 'current current current'
load_end
check_legs vg/data
wait_for 60 "clean metadata" metadata_is_clean
arrays_remove
