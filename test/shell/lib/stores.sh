# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Mirrored snapshot stores in the VG "vg". Sourced first.
. "$RIG_SRC/test/shell/lib/words.sh"

# store_is_on SNAPSHOT ARRAY...: its legs, or the store itself if it is not mirrored.
store_is_on() {
	local found
	found=$(on "$(first_node)" lvs -a --noheadings -o devices vg \
		-S "lv_name=~\"^$1(_mimage_[0-9]+)?\$\"" 2> /dev/null |
		sed -n 's|.*/\(.\)(.*|\1|p' | sort -u | xargs)
	[ "$found" = "${*:2}" ] || check_say "the store of $1 is on '$found', not on '${*:2}'"
}

# is_gone SNAPSHOT: no part of it is left in the metadata, or on any node.
is_gone() {
	on_all "! { lvs -a --noheadings -o name vg; dmsetup ls; cmirrorctl status --json |
		jq -r '.mirrors[].name'; } 2> /dev/null | grep '[[ /-]$1'"
}

lv_layout() { on 1 lvs -a -o name,devices vg; }

# refusal_keeps STATE TEXT COMMAND...: node 1 refuses it, and STATE then prints the same.
refusal_keeps() {
	local before
	before=$($1)
	check_refusal 1 "${@:2}"
	same "$($1)" "$before" "the $1 after a refusal"
}

all_healed() { wait_for 150 "good health" on "$(first_node)" cmirrorctl health --cluster; }

# extents_leave COUNT ARRAY...: fills the rest of each with the LV filler_ARRAY.
extents_leave() {
	local array all used
	for array in "${@:2}"; do
		read -r all used < <(on 1 pvs --noheadings -o pv_pe_count,pv_pe_alloc_count \
			"/dev/mapper/$array")
		on 1 lvcreate -qq -m0 -an -Zn -l$((all - used - $1)) -n "filler_$array" vg \
			"/dev/mapper/$array"
	done
}
