#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A command that is running when an array begins to hang keeps neither its VG lock nor a suspended
# mirror, and its late write never passes for the current metadata.
# long
# subjects: arrays module stalls
# rig: pair-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

has_tag() { [[ $(get_lv "$1" vg/data lv_tags) == *"$2"* ]]; }
commands_work() {
	soon 2 lvchange --addtag "$1" vg/data
	soon 1 lvchange --deltag "$1" vg/data
}
# The writes that node 1 has made to the disk of an array.
array_writes() {
	on 1 "awk '{ print \$5 }' /sys/dev/block/\$(stat -Lc %Hr:%Lr /dev/ubd$1)/stat"
}
heals() {
	legs_wait 'current current'
	metadata_healed_wait
	wait_for 60 "the end of the holds" on_all '! grep held=1 /proc/cmirror-guard/devices'
}

outage_mirror 16M
stalls_prepare a b
on 1 cmirrorctl policy vg --io-deadline $deadline_s
guards_wait 4
load_start

echo "== between the scan of lvs and its read of the VG"
# LVM takes its lock file after the VG lock.
bg 2 lvs 'exec 9> /run/lock/lvm/V_vg; flock 9
	lvs vg 9>&- &
	until lvmlockctl -i | grep -q "^LK VG sh.*(lvs)"; do sleep 0.1; done
	dmsetup suspend --noflush --nolockfs under-a 9>&-
	exec 9>&-; wait $!'
array_hang a 1
bg_wait lvs 30 | grep -w data
commands_work one
load_continues
array_continue a
heals

echo "== while lvextend has the mirror suspended"
for n in 1 2; do
	bg $n stall$n 'flag=/sys/block/$(basename $(realpath /dev/vg/data))/dm/suspended
		until read is < $flag; [ $is = 1 ]; do sleep 0.002; done
		dmsetup suspend --noflush --nolockfs --noudevsync under-b'
done
bg 1 extension 'lvextend -L +4M vg/data || :'
bg_wait stall1
bg_wait stall2
bg_wait extension 40
legs_wait 'current failed'
load_continues
soon 2 lvextend -L +4M vg/data
array_continue b
heals

# The first device comes before the checks of the store's log, and the second before its opening.
for device in vg-snap_mimage_1 vg-snap-cow; do
	echo "== a new snapshot's origin is suspended, and $device appears"
	bg 1 stall "until grep -qsx $device /sys/block/dm-*/dm/name; do :; done
		dmsetup suspend --noflush --nolockfs --noudevsync under-a"
	bg 1 creation 'lvcreate -s -L 8M -n snap vg/data || :'
	bg_wait stall
	bg_wait creation 40 | has_no_timeout
	legs_wait 'failed current'
	load_continues
	array_continue a
	legs_wait 'current current'
	wait_for 60 "the removal of the snapshot" on 1 '! lvs vg/snap || lvremove -y vg/snap'
	heals
done
load_stop
writers_check 1 /dev/vg/data > /dev/null
check_legs vg/data

echo "== only the writes of the metadata hang, on one node"
on 1 lvchange -an vg/data
array_target a "delay /dev/ubda $array_offset 0 /dev/ubda $array_offset 900000" 1
bg 1 late lvchange --addtag late vg/data
bg_wait late 30
on 1 'grep "start=" /proc/cmirror-guard/writes'
for tag in two three; do soon 2 lvchange --addtag $tag vg/data; done
array_target a "linear /dev/mapper/under-a $array_offset" 1	# that releases the write
wait_for 30 "the late write" on 1 '! grep . /proc/cmirror-guard/writes'
for n in 1 2; do
	for tag in late two three; do has_tag $n $tag || die "node $n has lost the tag $tag"; done
done
on 1 lvchange --deltag late --deltag two --deltag three vg/data
on 1 lvchange -asy vg/data
heals

echo "== an offline array is slow"
writes_delay() { array_target b "delay /dev/ubdb $array_offset 0 /dev/ubdb $array_offset $1"; }
on 1 cmirrorctl leg offline /dev/mapper/b
mark_wait
load_start
deadline_remove
# Without a deadline, this ends only if the mirror resumes before the array has taken the metadata.
writes_delay 3600000
soon 1 lvextend -L +4M vg/data
load_continues
array_target b "linear /dev/mapper/under-b $array_offset"
commands_work three
writes_delay 2000
before=$(array_writes b)
on 1 lvextend -L +4M vg/data
wait_for 30 "the end of the commit" on 1 "! pgrep -f '^clvmd --worker commit'"
writes=$(($(array_writes b) - before))
# The disk counts the flush of a write as another.
((writes <= 2)) || die "the commit has made $writes writes to a slow array"
array_target b "linear /dev/mapper/under-b $array_offset"
on 1 cmirrorctl leg online /dev/mapper/b
load_stop
healed_check
stalls_remove
