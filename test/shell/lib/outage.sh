# shellcheck shell=bash disable=SC2120
# SPDX-License-Identifier: GPL-2.0-only
# vg/data with default settings on arrays a and b, under verified reads and writes. Sourced first.
. "$RIG_SRC/test/shell/lib/arrays.sh"

outage_blocks=2048	# of 4 KiB, for each writer

# outage_mirror SIZE [OPTIONS]
outage_mirror() {
	arrays_vg a b
	mirror data "$@"
	wait_sync vg/data
	legs_wait 'current current'
}

# legs_are STATES [VG/LV]: on every node; STATES is a pattern such as 'failed current'.
legs_are() {
	local n states
	for n in ${outage_nodes:-$(rig_live)}; do
		states=$(on "$n" cmirrorctl status --json "${2:-vg/data}" |
			jq -r '[.mirrors[0].legs[].state] | join(" ")') || :
		# shellcheck disable=SC2053 # a pattern is meant
		[[ $states == $1 ]] || check_say "legs on node $n: $states" || return
	done
}
legs_wait() { wait_for 90 "leg states '$1'" legs_are "$@"; }
# without ARRAY: the states of the legs after its loss.
without() { if [ "$1" = a ]; then echo 'failed current'; else echo 'current failed'; fi; }

is_marked() { [[ $(get_lv "$(first_node)" "${1:-vg/data}" lv_tags) == *cmirror_stale_* ]]; }
mark_wait() { wait_for 60 "the stale leg in the metadata" is_marked "$@"; }
metadata_is_clean() {
	local said
	said=$(on "$(first_node)" lvs --noheadings -o lv_tags,vg_tags,lv_skip_activation vg 2>&1)
	said=${said//cmirror_exempt/}	# the tag of -m0, which stays
	[[ ${said//${outage_policy_tag-}/} != *[![:space:]]* ]] || check_say "lvs: $said"
}

# load_start [NODES]
load_start() {
	rm -f "$RIG_DIR/writers"
	writers_start /dev/vg/data 3600 $outage_blocks 25 "$@"
	load_continues "$@"
}

# load_stop [NODES]
load_stop() {
	on_each "${1:-$(rig_live)}" pkill -TERM -x verify
	writers_wait 60 "${1:-$(rig_live)}" | grep '^#'
}

# load_lost NODES: their writers have died with them.
load_lost() {
	local n
	for n in $1; do bg_wait "write$n" 10 > /dev/null || :; done
}

# Nothing is typed: the mirror heals, with every acknowledged write on both legs.
healed_check() {
	local n
	legs_wait 'current current'
	wait_sync vg/data
	for n in $(rig_live); do writers_check "$n" /dev/vg/data > /dev/null; done
	check_legs vg/data
	wait_for 60 "clean metadata" metadata_is_clean
}

# copy_check KIB: at most 1.25 times the regions that the last load has written.
copy_check() {
	local region_kib written_kib
	region_kib=$(on 1 lvs --noheadings --nosuffix --units k -o region_size vg/data)
	written_kib=$(awk -v kib="$region_kib" '$1 == "a" && !seen[int($2 * 4 / kib)]++ { n++ }
		END { print n * kib }' "$RIG_DIR"/log/bg-write[0-9])
	echo "copied $1 KiB for $written_kib KiB of written regions"
	(($1 > 0 && $1 * 4 <= written_kib * 5)) || die "the copy has the wrong size"
}

# array_outage ARRAY: it fails under load, and returns afterwards, so that the copy can be counted.
array_outage() {
	local before
	load_start
	array_fail "$1"
	load_continues
	legs_wait "$(without "$1")"
	mark_wait
	load_stop
	resync_compare 0
	before=$(array_written_kib "$1")
	array_restore "$1"
	healed_check
	copy_check $(($(array_written_kib "$1") - before))
}

# site_return NODE ARRAY: nothing is typed beyond what a boot does.
site_return() {
	array_restore "$2"
	arrays_boot "$1" a b
	wait_for 90 "activation on node $1" on "$1" test -b /dev/vg/data
	check_active vg/data "$1"
}

# site_fail NODE ARRAY
site_fail() {
	crash "$1"
	array_fail "$2"
	wait_for 60 "fencing of node $1" fenced "$1"
}

# stock_refuses NODE. Plain LVM keeps the LV lock after a failed activation.
stock_refuses() {
	check_refusal "$1" 'partial LV' lvm.plain lvchange -K -aey vg/data
	on "$1" lvm.plain lvchange -an vg/data
}
