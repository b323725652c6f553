#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvchange --refresh and --resync.
# long
. "$RIG_SRC/test/shell/lib/aux.sh"
mirror data 24M
wait_sync vg/data
writers_start /dev/vg/data 8 1024 60
on 2 lvchange --refresh vg/data
writers_wait
check_active vg/data "1 2 3"
check_synced vg/data 1
check_refusal 2 'raid' lvchange --syncaction check vg/data
fails on 2 "lvchange --resync vg/data < /dev/null"
check_synced vg/data 1
resync() {
	plant 1 vg/data_mimage_1 3
	on 2 lvchange -y --resync vg/data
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
done
# one node has it for itself: nobody else makes its log anew
on 1 lvchange -aey vg/data
check_refusal 2 'exclusively on another node' lvchange -y --resync vg/data
on 1 lvchange -an vg/data
on 2 lvchange -asy vg/data
check_synced vg/data 2
