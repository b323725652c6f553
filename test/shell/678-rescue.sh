#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# After a power cut, a fresh machine reads each array alone as doc/rescue.md says: with snapshots,
# a half-done merge and move, a log of plain LVM, a mounted GFS2, and a leg that was offline.
# long
# breaks its node
# subjects: health manual repair snapshots
# rig: single-arrays --size 192M --script-time 900
. "$RIG_SRC/test/shell/lib/rescue.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"

states_are() {
	same "$(on 1 cmirrorctl rescue | sed -n 's|^vg/\(\w*\): \(\w*\).*|\1=\2|p' | sort |
		grep -v =unknown | xargs)" "$1" "the LVs that are not unknown"
}
contents_check() {
	for lv in snap unused merged moved first; do word_check "$1$lv" old 4; done
	word_check "$1data" new 4
	word_check "$1lagging" "$lagging" 4
}
scene_rescued_check() {
	states_are "$states"
	contents_check mapper/rescue-vg-
	fails on 1 dd if=/dev/zero of=$pv/rescue-vg-data count=1 oflag=direct
	on 1 'cmirrorctl rescue stop && ! dmsetup ls | grep rescue && cmirrorctl rescue vg'
	check_refusal 1 'nothing was changed' cmirrorctl rescue convert vg
}
scene_saved_check() {
	on 1 grep -qx synced /root/saved/file
	contents_check mapper/rescue-vg-
	on 1 dd if=/dev/zero of=$pv/rescue-vg-data bs=1M count=4 oflag=direct conv=fsync
	same "$(cksum "$RIG_DIR"/mem/disk-?)" "$sums" "the disks"
}

arrays_vg a b c
on 1 vgchange -qq -s 1M vg
on 1 "lvm.plain lvcreate -y --type mirror -m1 -aey -L 4M -n first vg $pv/a $pv/b"
word_fill first old 4
for lv in data merged moved lagging; do mirror_fill $lv; done
on 1 "lvcreate -s -m1 -L 5M -n snap vg/data $pv/[ab] &&
	lvcreate -s -m0 -L 5M -n bare vg/data $pv/c &&
	lvcreate -s -m1 -L 5M -n undo vg/merged $pv/[ab] && lvcreate -an -Zn -l1 -n linear vg $pv/a"
on 1 "lvcreate -y -m1 -L 64M --nosync -n files vg $pv/[ab] &&
	mkfs.gfs2 -q -K -O -p lock_dlm -t rig:files -j 2 -J 8 -r 32 /dev/vg/files &&
	mount /dev/vg/files /mnt && echo synced > /mnt/file && sync /mnt/file /mnt"
mirror_fill idle
on 1 "lvchange -an vg/idle && lvcreate -s -m1 -L 1M -n unused vg/idle $pv/[ab]"
on 1 "lvcreate -y -m1 -L 4M -n part vg $pv/a $pv/b && lvextend -L 5M vg/part $pv/a $pv/c"
word_fill part old 4
wait_sync vg/part
on 1 cmirrorctl leg offline $pv/b vg/lagging
for lv in data lagging; do word_fill $lv new 4; done
wait_for 60 "the stale mark" has_tag cmirror_stale
move_and_merge_begin

for left in a b; do
	echo "== array $left"
	fresh_machine $left
	sums=$(cksum "$RIG_DIR"/mem/disk-?)
	lagging=new states='bare=lost lagging=current linear=current'
	[ $left = a ] || lagging=old states='bare=lost lagging=stale linear=lost part=lost'
	typed_document "$RIG_SRC/doc/rescue.md"
	contents_check vg/
	word_check vg/part old 4
	word_fill data two 4
	word_check vg/snap old 4
	on 1 vgck vg
done
trap - EXIT
crash 1
