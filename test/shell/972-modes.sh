#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Crosses mode, activity and the loss of either array. In each cell the origin has no I/O error,
# health reports the loss, and all heals with nothing typed. The modes run side by side.
# CM_ACTIVITIES selects rows. With CM_KILLS, the seed chooses some rows, and an array for each.
# long
# subjects: activation changes pvmove snapshots
# rig: pair-arrays --script-time 2400
. "$RIG_SRC/test/shell/lib/modes.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

modes=(shared exclusive created)
activities=${CM_ACTIVITIES:-$(sample_rows 2 none snapshot merge move resize)}
# The stores are on c, a second LUN of the first array. Legs move to d.
declare -A luns=([a]='a c' [b]=b) sum
legs=(/dev/mapper/a /dev/mapper/b)

each() {
	local lv
	for lv in "${modes[@]}"; do "$1" "$lv"; done
}
phase() { ! declare -F "${activity}_$1" > /dev/null || each "${activity}_$1"; }

volumes_create() {
	on 1 lvcreate -qqy -m1 -L 8M -n shared vg "${legs[@]}"
	on 1 lvcreate -qqy -m1 -L 8M -n exclusive vg "${legs[@]}"
	on 1 lvchange -aey vg/exclusive
	on 1 lvcreate -qqy -m1 -L 8M -n created -aey vg "${legs[@]}"
	health_wait
}

# ACTIVITY_prepare and _begin run before the loss, _during in the outage, and _end after the return.
snapshot_prepare() {	# with --force, the tag keeps its merge on one array
	on 1 lvcreate -qq -s -L 4M -n "$1-snap" --addtag cmirror_exempt "vg/$1" /dev/mapper/c
}
snapshot_during() { scatter "$1"; }
snapshot_end() {
	if [ "$lost" = b ]; then
		same "$(half_sum_of "$1-snap")" "${sum[$1]}" "the snapshot of $1"
	else
		health_says "vg/$1-snap: the snapshot is invalid"
		fails half_sum_of "$1-snap"
	fi
	on 1 lvremove -qqy "vg/$1-snap"
	sum[$1]=$(half_sum_of "$1")
}

merge_prepare() {
	snapshot_prepare "$1"
	scatter "$1"
}
merge_begin() {
	array_slow c 3000
	bg 1 "merge-$1" lvconvert --merge --force -i 5 "vg/$1-snap"
	wait_for 90 "the merge into $1" is_merging "$1"
}
merge_runs() { is_merging "$1"; }
merge_during() {
	if [ "$lost" = a ]; then
		wait_for 30 "the report" health_says "vg/$1-snap: its merge waits"
		bg_runs "merge-$1"
	else
		array_restore c
		wait_for 90 "the end of the merge into $1" is_merged "$1"
	fi
}
merge_end() { bg_wait "merge-$1" 90; }

# The pause keeps the first move from finishing while the others start.
move_prepare() { on 1 cmirrorctl resync pause "vg/$1"; }
move_begin() {
	on 1 pvmove -qq -b -n "$1" "/dev/mapper/$lost" /dev/mapper/d
}
move_race() {
	[ "$1" != "${modes[0]}" ] || array_slow d 15000
	on 1 cmirrorctl resync resume "vg/$1"
}
move_runs() { [[ $(get_lv 1 "vg/$1" lv_tags) == *cmirror_move* ]]; }
move_during() { array_restore d; }
has_moved() { [[ $(on 1 lvs -a -o devices -S "lv_name=~$1_mimage_[01]" vg) == *mapper/d* ]]; }
move_end() { wait_for 120 "the end of the move of $1" has_moved "$1"; }

# The array fails while the commands run, and they may be refused. In the outage, they must work.
resize_race() { bg 1 "extend-$1" lvextend -qq -L 12M "vg/$1" "${legs[@]}"; }
resize_during() {
	bg_wait "extend-$1" 120 || [ $? = 5 ]
	on 1 lvextend -qq -L 16M "vg/$1"
}
resize_end() { same "$(on 1 blockdev --getsize64 "/dev/vg/$1")" $((16 << 20)) "the size of $1"; }

remember() {
	on 1 dd if=/dev/urandom of="/dev/vg/$1" bs=1M seek=4 count=4 oflag=direct status=none
	sum[$1]=$(half_sum_of "$1")
}
loss_check() {
	runs_ours "$1"
	wait_for 60 "the report of the loss" health_says "vg/$1: [^:]*(degraded|failed)"
}
result_check() {
	legs_wait 'current current' "vg/$1"
	guest_stop "$1"
	same "$(half_sum_of "$1")" "${sum[$1]}" "the data of $1"
	check_legs "vg/$1"
	if [ "$1" = shared ]; then guest_check "$1" 2; else check_inactive "vg/$1" 2; fi
	echo "part: ok $1, $activity, array $lost"
}

row() {
	local lun
	each remember
	phase prepare
	phase begin
	each guest_start
	phase race
	phase runs
	for lun in ${luns[$lost]}; do array_fail "$lun"; done
	phase during
	each loss_check
	each guest_continues
	for lun in ${luns[$lost]}; do array_restore "$lun"; done
	phase end
	health_wait
	each result_check
	wait_for 90 "clean metadata" metadata_is_clean
}

arrays_vg a b
lun_add c d
volumes_create
for activity in $activities; do
	for lost in $(printf '%s\n' a b | CM_KILLS=${CM_KILLS:+1} sample_kills "$activity"); do
		echo "== $activity, array $lost"
		row
		[[ $activity == @(move|resize) ]] || continue
		on 1 lvremove -qqy vg
		volumes_create
	done
done
arrays_remove
