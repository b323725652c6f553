#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The current build opens the disks of each release after a power cut. It finds every acknowledged
# write, resynchronizes the dirty regions but no others, and completes a merge and the moves. The
# mirrors then use log format 2, and can be extended and written. CM_PARTS selects the releases.
# long
# subjects: releases
# rig: pair-arrays --size 128M
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"
. "$RIG_SRC/test/shell/lib/recording.sh"

has_lv() { [ -e "$recording/lvs/$1" ]; }

# A full resync would hide a log that was not understood. It would also overwrite the marker in a
# clean region of the second leg.
mirror_open() {
	local n
	plant 1 "vg/$1_mimage_1" 6
	on 1 lvchange -asy "vg/$1"
	check_active "vg/$1" '1 2'
	format_is 2 "vg/$1"
	for n in 1 2; do wait_sync "vg/$1" 60 $n; done
	planted 1 || die "vg/$1: a clean region was resynchronized"
	blocks_write 1 "$1" old $((6 * 256)) 1
	torn_settle "$1"
	contents_check '1 2' "$1"
	check_legs "vg/$1"
}

mirror_extend() {
	local n
	on 2 lvextend -qq -L+4M "vg/$1"
	for n in 1 2; do blocks_write $n "$1" later $((1536 + n * 512)) 512; done
	mirror_check "$1"
}

has_moved() { fails has_tag cmirror_move && store_is_on "$@"; } # has_moved LV ARRAY...
has_no_undo() { on 1 lvs -a -o name vg | fails has undo; }

snapshots_open() {
	local lv
	on 1 'lvchange -y -asy vg/origin vg/moved && lvchange -aey vg/merged'
	blocks_write 2 origin later 0 16
	for lv in ona onb; do contents_check '1 2' $lv; done
	mirror_check origin
	on 1 lvremove -qq -y vg/ona vg/onb
	wait_for 90 "the end of the merge" has_no_undo
	contents_check 1 merged
	check_legs vg/merged
	wait_for 90 "the end of the move" has_moved moved b c
	mirror_check moved
}

core_logs_open() {
	legs_differ core
	on 1 lvchange -asy vg/core vg/linear
	on 2 lvchange -asy vg/linear
	wait_sync vg/core
	torn_settle core
	mirror_check core
	wait_for 90 "the end of the move" store_is_on linear d
	contents_check '1 2' linear
}

for release in $(releases_with mirrors); do
	recording_load "$release" mirrors
	legs_differ crashed
	arrays_start '1 2' a b c d
	for lv in stopped crashed; do
		mirror_open $lv
		mirror_extend $lv
	done
	! has_lv core || core_logs_open
	! has_lv origin || snapshots_open
	recording_close a b c d
	echo "part: ok $release"
done
