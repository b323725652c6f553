# shellcheck shell=bash disable=SC2154,SC2034
# SPDX-License-Identifier: GPL-2.0-only
# Arrays that hang without an error, and carry out their requests later. Sourced after outage.sh.
#
# LVM skips a suspended device, so the array is a map over one that is suspended.

deadline_s=8

# stalls_prepare ARRAY...
stalls_prepare() {
	local array
	stalling=("$@")
	for array; do stall_device_add "$array"; done
}

# Each takes ARRAY [NODES].
stall_device_add() {
	on_each "${2:-$(rig_live)}" dmsetup create "under-$1" --table \
		"0 $((array_offset + array_sectors)) linear /dev/ubd$1 0"
	array_target "$1" "linear /dev/mapper/under-$1 $array_offset" "${2-}"
}
array_hang() { on_each "${2:-$(rig_live)}" dmsetup suspend --noflush --nolockfs "under-$1"; }
array_continue() { on_each "${2:-$(rig_live)}" dmsetup resume --noudevsync "under-$1"; }

stalls_remove() {
	arrays_remove
	on_all dmsetup remove --retry "${stalling[@]/#/under-}"
}

# guards_are COUNT [NODES]: the sub-LVs with a guard.
guards_are() {
	on_each "${2:-$(rig_live)}" "[ \$(sort -u /proc/cmirror-guard/tables | wc -l) = $1 ]"
}
guards_wait() { wait_for 30 "$1 guards" guards_are "$@"; }

deadline_remove() {
	on 1 cmirrorctl policy vg --io-deadline 0
	guards_wait 0
	on 1 vgchange -qq --deltag cmirror_io_deadline=0 vg
}

# hidden_wait NODE: until LVM commands there leave a disk out.
hidden_wait() { wait_for 30 "a hidden PV" on "$1" 'readlink /run/cmirror/hung/* | grep "^1 "'; }

# Until then a PV that has returned has older metadata, and cannot stand in for the other one.
metadata_healed_wait() {
	wait_for 60 "the end of the marks" on 1 \
		'! lvs -o lv_tags,vg_tags vg 2>&1 | grep "cmirror_stale\|cmirror_missing\|WARNING"'
}

# Passes on the output of commands. A stage that times out has held writes for 90 s.
has_no_timeout() { awk '{ print } /did not answer in time/ { status = 1 } END { exit status }'; }

# soon NODE COMMAND...: fails the test, and does not hang with it.
soon() {
	bg "$1" soon "${@:2}"
	bg_wait soon 15
}

# block_write TEXT MIB [LV]: the command.
block_write() {
	echo "yes $1 | dd of=/dev/vg/${3:-data} bs=4k seek=$(($2 * 256)) count=1 iflag=fullblock \
		oflag=direct conv=fsync status=none"
}

# has_finding NODE KIND
has_finding() { [[ $(on "$1" cmirrorctl status --json) == *"\"$2\""* ]]; }
