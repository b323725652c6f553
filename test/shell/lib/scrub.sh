# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scrubs of mirrors on the arrays of arrays.sh. Sourced first.
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"

scrub_get() { on "$1" cmirrorctl scrub status --json "vg/$2" | jq -c '.mirrors[0].scrub'; }
scrub_is() { # scrub_is NODE LV FILTER
	local scrub
	scrub=$(scrub_get "$1" "$2")
	[ "$(jq "$3" <<< "$scrub")" = true ] || { sleep 1; check_say "$2 on node $1: $scrub"; }
}
scrub_wait() { wait_for 90 "$3 for $2" scrub_is "$@"; }
scrub_ends() { scrub_wait "$1" "$2" '.state == "idle"' && scrub_is "$@"; }

# syncaction NODE ACTION LV FILTER: it ends with such a result.
syncaction() {
	on "$1" lvchange --syncaction "$2" "vg/$3" | has -F "cmirrorctl scrub status vg/$3"
	scrub_ends "$1" "$3" "$4"
}

# leg_locate LEG MIB: sets leg_array, and leg_sector within it.
leg_locate() {
	local ranges pe
	ranges=$(get_lv "$(first_node)" "vg/$1" seg_pe_ranges)
	pe=${ranges#*:} leg_array=${ranges%%:*}
	leg_array=${leg_array##*/} leg_sector=$(((1 + ${pe%%-*} * 4 + $2) * 2048))
}

# leg_spoil LEG MIB [SOURCE]: overwrites 4 KiB.
leg_spoil() {
	leg_locate "$1" "$2"
	on "$(first_node)" dd if="${3:-/dev/urandom}" of="/dev/mapper/$leg_array" bs=4k count=1 \
		seek=$((leg_sector / 8)) oflag=direct status=none
}

# bad_sector NODE LEG MIB: its data is lost, and NODE cannot read it until it writes it.
bad_sector() {
	leg_spoil "$2" "$3"
	array_target "$leg_array" "dust /dev/ubd$leg_array $array_offset 512" "$1"
	on "$1" "dmsetup message $leg_array 0 addbadblock $((array_offset + leg_sector + 3)) &&
		dmsetup message $leg_array 0 enable"
}

# leg_target LEG MIB MIBS TARGET [NODES]: maps that part through TARGET, with @ for its place.
leg_target() {
	leg_locate "$1" "$2"
	local disk=/dev/ubd$leg_array end=$((leg_sector + $3 * 2048))
	on_each "${5:-$(rig_live)}" "echo '0 $leg_sector linear $disk $array_offset
		$leg_sector $(($3 * 2048)) ${4//@/$disk $((array_offset + leg_sector))}
		$end $((array_sectors - end)) linear $disk $((array_offset + end))' |
		dmsetup load $leg_array && dmsetup resume --noflush --nolockfs $leg_array"
}
