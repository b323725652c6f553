#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvconvert --replace for working, offline and lost PVs; --repair replaces what it has room for.
# long
# subjects: arrays pvmove repair
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

pv=/dev/mapper
uuid() { on 1 pvs --noheadings -o pv_uuid "$pv/$1" | xargs; }
is_untagged() { ! get_lv 1 vg/data lv_tags | has cmirror_; }
replace=(lvconvert -i1 vg/data --replace)

arrays_vg a b c d
gives ab/ab lvcreate -y -m1 -l4 -n data vg $pv/{a,b}
wait_sync vg/data
writers_start /dev/vg/data 900 1024 10

echo "== nothing changes"
check_refusal 1 'not found' "${replace[@]}" /dev/none
seqno=$(get_lv 1 vg/data vg_seqno)
check_refusal 1 'nsufficient' "${replace[@]}" $pv/a $pv/{a,b}
[ "$(get_lv 1 vg/data vg_seqno)" = "$seqno" ] || die 'the metadata has changed'
gives ab/ab "${replace[@]}" $pv/c
gives ab/ab "${replace[@]}" $pv/a --test
is_untagged

echo "== a working leg stays until the new one is in sync, and the command can be repeated"
gives bac/bac "${replace[@]}" $pv/a $pv/c -b
[ $(($(get_status 1 legs_current) & 3)) = 3 ] || die "an old leg is not current"
gives bc/bc "${replace[@]}" $pv/a
is_untagged

echo "== a separate log copy, and an offline leg"
gives bc/bcd lvconvert --mirrorlog mirrored vg/data $pv/d
lost=$(uuid d)
array_fail d
gives bc/bca "${replace[@]}" "$lost" $pv/a
array_replace d
gives bc/bcd "${replace[@]}" $pv/a $pv/d
on 1 cmirrorctl leg offline $pv/b
gives ca/cad "${replace[@]}" $pv/b $pv/a
wait_for 60 "a complete VG" check_stock

echo "== a lost leg"
lost=$(uuid c)
array_fail c
check_refusal 1 'nsufficient' "${replace[@]}" "$lost" $pv/a
gives ad/ad "${replace[@]}" "$lost" $pv/d
check_refusal 1 'nsufficient' lvconvert -i1 -m+1 vg/data	# b is still offline
on 1 cmirrorctl leg online $pv/b
gives adb/adb lvconvert -i1 -m+1 vg/data
array_replace c

echo "== two legs are lost, with room for one"
array_fail a
array_fail d
gives bc/bc lvconvert -y -i1 --repair vg/data
get_lv 1 vg/data lv_tags | has cmirror_legs_wanted_3
array_replace a
gives bca/bca lvconvert -y -i1 --repair vg/data
writers_stop /dev/vg/data
check_legs vg/data

echo "== a repair without room is finished later, here while the LV is inactive"
stamp kept
array_fail b
array_fail c
gives a/ lvconvert -y --repair vg/data
on_all lvchange -an vg/data
array_replace b
gives ab/ab lvconvert -y --repair vg/data
array_replace c
gives bc/bc "${replace[@]}" $pv/a
check_inactive vg/data "1 2"
on 1 lvchange -asy vg/data
check_stamp kept
check_legs vg/data
arrays_remove
