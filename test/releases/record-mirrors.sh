#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What every release leaves behind: a mirror that was stopped cleanly, and one whose legs differ
# after a power cut. As far as the release has them, there are also snapshots, an unfinished merge
# and unfinished moves. Array a and array b each have a leg of every mirror.
# rig: --nodes 2 --two-node --disks 4 --size 128M --module all
. "$RIG_SRC/test/shell/lib/rescue.sh"
. "$RIG_SRC/test/releases/lib.sh"

snapshots_record() {
	local lv store=("$pv/b")
	for lv in origin merged moved; do lv_create $lv 4 -m1 $pv/{a,b}; done
	snapshot_create 1 origin ona -L4M $pv/a
	snapshot_create 2 origin onb -L4M $pv/b
	for n in 1 2; do blocks_write $n origin new $((n * 256)) 128; done
	! is_since 2ae8b510 || store=(-m1 "$pv"/{a,b})
	on 1 lvcreate -qq -s -L4M -n undo vg/merged "${store[@]}"
	on 2 lvchange -y -aln vg/merged
	on 1 lvchange -y -aey vg/merged
}

# Array d holds back every write, so the move of vg/linear cannot end.
core_logs_record() {
	local disk="/dev/ubdd $array_offset"
	lv_create core 4 -m1 --mirrorlog core $pv/{a,b}
	lv_create linear 4 -asy $pv/a
	on 2 lvchange -asy vg/linear
	lun_add d
	array_target d "delay $disk 0 $disk 3600000 $disk 0"
	on 1 pvmove -b -n linear $pv/a $pv/d
}

cluster_up
arrays_vg a b c
lv_create stopped 8 --type mirror -m2 -R 64k
lv_create crashed 8 --type mirror -m1 -R 1m $pv/{a,b}
for n in 1 2; do blocks_write $n stopped new $((n * 256)) 256; done
on 1 'lvchange -an vg/stopped vg/crashed && lvchange -asy vg/crashed'

if is_since 7047565; then
	snapshots_record
	! is_since 21715ae8 || core_logs_record
	move_and_merge_begin
	on 1 dmsetup suspend --noflush --nolockfs vg-merged-real
	is_merging merged
	blocks_write 2 moved new 256 16
fi
! is_since 21715ae8 || legs_tear core
legs_tear crashed
power_cut
