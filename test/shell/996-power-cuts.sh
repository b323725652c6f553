#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Power cuts that empty the arrays' write caches lose no synced data, and leave the legs equal.
# Only array a has metadata, so that no flush of data can make a commit durable.
# long
# subjects: log module pvmove snapshots
# rig: single-arrays --disks 5 --size 64M --script-time 1800
. "$RIG_SRC/test/shell/lib/power.sh"

pv=/dev/mapper write_through=e
synced=()	# the name of the data in each MiB

write() {
	data_sync data "$1" ${#synced[@]}
	synced+=("$1")
}
synced_check() {
	local i
	for i in "${!synced[@]}"; do data_is "$1" "${synced[i]}" "$i"; done
}
cut_and_check() {
	power_cut
	on 1 lvchange -asy vg/data
	synced_check data
}
legs_check() {
	wait_sync vg/data
	legs_wait 'current current'
	check_legs vg/data
	synced_check data
}
lies_on() { same "$(get_lv 1 vg/data devices)" "$pv/$1(0)" "the extents"; }
has_no_snapshot() { [ "$(on 1 lvs --noheadings -a vg | wc -l)" = 1 ]; }

arrays_vg a
lun_add b c d e
on 1 dd if=/dev/urandom of=$pv/b bs=1M seek=1 count=16 oflag=direct conv=fsync status=none

echo "== after the creation, during the first resync"
array_slow c 2000
on 1 lvcreate -qq -y -m1 --mirrorlog disk -asy -Zn -Wn -R256k -L16M -n data vg $pv/{b,c,d}
fails check_synced vg/data
array_destage d
cut_and_check
write created
legs_check

echo "== after the resync, with a write that only one leg has stored"
data_put data unsynced 15
array_destage b
cut_and_check
legs_check

echo "== after the return of a leg"
array_fail c
write degraded
legs_wait 'current failed'
array_restore c
legs_wait 'current current'
array_destage d
cut_and_check
legs_check
wait_for 60 "clean metadata" metadata_is_clean

echo "== after conversions that leave only a new leg"
on 1 lvconvert -qq -y -i1 -m2 vg/data $pv/e
wait_sync vg/data
on 1 lvconvert -qq -y -m0 vg/data $pv/{b,c}
write converted
cut_and_check
lies_on e

echo "== with a new snapshot, during a move onto a write cache"
on 1 cmirrorctl policy vg --snapshot-mirrors no
on 1 lvcreate -qq -s -L8M -n snap vg/data $pv/d
on 1 dd if=/dev/zero of=$pv/c bs=1M seek=1 count=16 oflag=direct conv=fsync status=none
frozen=$(sum_of snap) before=("${synced[@]}")
write preserved
array_slow c 2000
on 1 pvmove -qq -b -n data $pv/e $pv/c
fails check_synced vg/data
cut_and_check
same "$(sum_of snap)" "$frozen" "the snapshot"

echo "== after that move, with an overwrite that only the origin's array has stored"
on 1 pvmove -qq -i1
data_put data unsynced 14
write moved
cut_and_check
lies_on c
same "$(sum_of snap)" "$frozen" "the snapshot"

echo "== during a merge"
scatter data
array_slow d 1000
on 1 lvconvert -qq -b --merge --force vg/snap
sleep 5
is_merging data
array_destage d
synced=("${before[@]}")
cut_and_check
wait_for 120 "the end of the merge" has_no_snapshot
same "$(sum_of data)" "$frozen" "the merged origin"

echo "== after the merge"
write merged
merged=$(sum_of data)
cut_and_check
has_no_snapshot
same "$(sum_of data)" "$merged" "the merged origin"
on 1 lvremove -qq -y vg/data
arrays_remove
