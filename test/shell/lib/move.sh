# shellcheck shell=bash disable=SC2120
# SPDX-License-Identifier: GPL-2.0-only
# pvmove of vg/data on the arrays of arrays.sh. Sourced after outage.sh.
. "$RIG_SRC/test/shell/lib/change.sh"

# check_places PATTERN: the arrays of all segments of vg/data, ordered by sub-LV, such as "ab cb".
check_places() {
	local places
	places=$(on "$(first_node)" lvm.plain lvs -a --noheadings -o devices -O lv_name,seg_start \
		-S 'lv_name=~^data' vg | sed -nE 's/\([0-9]+\)|,//g; s|/dev/mapper/||gp' | xargs)
	# shellcheck disable=SC2053 # a pattern is meant
	[[ $places == $1 ]] || check_say "vg/data is on '$places', not '$1'"
}

# Nothing of a move is left in the metadata or on any node.
check_no_move() {
	local left
	left=$(on "$(first_node)" lvm.plain lvs -a -o lv_name,lv_tags vg 2>&1
		on_all dmsetup info -c --noheadings -o name,suspended)
	left=$(grep -E 'move|newleg|_mimage-|-old|Suspended' <<< "$left") || return 0
	check_say "left behind: $left"
}
move_wait() { wait_for 90 "the end of the move" check_no_move; }

# moves PLACES ARGUMENTS...: by node 1.
moves() {
	echo "== pvmove ${*:2}"
	on 1 pvmove "${@:2}"
	check_places "$1"
	check_no_move
}

# array_slow ARRAY: a copy to it lasts until array_fast, while its metadata stays fast.
array_slow() {
	local head=2048 offset=${array_offset:?} disk=/dev/ubd$1
	on_all "printf '%s\n' '0 $head linear $disk $offset' \
		'$head $((${array_sectors:?} - head)) delay $disk $((offset + head)) 0 \
		$disk $((offset + head)) 100' | dmsetup load $1 && dmsetup resume $1"
	throttle 1
	resync_compare 0
}
array_fast() {
	array_restore "$1"
	throttle 100
	resync_compare 1
}

# Random data from 24 MiB on, which is beyond the writers.
move_sum() {
	on "$1" "dd if=/dev/vg/data bs=1M skip=24 iflag=direct status=none | md5sum"
}
move_fill() {
	on 1 "dd if=/dev/urandom of=/dev/vg/data bs=1M seek=24 oflag=direct 2> /dev/null" || :
	move_expected=$(move_sum 1)
}
check_filled() {
	[ "$(move_sum "${1:-1}")" = "$move_expected" ] || check_say "vg/data has other data"
}

# load_end: stops the writers; all old data and every acknowledged write is there.
load_end() {
	local n
	load_stop "$@"
	for n in ${1:-$(rig_live)}; do
		writers_check "$n" /dev/vg/data > /dev/null
		check_filled "$n"
	done
}
