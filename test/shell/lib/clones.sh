# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Clones of the LUNs below vg/data. Sourced first.
. "$RIG_SRC/test/shell/lib/outage.sh"

# disk_clone FROM TO, disk_sum DISK: the part of a disk that vg/data uses.
disk_clone() {
	on 1 dd if="/dev/ubd$1" of="/dev/ubd$2" bs=1M count=32 iflag=direct oflag=direct status=none
}
disk_sum() { on 1 "dd if=/dev/ubd$1 bs=1M count=32 iflag=direct status=none | cksum"; }

# word_write NODE WORD
word_write() {
	on "$1" "echo $2 | dd of=/dev/vg/data bs=4k conv=sync,nocreat oflag=direct status=none"
}
# word_check WORD [NODES]: several reads, because they alternate between the legs.
word_check() {
	on_each "${2:-$(rig_live)}" "for i in 1 2 3 4; do
		dd if=/dev/vg/data bs=4k count=1 iflag=direct status=none | grep -qax $1 || exit
		done" || die "a node does not read '$1'"
}

duplicates_of() {	# NODE
	on "$1" cmirrorctl status --json |
		jq -r '.alarms[] | select(.kind == "duplicate-pv") | .text'
}
is_refused() { [[ $(duplicates_of "$1") == *"/$2 is not used as PV "*"${3-}"* ]]; }
has_no_duplicate() { [ -z "$(duplicates_of "$1")" ]; }
# refusal_wait NODE MAP [REASON]
refusal_wait() { wait_for 45 "the refusal of $2 on node $1" is_refused "$@"; }

# leg_is_on MAP [NODES]: the first leg.
leg_is_on() {
	on_each "${2:-$(rig_live)}" "dmsetup deps -o devname vg-data_mimage_0 | grep -qF '($1)'"
}

# heals_on MAP WORD
heals_on() {
	legs_wait 'current current'
	leg_is_on "$1" || die "the first leg is not on $1"
	word_check "$2"
	check_legs vg/data
	wait_for 60 "the end of the stale mark" fails is_marked
}
