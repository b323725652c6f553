# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The layout and leg states of vg/data on the arrays of arrays.sh. Sourced first.
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

# The arrays of the legs and of the log copies, in order: "ab/abc"; "ab/" with a core log. Any
# other LV named like a sub-LV is appended.
get_layout() {
	on "$(first_node)" lvm.plain lvs -a --noheadings -o lv_name,devices vg 2> /dev/null |
		sed -E 's/[][]|\([0-9]+\)|\/dev\/mapper\///g' | awk '
		function arrays(name,   count, i, image, all) {
			if (!(name in on)) return name ~ /^data/ ? "" : name
			count = split(on[name], image, ",")
			delete on[name]
			for (i = 1; i <= count; i++) all = all arrays(image[i])
			return all
		}
		/^ *data/ && !($1 in on) { on[$1] = $2 }
		END {
			printf "%s/%s", arrays("data"), arrays("data_mlog")
			for (name in on) printf " %s", name
		}'
}

check_layout() {
	local layout
	layout=$(get_layout)
	[ "$layout" = "$1" ] || check_say "vg/data is on $layout, not $1"
}

# gives LAYOUT COMMAND...: by node 1.
gives() {
	echo "== ${*:2}"
	on 1 "${@:2}"
	check_layout "$1"
}

# check_current MASK: these legs of the only active mirror are current.
check_current() {
	local mask
	mask=$(get_status 1 legs_current)
	[ "$mask" = "$1" ] || check_say "the mask of current legs is $mask, not $1"
}

# stamp TEXT, check_stamp TEXT [LV]: the first block.
stamp() { on 1 "echo $1 | dd of=/dev/vg/data bs=4k conv=sync oflag=direct status=none"; }
check_stamp() {
	local text
	text=$(on 1 "dd if=/dev/vg/${2-data} bs=4k count=1 iflag=direct status=none | tr -d '\\0'")
	[ "$text" = "$1" ] || check_say "vg/${2-data} has '$text', not '$1'"
}

# array_replace ARRAY: by an empty one, once no LV uses it.
array_replace() {
	on 1 "vgreduce -qq --removemissing vg &&
		dd if=/dev/zero of=/dev/ubd$1 bs=1M count=5 oflag=direct status=none"
	array_restore "$1"
	on 1 vgextend -qq vg "/dev/mapper/$1"
}
