#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# pvmove is aborted, loses a disk, and is interrupted by plain LVM. No data is lost.
# long
# subjects: arrays pvmove
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

pv=/dev/mapper

# The copy lasts for many seconds.
slow_move() {
	array_slow c
	on 1 pvmove -b $pv/a $pv/c
	fails check_no_move 2> /dev/null
}

# PLACES before and after the move.
failures() {
	move_fill
	load_start
	echo "== --abort, from the other node"
	slow_move
	check_refusal 2 'being moved' lvreduce -y -l-1 vg/data
	check_refusal 2 'being moved' lvremove -f vg/data
	check_refusal 2 'pvmove --abort' lvremove -f vg/data_mimage_move
	on 2 pvmove --abort
	check_no_move
	check_places "$1"

	echo "== the destination dies"
	slow_move
	array_fail c
	load_continues
	wait_for 60 "the abort" fails on 1 lvm.plain lvs vg/data_mimage_move
	load_continues
	on 1 vgreduce -qq --removemissing vg
	move_wait
	check_places "$1"
	on 1 dd if=/dev/zero of=/dev/ubdc bs=1M count=5 oflag=direct status=none
	array_fast c
	on 1 vgextend -qq vg $pv/c
	load_end

	echo "== plain LVM writes in the middle of the move, which then starts again"
	slow_move
	on_all lvchange -aln vg/data
	array_fast c
	check_stock
	check_refusal 2 'Shared activation not compatible' lvm.plain lvchange -asy vg/data
	on 1 lvm.plain lvchange -aey vg/data
	check_filled
	move_fill
	[ "$1" = a ] || wait_for 60 "the resync by plain LVM" check_synced vg/data 1
	on 1 lvm.plain lvchange -an vg/data
	on 2 lvchange -asy vg/data
	move_wait
	check_places "$2"
	check_filled 2
}

arrays_vg a b c
on 1 lvcreate -y -asy -l25 -n data vg $pv/a
on 2 lvchange -asy vg/data
failures a c
check_inactive vg/data 1
on 2 lvremove -qq -f vg/data

on 1 lvcreate -y -m1 -l25 -n data vg $pv/{a,b}
wait_sync vg/data
failures 'a b a b' 'c b c b'
check_legs vg/data
arrays_remove
