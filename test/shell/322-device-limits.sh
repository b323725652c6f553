#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A change is refused before its commit if a device on any node is too short, is read-only or in
# use, or has larger sectors. Changes that do not use that device go ahead, and a repair avoids it.
# long
# subjects: commands metadata
# rig: pair --disks 5 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/guard.sh"

refused() {
	local before
	before=$(layout)
	check_refusal 1 "$@"
	[ "$(layout)" = "$before" ] || die "the refused command changed the mirror"
	put 2 "$2"
	check_text 1 "$2"
}
# lun_size NODE MIB. The offset keeps lvm from finding the label twice.
lun_size() {
	on "$1" "dmsetup load lun --table '0 $(($2 * 2048)) linear /dev/ubdd 4096' &&
		dmsetup resume lun"
}
lun=/dev/mapper/lun large=/dev/loop1

on 1 'vgreduce vg /dev/ubdd /dev/ubde && pvremove /dev/ubdd /dev/ubde'
on_all "dmsetup create lun --table '0 26624 linear /dev/ubdd 4096' &&
	modprobe loop && losetup -b 4096 --direct-io=on -o 2M $large /dev/ubde"
on 1 vgextend --config devices/allow_mixed_block_sizes=1 vg $lun $large
on 1 lvcreate -y -m1 --mirrorlog disk -L 8M -n m vg /dev/ubda $lun /dev/ubdc
wait_sync vg/m
get_lv 1 vg/m_mimage_1 devices | has $lun

lun_size 1 64
on 1 pvresize $lun
on 1 lvextend -l+1 vg/m	# ends exactly where node 2's device does
short="n2: $lun has 26624 sectors there.*Rescan"
refused "$short" lvextend -l+1 vg/m
refused "$short" lvconvert -y --alloc anywhere -m+1 vg/m $lun
lun_size 2 64
on 1 lvextend -l+1 vg/m
wait_sync vg/m

sectors="$large has 4096-byte sectors"
refused "$sectors" lvconvert -y -m+1 vg/m $large
refused "$sectors" lvextend -l+1 vg/m /dev/ubda $large
on 1 lvcreate -y -l1 -asy -n linear vg /dev/ubda
refused "$sectors" lvconvert -y -m1 --mirrorlog core vg/linear $large
on 1 'lvchange -an vg/linear && lvremove vg/linear'

on 2 blockdev --setro /dev/ubdb
refused 'n2: /dev/ubdb is read-only' lvconvert -y -m+1 vg/m /dev/ubdb
on 2 blockdev --setrw /dev/ubdb
on 2 'modprobe md-mod && echo md9 > /sys/module/md_mod/parameters/new_array &&
	cd /sys/block/md9/md && echo none > metadata_version && cat /sys/block/ubdb/dev > new_dev'
refused 'n2: /dev/ubdb is in use there' lvconvert -y -m+1 vg/m /dev/ubdb
on 2 'echo clear > /sys/block/md9/md/array_state'

echo "a PV is added after node 1 has reported its PVs"
on 1 vgreduce vg /dev/ubdb
said=$(grep -c 'change vg/m: ready' "$RIG_DIR/log/syslog-1")
is_prepared() { [ "$(grep -c 'change vg/m: ready' "$RIG_DIR/log/syslog-1")" -gt "$said" ]; }
on 2 pkill -STOP -o -x clvmd
bg 1 extension lvextend -l+1 vg/m
wait_for 10 "the report of node 1" is_prepared
on 1 lvm.plain vgextend vg /dev/ubdb
on 2 pkill -CONT -o -x clvmd
bg_wait extension
grep -q 'the PVs of the VG changed' "$RIG_DIR/log/syslog-1"
wait_sync vg/m

echo "the sector size of the log does not matter"
on 1 lvconvert -y --mirrorlog disk vg/m $large
get_lv 1 vg/m_mlog devices | has $large
put 2 log
on 1 lvconvert -y --mirrorlog disk vg/m /dev/ubdc

echo "a repair that could only use the device with large sectors leaves the leg out"
on 1 pvchange -xn /dev/ubdb /dev/ubdc
on 1 dd if=/dev/zero of=$lun bs=4k count=1 oflag=direct status=none
on 1 lvconvert -y -i1 --repair vg/m 2>&1 | has "not replaced.*$sectors"
[ "$(on 2 blockdev --getss /dev/vg/m)" = 512 ]
check_text 2 log

on_all lvchange -an vg/m
on 1 "lvremove vg/m && vgreduce --removemissing vg && vgreduce vg $large && pvremove $large &&
	pvchange -xy /dev/ubdb /dev/ubdc"
on_all "dmsetup remove --retry lun && losetup -d $large"
disks_renew
