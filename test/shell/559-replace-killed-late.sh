#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A replace that fails makes the old PVs allocatable again, also if a killed one has stopped the
# allocations there. A PV that the administrator has made unallocatable stays so.
# long
# subjects: kills pvmove
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"

pv=/dev/mapper

allocatable_are() {
	local found
	found=$(on 2 pvs --noheadings -o pv_name -S 'vg_name=vg && pv_allocatable=1' | xargs)
	[ "${found//$pv\//}" = "$*" ] || check_say "allocatable: $found"
}

arrays_vg a b c d
on 1 lvcreate -y -m1 -l1 -n data vg $pv/{a,b}
wait_sync vg/data
on 1 "pvchange -qq -x n $pv/d && cmirrorctl resync pause vg/data"
bg 1 replace "echo \$\$ > /tmp/pid; exec cmirrorctl replace vg $pv/b,$pv/d $pv/c"
wait_for 60 'the first pass' grep Moved "$RIG_DIR/log/bg-replace"
on 1 lvcreate -y -m1 -l1 -n late vg $pv/{a,b}
wait_sync vg/late
on 1 'cmirrorctl resync pause vg/late && cmirrorctl resync resume vg/data'
wait_for 60 'the second pass' grep 'late: moving' "$RIG_DIR/log/bg-replace"
wait_for 60 'its move' on 2 lvs vg/late_mimage_move
on 1 'kill -9 $(cat /tmp/pid)'
fails bg_wait replace 30
wait_for 30 'the end of its commands' on 1 '! pgrep -x "cmirrorctl|cmlvm|pvmove"'
allocatable_are a c

on 2 "pvmove --abort && lvcreate -qq -an -Zn -l100%FREE -n filler vg $pv/c"
check_refusal 2 'LVs still use' cmirrorctl replace vg $pv/b,$pv/d $pv/c
allocatable_are a b c
on 2 pvs -o pv_tags | fails has retiring

on 2 'lvremove -qq -y vg/filler && cmirrorctl resync resume vg/late'
on 2 cmirrorctl replace vg $pv/b,$pv/d $pv/c
allocatable_are a c
arrays_remove
