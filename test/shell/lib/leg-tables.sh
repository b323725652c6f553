# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The tables and leg states of vg/data, the only active mirror. Sourced after aux.sh.

# conditions_are WORDS: on every node, the first legs have these committed states.
conditions_are() {
	local n dump
	for n in $(rig_live); do
		dump=$(on "$n" cmirrorctl dump)
		has "^legs_conditions=$1" <<< "$dump" && has -x is_committed=1 <<< "$dump" ||
			return 1
	done
}
conditions_wait() { wait_for 60 "the legs to be '$1'" conditions_are "$1"; }

# format_is 1|2 [VG/LV]: of the table on every node.
format_is() {
	local n
	for n in $(rig_live); do get_table "$n" "${2:-vg/data}" | has " gen=$1 " || return 1; done
}

# layout_is NODE LAYOUT: "" means all legs in order.
layout_is() { [ "$(get_table "$1" vg/data | sed -n 's/.* layout=\(\S*\).*/\1/p')" = "$2" ]; }
layout_wait() { wait_for 30 "the layout '$2' on node $1" layout_is "$@"; }

# block_write NODE TEXT and block_is NODE TEXT: the block at 12 MiB.
block_write() {
	on "$1" "echo $2 | dd of=/dev/vg/data bs=4k seek=3072 conv=sync oflag=direct status=none"
}
block_is() {
	on "$1" "dd if=/dev/vg/data bs=4k skip=3072 count=1 iflag=direct status=none | grep -ax $2"
}
