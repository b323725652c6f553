#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node dies while it writes to a mirror with a core log: its dirty bits are lost with it, so
# all regions are copied.
# long
# subjects: cluster log
# rig: trio --module none
. "$RIG_SRC/test/shell/lib/aux.sh"
mirror data 64M --mirrorlog core -R 64k
wait_sync vg/data

# merged N: how many regions of 1024 were out of sync by the death of node N.
merged() {
	on "$(first_node)" cmirrorctl log |
		sed -n "s/.*bits of n$1 are merged: \([0-9]*\) regions.*/\1/p" | tail -n 1
}

writers_start /dev/vg/data 3600 1024 100
sleep 5
crash_fenced 2
writers_finish "1 3"
# Until the merge, the kernel still counts all regions as in sync.
wait_for 30 "the merge" on 1 'cmirrorctl log | grep "bits of n2 are merged"'
wait_sync vg/data 120 1
count=$(merged 2)
echo "$count regions were out of sync"
[ "$count" = 1024 ] || die "'$count' regions out of sync, not all"
writers_check 1 /dev/vg/data
writers_check 3 /dev/vg/data
check_legs vg/data
