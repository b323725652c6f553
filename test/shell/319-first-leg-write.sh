#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With a core log and no module, the first leg is lost. A table that has not seen the failure
# writes to an out-of-sync region. That write must wait like any other, and not fail.
# long
# subjects: arrays
# rig: pair --module none
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

write_start() { # write_start NODE BLOCK
	bg "$1" "write$1" "echo block-$2 |
		dd of=/dev/vg/data bs=4k seek=$2 conv=sync oflag=direct status=none"
}
write_has_failed() { on "$1" dmsetup status vg-data | has ' DA ' || ! bg_runs "write$1"; }
write_is_held() {
	wait_for 30 "the write of node $1" write_has_failed "$1"
	bg_runs "write$1" || die "node $1: $(bg_wait "write$1")"
}
leg_fails() { part_is '1 2' data_mimage_0 "0 $(part_sectors data_mimage_0) error"; }
leg_returns() { # leg_returns BLOCK...
	local n block
	part_is '1 2' data_mimage_0 "$table"
	for n in 1 2; do bg_wait write$n 90; done
	for n in 1 2; do wait_sync vg/data 120 $n; done
	check_legs vg/data
	for block; do
		on 1 "dd if=/dev/vg/data bs=4k skip=$block count=1 iflag=direct status=none |
			grep -ax block-$block"
	done
}
refresh_count() { said_count "$1" "refresh vg/data: $2"; }
refresh_wait() { wait_for 60 "'$2' on node $1" said_more "$1" "refresh vg/data: $2" "$3"; }

mirror data 16M -R 1m --mirrorlog core
wait_sync vg/data
table=$(part_table data_mimage_0)

echo "== the write fails after a refresh was prepared, and a new table repeats it"
ready2=$(refresh_count 2 ready) done1=$(refresh_count 1 'done') done2=$(refresh_count 2 'done')
on 2 pkill -STOP -o -x clvmd
bg 1 refresh lvchange --refresh vg/data
refresh_wait 1 'done' "$done1"
sleep $((2 * RIG_SLOW))	# node 1 passes the refresh on, without a line in its journal
on 1 pkill -STOP -o -x clvmd
on 2 pkill -CONT -o -x clvmd
refresh_wait 2 ready "$ready2"
leg_fails
write_start 1 0
write_start 2 2048
for n in 1 2; do write_is_held $n; done
on 1 pkill -CONT -o -x clvmd
refresh_wait 2 'done' "$done2"
bg_wait refresh
write_is_held 2
leg_returns 0 2048

echo "== another node has set the region out of sync"
leg_fails
done2=$(refresh_count 2 'done')
write_start 1 1
write_is_held 1
refresh_wait 2 'done' "$done2"
write_start 2 2
write_is_held 2
leg_returns 1 2
