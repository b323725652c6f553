#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# pvmove of shared linear and striped LVs while both nodes write; a striped LV becomes a mirror.
# long
# subjects: pvmove
# rig: pair-arrays --module 1
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

pv=/dev/mapper
arrays_vg a b c d
on 1 lvcreate -y -asy -i2 -l10 -n data --addtag mine vg $pv/{a,b}
on 2 lvchange -asy vg/data
move_fill
load_start
check_refusal 1 'apart' pvmove $pv/a $pv/b
moves 'ab cb ab' $pv/a:1-3 $pv/c
moves 'ab' -n data $pv/c $pv/a:1-3

echo "== a whole PV, with LVs that are inactive, exclusive, and active only on the other node"
# Killed changes have left one LV with a name that the move needs, and one on its source.
for stray in "data_newleg_0 $pv/d" "data_newlog_0 $pv/b"; do
	on 1 "lvcreate -qq -an -Zn -l1 --addtag cmirror_new vg -n $stray"
done
on 1 "lvcreate -an -Zn -l1 -n idle vg $pv/b && lvcreate -y -l1 -n own vg $pv/b"
on 2 lvcreate -y -l1 -n remote vg $pv/b
moves 'ad' $pv/b $pv/d
[ "$(on 1 pvs --noheadings -o pv_pe_alloc_count $pv/b)" -eq 0 ] || die "the PV is not empty"
fails on 1 lvs vg/data_newlog_0
check_inactive vg/idle "1 2"
check_inactive vg/remote 1
check_refusal 2 'locked by other host' lvchange -asy vg/own
[ "$(get_lv 1 vg/data lv_tags)" = mine ] || die "the tags have changed"
check_tables vg/data
on 1 lvremove -qq -f vg/idle vg/own
on 2 lvremove -qq -f vg/remote

echo "== --abort also ends the moves of plain LVM"
on 1 'pgrep -x lvmpolld > /dev/null || lvmpolld'
on 1 lvcreate -an -Zn -L20M -n idle vg $pv/b
array_slow c
on 1 env CMIRROR_EXCLUSIVE=plain pvmove -b -i1 -n idle $pv/b $pv/c
check_refusal 2 'not running on this node' pvmove --abort
on 1 pvmove --abort
array_fast c
[ "$(on 1 pvs --noheadings -o pv_pe_alloc_count $pv/c)" -eq 0 ] || die "the move has not ended"
on 1 'lvremove -qq -f vg/idle && pkill -x lvmpolld'

echo "== the striped LV becomes a mirror"
on 1 lvconvert -i1 --type mirror -m1 --stripes 2 vg/data
check_active vg/data "1 2"
check_places 'ad [bc][bc] *'
load_end
check_legs vg/data
arrays_remove
