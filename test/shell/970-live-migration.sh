#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An open mirror changes between shared, exclusive and plain LVM, and survives an array failure
# in exclusive mode.
# long
# subjects: activation snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

check_plain() {
	[[ $(get_table "$1" vg/data) == *" mirror $2 "* ]] || die "$(get_table "$1" vg/data)"
	! on "$1" dmsetup info -c -o name,uuid | grep -E -e '-(old|alias|cm)\b' || die "left behind"
}
check_exclusive() { # check_exclusive NODE OTHER
	check_refusal "$2" 'exclusively' lvchange -asy vg/data
	check_refusal "$2" 'active on another node' lvchange -pr vg/data
	fails on "$2" lvchange -aey vg/data
	on "$2" lvchange -an vg/data
	on "$1" lvchange -aay vg/data
	fails on "$2" lvchange -aly vg/data
	check_active vg/data "$1"
	check_inactive vg/data "$2"
}

outage_mirror 32M
move_fill
on 1 lvchange -aey vg/data
load_start 1
check_exclusive 1 2

echo "== an array fails"
array_fail a
outage_nodes=1 legs_wait 'failed current'
load_continues 1
check_refusal 1 'stale|failed|missing' env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
array_restore a
outage_nodes=1 legs_wait 'current current'
wait_for 60 "clean metadata" metadata_is_clean
on 1 lvchange -r 256 vg/data
check_exclusive 1 2

echo "== the guest migrates"
on 1 lvchange -asy vg/data
bg_open 2 guest '<> /dev/vg/data' 'exec sleep 900'
check_refusal 2 'in use' lvchange -aey vg/data
check_active vg/data "1 2"
load_end 1
on 2 lvchange -aey vg/data
check_exclusive 2 1

echo "== a snapshot"
load_start 2
on 2 lvcreate -s -l4 -n snap vg/data
on 2 lvremove -f vg/snap
check_exclusive 2 1
on 2 lvchange -asy vg/data
load_end 2
on 2 pkill -xf 'sleep 900'
bg_wait guest || :

load_start 1
for log in mirrored disk core; do
	echo "== to plain LVM and back, with a $log log"
	on 1 lvconvert --mirrorlog $log vg/data
	on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
	check_plain 1 "${log/mirrored/disk}"
	load_continues 1
	on 1 lvchange -asy vg/data
	check_active vg/data "1 2"
	check_no_move
	wait_sync vg/data
done
load_end 1
check_legs vg/data
arrays_remove
