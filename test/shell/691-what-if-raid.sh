#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# what-if knows that an image of LVM's own RAID has failed, also on another node.
# long
# subjects: health identity
# rig: pair-arrays --disks 2 --size 48M
. "$RIG_SRC/test/shell/lib/restore.sh"
pv=/dev/mapper

is_certain() {
	on 1 "cmirrorctl what-if $pv/$1 || true" | tee "$RIG_DIR/answer"
	has continue: "$RIG_DIR/answer" && fails has UNCERTAIN "$RIG_DIR/answer"
}

# A node that is busy with the failure may report late. The first certain answer counts.
continue_without() {
	wait_for 60 "a certain answer" is_certain "$1"
	has "continue: $2 of 1" "$RIG_DIR/answer"
}

arrays_vg a b
on 2 lvcreate -qq -y --type raid1 -m1 --nosync -L4M -n my-raid vg
wait_for 30 "the LV" continue_without a 1
array_fail b 2
on 2 dd if=/dev/zero of=/dev/vg/my-raid bs=4k count=1 oflag=direct status=none
array_restore b 2
wait_for 60 "the array" on 1 "cmirrorctl cluster --json | tr -d ' \n' | grep -qv unreachable"
continue_without a 0
continue_without b 1
on 2 lvchange --refresh vg/my-raid
wait_for 60 "the image" continue_without a 1

echo "== the LUN of an image is not reused while it is mapped"
on 1 dd if=$pv/b of=/tmp/label bs=512 skip=1 count=1 iflag=direct
on 1 dd if=/dev/zero of=$pv/b bs=512 seek=1 count=1 oflag=direct
check_refusal 1 'vg/my-raid was on this LUN' pvcreate $pv/b
on 1 dd if=/tmp/label of=$pv/b bs=512 seek=1 oflag=direct
on 2 lvremove -qq -y vg/my-raid
aux_vgs_remove
arrays_unmap
