#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# From every number of legs and kind of log to every other one, while all nodes have it active: what
# was written before is there after the last step. CM_KILLS: a sample of the pairs.
# long
# subjects: changes commands
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

shapes=("1 -" "2 core" "2 disk" "3 disk" "3 mirrored" "4 disk")

convert() { # convert "LEGS LOG"
	local legs=${1% *} log=${1#* }
	echo "to $1"
	if [ "$legs" = 1 ]; then
		on 1 lvconvert -m0 vg/data
	else
		on 1 lvconvert --type mirror -m$((legs - 1)) --mirrorlog "$log" vg/data
	fi > "$RIG_DIR/said" 2>&1 || die "to $1: $(cat "$RIG_DIR/said")"
	check_shape vg/data "$legs" "$log"
	present=$1
}

there_and_back() { # there_and_back INDEX INDEX
	[ "$present" = "${shapes[$1]}" ] || convert "${shapes[$1]}"
	convert "${shapes[$2]}"
	convert "${shapes[$1]}"
}

mirror data 8M
wait_sync vg/data
written /dev/vg/data
pairs=() present=
for ((i = 0; i < ${#shapes[@]}; i++)); do
	for ((k = i + 1; k < ${#shapes[@]}; k++)); do pairs+=("there_and_back $i $k"); done
done
rows_run 3 "${pairs[@]}"
convert "${shapes[-1]}"
kept /dev/vg/data 2
wait_sync vg/data
check_legs vg/data
check_stock
