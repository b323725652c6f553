#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Array commands do what they say: for a mirror of another node, for one LUN of a leg that spans
# two, beside an array that is still flagged from an earlier outage, and after a forced start.
# long
# subjects: arrays policy snapshots
# rig: pair-small
. "$RIG_SRC/test/shell/lib/stores.sh"
pv=/dev/mapper

echo "== a node without the storage"
arrays_vg a b
on 2 vgchange -qq --lock-stop vg
for array in a b; do array_fail $array 2; done
check_refusal 1 'n2: restore the storage.* -aly' lvcreate -m1 -L 4M -n data vg
on 1 lvcreate -qq -y -aly -m1 -L 4M -n data vg
for array in a b; do array_restore $array 2; done
on 2 'vgchange -qq --lock-start vg && lvchange -ay vg/data'
legs_wait 'current current'

echo "== a new mirror where a snapshot was"
on 1 lvcreate -qq -s -m1 -L 4M -n snap vg/data
word_fill data old 1
on 1 lvremove -qq -y vg/snap
on 1 lvcreate -m1 -L 4M -n guest vg | has 'Wiped 1 signature'

echo "== leg online, while the array still boots"
wait_sync vg/guest
on 2 lvchange -aey vg/guest
on 1 cmirrorctl leg offline $pv/a
mark_wait vg/guest
array_fail a
on 1 cmirrorctl leg online $pv/a
array_restore a
legs_wait 'current current'
outage_nodes=2 legs_wait 'current current' vg/guest
wait_for 60 "clean metadata" metadata_is_clean

echo "== replace leaves the legs on a working array"
array_fail a
word_fill data old 4
for lv in data guest; do mark_wait vg/$lv; done
on 2 lvchange -an vg/guest
array_restore a
legs_wait 'current current'
array_fail b
word_fill data new 4
for array in c d; do array_create $array; done
# It fails for vg/guest if that had no time to catch up.
for _ in 1 2; do
	on 1 cmirrorctl replace vg missing $pv/c,$pv/d || :
	legs_wait 'current current'
done
store_is_on data a c || store_is_on data a d
word_check vg/data new 4 2
array_restore b
wait_for 90 "the removal of the LVs" lvs_remove
aux_vgs_remove

echo "== a newer leg without a log copy outlives a forced start"
arrays_vg a b c
on 1 lvcreate -qq -y -m1 --mirrorlog disk -L 4M -n data vg $pv/a $pv/b $pv/c
word_fill data old 4
wait_sync vg/data
array_fail a
word_fill data new 4
on 1 lvchange -an vg/data
array_fail b
array_restore a
on 1 cmirrorctl force-activate --yes vg/data $pv/a
array_restore b
outage_nodes=1 legs_wait 'current diverged*'
wait_for 60 "the newer data" on 1 "dd if=$pv/vg-data_mimage_1 count=1 iflag=direct | grep -q new"
on 1 cmirrorctl leg online --overwrite $pv/b
outage_nodes=1 legs_wait 'current current*'
word_check mapper/vg-data_mimage_1 old 4
wait_for 60 "clean metadata" metadata_is_clean

echo "== a repair removes such a leg if it stays away"
on 1 lvchange -an vg/data
array_fail b
on 1 cmirrorctl force-activate --yes vg/data $pv/a
outage_nodes=1 legs_wait 'current diverged*'
on 1 'lvconvert --repair --force vg/data && vgreduce --removemissing vg'
word_check vg/data old 4
aux_vgs_remove

echo "== one LUN of two"
arrays_vg a b c d
on 1 "cmirrorctl domain vg east $pv/a,$pv/c && cmirrorctl domain vg west $pv/b,$pv/d"
on 1 'cmirrorctl domain vg --prefer west && cmirrorctl domain vg dc2 @west' | has 'dc2 .*preferred'
lacks_tag west
mirror data 100M
wait_sync vg/data
on 1 cmirrorctl leg offline $pv/c
array_fail c
word_fill data new 100
mark_wait
array_create e
on 1 cmirrorctl replace vg missing $pv/e
legs_wait 'current current'
store_is_on data a b d e
word_check vg/data new 100 2
check_legs vg/data

echo "== a replacement that stops halfway says so"
array_fail e
legs_wait '*failed*'
array_create c
array_fail c 2
check_refusal 1 'run: lvconvert --repair vg/data' cmirrorctl replace vg missing $pv/c
array_restore c 2
on 1 "cmirrorctl replace vg missing $pv/c && lvchange -ay vg/data"
legs_wait 'current current'
word_check vg/data new 100 2
