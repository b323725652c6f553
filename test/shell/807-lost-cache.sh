#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Array b loses a write of node 1 from its cache, and says so once, to a flush of node 2. Whichever
# flush that is, and however late its error comes, the write is copied to that leg again.
# long
# subjects: arrays
# rig: pair-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/outage.sh"

# The next flush of node 2 waits in dm-delay, and fails when the array gets its usual table back.
flush_begin() {	# COMMAND...
	local disk="/dev/ubdb $array_offset 0"
	array_target b "delay $disk $disk /dev/mapper/flush-error 0 3600000" 2
	bg 2 flush "$@"
	wait_for 30 'the flush' on 2 "dmsetup status b | grep -v ' 0\$'"
}
flush_fails() {
	array_restore b 2
	bg_wait flush 60
}

block_write() { on 1 dd of="$1" bs=4k seek="$2" count=1 oflag=direct status=none "if=$3"; }
# write_is_lost LV
write_is_lost() {
	head -c 4k /dev/urandom > "$RIG_DIR/block"
	block_write "/dev/vg/$1" 1024 /host/block
	block_write "/dev/mapper/vg-$1_mimage_1" 1024 /dev/zero
}
leg_has_write() {
	on 2 "dd if=/dev/mapper/vg-$1_mimage_1 bs=4k skip=1024 count=1 iflag=direct status=none |
		cmp - /host/block"
}
write_is_back() {
	wait_for 10 "the lost write on the second leg of vg/$1" leg_has_write "$1"
	wait_sync "vg/$1" 60 2
}
# The test of a leg that is still out would get the next case's one error.
all_are_back() {
	local lv
	for lv in late sibling neighbor one_log spanning; do
		legs_wait 'current current' "vg/$lv"
	done
}
# The region stays dirty, so node 1 sends no flush of its own.
region_is_hot() {
	bg 1 "hot-$1" "until [ -e /run/cool-$1 ]; do sleep 0.5
		dd if=/dev/zero of=/dev/vg/$1 bs=4k seek=1025 count=1 oflag=direct status=none
		done"
}
region_cools() {
	on 1 touch "/run/cool-$1"
	bg_wait "hot-$1"
}

arrays_vg a b c d
on 1 pvchange -qq --addtag west /dev/mapper/{b,d}
on 1 vgchange -qq --addtag cmirror_domain=west vg
# The target "error" would not do: it claims no cache, so it gets no flush.
on 2 dmsetup create flush-error --table "0 $array_sectors flakey /dev/ubdb 0 0 3600 1 error_writes"
for lv in late leaves sibling neighbor metadata idle; do
	on 1 lvcreate -qqy -m1 -L 8M -n $lv vg /dev/mapper/{a,b}
	wait_sync vg/$lv
done
on 1 lvcreate -qqy -m1 --mirrorlog disk -L 8M -n one_log vg /dev/mapper/{a,b,c}
wait_sync vg/one_log
on 1 lvcreate -qqy -m1 -L 4M -n spanning vg /dev/mapper/{a,d}
on 1 lvextend -qq -L 8M vg/spanning /dev/mapper/{a,b}
wait_sync vg/spanning

late_error() {
	flush_begin sync /dev/vg/late
	write_is_lost late
	sleep 16	# node 1 flushes with success after 5 to 10 s, and would clear the dirty bit
	flush_fails
	write_is_back late
}
writer_leaves() {
	flush_begin sync /dev/vg/leaves
	write_is_lost leaves
	on 1 lvchange -aln vg/leaves
	flush_fails
	write_is_back leaves
}
# other_flush LV COMMAND...
other_flush() {
	region_is_hot "$1"
	flush_begin "${@:2}"
	write_is_lost "$1"
	flush_fails
	write_is_back "$1"
	region_cools "$1"
	all_are_back
}

echo "== a late error, after a good flush of the writer"
late_error
echo "== the same while the writer deactivates"
writer_leaves
echo "== the flush of another mirror"
other_flush sibling sync /dev/vg/late
echo "== the flush of a mirror with a single log"
other_flush neighbor sync /dev/vg/one_log
echo "== the leg begins on another LUN of that array"
other_flush spanning sync /dev/vg/late
echo "== the flush of the metadata"
other_flush metadata vgchange -qq --addtag flushed vg
has 'vg-late .* has failed' < "$RIG_DIR/log/syslog-1"
fails grep -h 'vg-idle .* has failed' "$RIG_DIR"/log/syslog-*
on 2 dmsetup remove flush-error
arrays_remove
