#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# After the loss of node 3 and its array, the survivors reboot in turn, and still know which of its
# mirrors they can start. After they were both down, node 3 may have run, and they start none.
# long
# subjects: arrays cluster policy
# rig: trio-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/stored.sh"

has_left() { ! on $((3 - $1)) corosync-quorumtool -l | has -w "n$1"; }

proxy_on '1 2 3'
arrays_vg a b
for lv in data spare; do on 3 lvcreate -qq -m1 -L 4M -aly -n $lv vg; done
# Or a survivor could begin to heal it just before the array fails, and record that leg as stale.
wait_sync vg/spare 60 3
fill 3 data kept
crash_fenced 3
array_fail a

for n in 1 2; do
	echo "== node $n reboots"
	wait_for 30 "the notes" on $((3 - n)) test -e /run/cmirror/proxy-notes
	crash $n
	wait_for 60 "the departure of node $n" has_left $n
	on $((3 - n)) corosync-quorumtool -e 1	# in place of a quorum device
	wait_for 60 "fencing of node $n" fenced $n
	arrays_boot $n b
	proxy_on $n
done
on 1 lvchange -aly vg/data
holds 1 data kept

echo "== both lose power"
crash 1 2
arrays_boot '1 2' b
proxy_on '1 2'
check_refusal 1 'may be stale' lvchange -aly vg/spare

echo "== array a returns"
array_restore a
on 1 lvchange -asy vg/data vg/spare
for lv in data spare; do legs_wait 'current current' vg/$lv; done
holds 2 data kept
wait_for 60 "clean metadata" metadata_is_clean
