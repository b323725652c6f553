#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A pvmove that succeeds has left nothing on its source, although the move in progress lacked some
# extents, or other commands have allocated there meanwhile.
# long
# subjects: pvmove
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"

pv=/dev/mapper

# held_move ARGUMENTS...: a pvmove that waits for the copy of vg/data until leaves_empty.
held_move() {
	on 1 'cmirrorctl resync pause vg/data && : > /tmp/said'
	bg 1 move "pvmove -i1 $* > /tmp/said 2>&1"
	wait_for 60 'the command' on 1 grep Moved /tmp/said
}

leaves_empty() {
	local array
	on 1 cmirrorctl resync resume vg/data
	bg_wait move 180
	for array; do
		[ "$(on 1 pvs --noheadings -o pv_pe_alloc_count "$pv/$array" | xargs)" = 0 ] ||
			die "pvmove has succeeded, and left extents on $array"
	done
}

arrays_vg a b c d
on 1 lvcreate -y -m1 -l1 -n data vg $pv/{a,b}
wait_sync vg/data

echo '== a repeated command moves an extension'
on 1 "cmirrorctl resync pause vg/data && pvmove -b -n data $pv/b $pv/c"
on 1 "pvmove -b -n data $pv/b $pv/c 2>&1" | fails has 'do not include'
on 2 lvextend -l+1 vg/data $pv/{a,b}
on 1 "pvmove -b -n data $pv/b $pv/c 2>&1" | has 'do not include'
held_move -n data $pv/b $pv/c
leaves_empty b

echo '== a running command moves an extension and a new LV'
held_move $pv/c $pv/b
on 2 "lvextend -l+1 vg/data $pv/a $pv/c && lvcreate -y -an -Zn -l1 -n late vg $pv/c"
leaves_empty c

echo '== a PV with the tag gets its first LV'
on 1 "pvchange -qq --addtag old $pv/b $pv/d && lvremove -y vg/late"
held_move @old $pv/c
on 2 lvcreate -y -an -Zn -l1 -n late vg $pv/d
leaves_empty b d

echo '== the move in progress has only a part of the PV, and is only followed'
on 1 "cmirrorctl resync pause vg/data && pvmove -b $pv/c:0-0 $pv/b"
held_move $pv/c
leaves_empty
on 1 cat /tmp/said | has 'Some extents remain'
on 1 pvmove -i1 $pv/c
[ "$(on 1 pvs --noheadings -o pv_pe_alloc_count $pv/c | xargs)" = 0 ]

echo '== extents that were to stay on their PV, or with their tag, move once'
on 1 "lvremove -y vg/data vg/late && lvcreate -y -an -Zn -l1 -n late vg $pv/b"
on 1 "pvmove -i1 --alloc anywhere $pv/b $pv/b:5-5 && pvmove -i1 @old $pv/d"
[[ $(get_lv 1 vg/late devices) = $pv/d* ]]
arrays_remove
