#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With a deadline, the move of a linear LV is aborted when its destination hangs, on all nodes or on
# one. The LV keeps its extents and the waiting write.
# long
# subjects: arrays module pvmove stalls
# rig: pair-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

throttle_set() { on_all "echo $1 > /sys/module/dm_log_cmirror/parameters/resync_throttle"; }
is_moving() { [[ $(on 1 lvs -a vg) == *data_mimage_move* ]]; }
is_linear() { [[ $(on 1 lvs -o segtype vg/data) == *linear* ]]; }

# The copy is slowed down until it can be paused.
move_begin() {
	throttle_set 1
	array_target b "delay /dev/mapper/under-b $array_offset 0 \
		/dev/mapper/under-b $array_offset 20"
	on 1 pvmove -b /dev/mapper/{a,b}
	on 1 cmirrorctl resync pause vg/data
	throttle_set 100
	array_target b "linear /dev/mapper/under-b $array_offset"
	is_moving || die "the move has ended too early"
}

arrays_vg a b
stalls_prepare b
on 1 cmirrorctl policy vg --io-deadline $deadline_s
on 1 lvcreate -qq -y -asy -L 32M -n data vg /dev/mapper/a
on 2 lvchange -asy vg/data

for nodes in '1 2' 2; do
	echo "== the destination hangs on $nodes"
	move_begin
	array_hang b "$nodes"
	bg 2 write "$(block_write "new${#nodes}" 0)"
	bg_wait write 60
	has_finding 2 late-writes
	array_continue b "$nodes"
	wait_for 90 "the abort" is_linear
	wait_for 90 "good health" on_all cmirrorctl health
	[ "$(on 1 pvs --noheadings -o pv_pe_alloc_count /dev/mapper/b)" -eq 0 ]
	on_all "dd if=/dev/vg/data bs=4k count=1 iflag=direct status=none | grep -cx new${#nodes}"
done

on_all lvchange -an vg/data
deadline_remove
stalls_remove
