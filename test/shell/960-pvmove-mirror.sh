#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# pvmove of legs and logs while both nodes write, one of them with the module.
# long
# subjects: pvmove
# rig: pair-arrays --module 1
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

pv=/dev/mapper
arrays_vg a b c d
on 1 lvcreate -y -m1 -l10 -n data vg $pv/{a,b}
wait_sync vg/data
move_fill
ids=$(on 1 lvm.plain lvs -a -o lv_name,lv_uuid vg)
load_start

seqno=$(get_lv 1 vg/data vg_seqno)
check_refusal 1 'apart' pvmove $pv/a $pv/b
check_refusal 1 'No data to move' pvmove $pv/c
check_refusal 1 'Invalid extent range' pvmove $pv/a:5-2
check_refusal 1 'Invalid extent range' pvmove $pv/a:0-99999
check_refusal 1 'not found' pvmove $pv/a /dev/null
check_refusal 1 'Insufficient' pvmove $pv/a $pv/c:0-3
check_refusal 1 'Insufficient' pvmove --test $pv/a $pv/c:0-3
on 1 pvmove --test $pv/a
[ "$(get_lv 1 vg/data vg_seqno)" = "$seqno" ] || die "the metadata has changed"

moves 'c b c b' $pv/a $pv/c
moves 'c b d b c b' -n /dev/vg/data $pv/b:2+6 $pv/d
moves 'c b d b c d' -n data_mlog $pv/b $pv/d
moves 'c b c d' -n data_mimage_1 $pv/d $pv/b:2-7
legs_wait 'current current*'
[ "$(on 1 lvm.plain lvs -a -o lv_name,lv_uuid vg)" = "$ids" ] || die "names or UUIDs have changed"
on 2 lvconvert --mirrorlog disk vg/data $pv/d
moves 'c b a' $pv/d
on 2 lvconvert --mirrorlog core vg/data
moves 'd b' $pv/c $pv/d
check_synced vg/data
load_end
check_legs vg/data
arrays_remove
