#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The copy before a merge is complete when the command returns, and ends with a failed array.
# long
# subjects: snapshots
# rig: pair-arrays --size 96M
. "$RIG_SRC/test/shell/lib/stores.sh"

pv=/dev/mapper
prepare() {
	on 1 lvcreate -qq -s -m0 -L12M -n snap vg/data $pv/c
	word_fill data new 8
	on 1 'udevadm settle; lvchange -y -an vg/data'
}

arrays_vg a b
lun_add c
on 1 "lvcreate -qq -y -m1 -aey -L8M -n data vg $pv/[ab] && pvchange -qq -xn $pv/a"
word_fill data old 8
wait_sync vg/data

echo "== the store's array fails right after the command"
prepare
array_slow b 200
on 1 lvconvert --merge vg/snap
array_fail c
array_restore b
on 1 timeout $((100 * RIG_SLOW)) lvchange -y -asy vg/data
word_check vg/data old 8
array_restore c
all_healed

echo "== the other array fails during the copy"
prepare
array_slow b 500
bg 1 merge lvconvert --merge vg/snap
wait_for 60 "the copy" on 1 'cmirrorctl status vg/snap | grep -q resyncing'
array_fail b
bg_wait merge 30
on 1 timeout $((100 * RIG_SLOW)) lvchange -y -asy vg/data
word_check vg/data old 8
array_restore b
all_healed

echo "== the VG becomes local with the merge pending"
prepare
on 1 'lvconvert -y -m1 vg/snap && lvextend -l+1 --lockopt skiplv vg/snap'
on 1 lvconvert --merge vg/snap
on 2 vgchange --lock-stop vg
on 1 vgchange -y --locktype none vg
on 1 lvs -a vg | fails has snap_m
on 1 vgchange -y --locktype dlm vg
wait_for 30 "the lockspace" on_all vgchange --lock-start vg
on 1 timeout $((100 * RIG_SLOW)) lvchange -y -asy vg/data
word_check vg/data old 8

echo "== plain LVM extends a mirrored store"
on 1 'lvcreate -qq -s -m1 -L4M -n snap vg/data && udevadm settle && lvchange -y -an vg/data'
on_all vgchange --lock-stop vg
on 1 'vgchange -y --locktype none --lockopt force vg && vgchange -y --locktype none vg'
on 1 lvs -a vg | has snap_mimage_1 || die 'a store was changed in a VG that was local already'
on 1 'lvextend -l+1 vg/snap && vgchange -y --locktype dlm vg'
wait_for 30 "the lockspace" on_all vgchange --lock-start vg
wait_for 30 "the finding" on 1 'cmirrorctl health --cluster | grep "extended.* vg/snap"'
on 1 'lvremove -y vg/snap && lvchange -aey vg/data'

echo "== plain LVM takes over with the merge pending"
prepare
on 1 'lvconvert --merge vg/snap && CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data'
word_check vg/data old 8

echo "== two nodes remove snapshots of one inactive origin"
on 1 'lvchange -an vg/data && lvchange -aly vg/data'
for n in 1 2; do on 1 lvcreate -qq -s -L4M -n n$n vg/data; done
on 1 'udevadm settle; lvchange -y -an vg/data'
on_all "lvremove -y vg/\$(hostname)"
lvs_remove
arrays_remove
