#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvchange --refresh and --resync.
# long
# subjects: changes
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
mirror data 24M
wait_sync vg/data
writers_start /dev/vg/data 8 1024 60
on 2 lvchange --refresh vg/data
writers_wait
check_active vg/data "1 2 3"
check_synced vg/data 1
check_refusal 2 'raid' lvchange --rebuild /dev/ubda vg/data
fails on 2 "lvchange --resync vg/data < /dev/null"
check_synced vg/data 1
resync() { # resync [NODES]: that join afterwards
	plant 1 vg/data_mimage_1 3
	on 2 lvchange -y --resync vg/data
	[ -z "${1-}" ] || on_each "$1" lvchange -aly vg/data
	check_active vg/data "1 2 3"
	wait_sync vg/data
	writers_check 3 /dev/vg/data
	check_legs vg/data
}
for log in core disk; do
	on 1 lvconvert --mirrorlog $log vg/data
	resync
	on 2 lvchange -aln vg/data
	resync
	on_each "1 3" lvchange -aln vg/data
	resync "1 3"
done
# A node that cannot activate the mirror does not make a failure of a resync that has begun.
on_each "2 3" lvchange -aln vg/data
on 3 vgchange --lock-stop vg
plant 1 vg/data_mimage_1 3
on 2 lvchange -y --resync vg/data 2>&1 | has 'WARNING: .* not active on all nodes'
wait_sync vg/data
fails planted 1
on 3 'vgchange --lock-start vg && lvchange -aly vg/data'
check_active vg/data "1 2 3"
# A new leg is not copied from a first leg that fails.
on 2 lvconvert --mirrorlog core vg/data
table=$(part_table data_mimage_0)
part_is 2 data_mimage_0 "0 $(part_sectors data_mimage_0) error"
on 2 lvconvert -y -m+1 vg/data
writers_check 2 /dev/vg/data
part_is 2 data_mimage_0 "$table"
wait_sync vg/data
on 2 lvconvert -y -m1 vg/data
wait_sync vg/data
writers_check 3 /dev/vg/data
check_legs vg/data
on 2 lvconvert --mirrorlog disk vg/data
wait_sync vg/data
# one node has it for itself: nobody else makes its log anew
on 1 lvchange -aey vg/data
check_refusal 2 'exclusively on another node' lvchange -y --resync vg/data
on 1 lvchange -an vg/data
on 2 lvchange -asy vg/data
check_synced vg/data 2
