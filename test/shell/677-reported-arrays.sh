#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Without declared domains, each command keeps the legs on different iSCSI arrays or warns, and
# policy --apply separates them. Then the domains are declared, also while an array is away.
# long
# subjects: health policy pvmove san snapshots
# rig: single-arrays --san 2 --size 100M --script-time 1800 --disks 0
. "$RIG_SRC/test/shell/lib/words.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

pv=/dev/mapper

# arrays_are LV 'ARRAYS...': of each leg, in alphabetical order.
arrays_are() {
	same "$(on 1 lvs -a --noheadings -o name,devices -S "name=~^$1_mimage_" vg |
		sed -n 's|^ *\(\S*\) .*mapper/\(.\).*|\1 \2|p' | sort -u |
		awk '{ of[$1] = of[$1] $2 } END { for (leg in of) print of[leg] }' |
		sort | xargs)" "$2" "the arrays of $1"
}
warns() { on 1 "$@" 2>&1 | has 'WARNING: Two legs'; }
domains_are() {
	same "$(on 1 cmirrorctl domain vg --json |
		jq -r '.preferred, (.domains[] | .basis, (.pvs | length))' | xargs)" "$1" domains
}

san_luns_add a 2
san_luns_add b 2
on 1 vgcreate -qq --shared vg $pv/{a,a2,b,b2}
domains_are 'null reported 2 reported 2'

echo "== creation, conversion and a move"
on 1 lvcreate -y -m1 -L 8M -n data vg
on 1 lvcreate -y -asy -L 4M -n linear vg $pv/b
on 1 lvconvert -y -i 1 -m1 vg/linear
on 1 lvcreate -s -m1 -L 4M -n snap vg/data
on 1 pvmove -i 1 -n linear $pv/b
for lv in data linear snap; do arrays_are $lv 'a b'; done
view_wait 1 'verdict, (.arrays | length)' 'ok 2'
east=$(on 1 cmirrorctl cluster --json | jq -r '.arrays[0].selector')
on 1 cmirrorctl what-if "$east" | has '3 of 3'
on 1 cmirrorctl leg offline "$east"
view_wait 1 '.arrays[] | .state, .if_lost.counts.lost' 'offline 0 ok 3'
on 1 cmirrorctl leg online "$east"
view_wait 1 verdict ok
lvs_remove

echo "== LVM gives the first leg the largest free area, on whichever array"
on 1 lvcreate -y -m1 -L 4M -n data vg $pv/a $pv/b
on 1 lvcreate -an -Zn -l 1 -n filler vg $pv/a2
on 1 lvextend -L 8M vg/data $pv/a2 $pv/b2
arrays_are data 'a b'

echo "== bad placement is made with a warning, and corrected online"
check_refusal 1 'two legs would share' lvextend -L 12M vg/data $pv/a $pv/a2
on 1 lvextend --alloc anywhere -L 12M vg/data $pv/a $pv/a2
on 1 lvcreate -y -m1 -L 4M -n grown vg $pv/a $pv/b
warns lvextend -L 8M vg/grown $pv/a $pv/a2
on 1 lvremove -y vg/grown
warns lvcreate -y -m1 -L 4M -n both vg $pv/a $pv/a2
on 1 lvcreate -y -m1 --mirrorlog disk -L 4M -n single vg $pv/a $pv/b
word_fill data one 12
word_fill both two 4
view_wait 1 '[.problems[].kind] | unique' 'legs-share-array legs-share-pv log-at-risk'
on 1 "lvcreate -y -m1 --alloc anywhere -L 4M -n kept vg $pv/b && cmirrorctl accept-risk vg/kept"
on 1 cmirrorctl policy vg --apply
arrays_are kept 'b b'
view_wait 1 verdict ok
# A node that cannot report for a while does not make its mirrors unknown.
on 1 pkill -STOP -ox clvmd
bg 1 thaw 'sleep 8; pkill -CONT -ox clvmd'
on 1 cmirrorctl accept-risk --delete vg/kept
bg_wait thaw
view_wait 1 verdict 'warning legs-share-pv'
on 1 cmirrorctl policy vg --apply
for lv in data both kept; do arrays_are $lv 'a b'; done
view_wait 1 verdict ok
on 1 lvremove -y vg/{single,kept,filler}

echo "== a leg that fills its PV makes room for its log copy"
on 1 lvcreate -y -asy -l 100%PVS -n full vg $pv/b
on 1 cmirrorctl policy vg --mirrors 1 --apply
for lv in full full_mlog; do arrays_are $lv 'a b'; done
view_wait 1 verdict ok 90
on 1 lvchange -an vg/full

echo "== domains, with an array away"
on 1 cmirrorctl domain vg east "$east"
view_wait 1 '[.problems[].kind] | unique' domain-missing
san_kill a
word_fill both new 4
view_wait 1 '.arrays[0].state' down 90
on 1 lvchange -ay vg/full
word_check vg/data one 12
on 1 cmirrorctl domain vg west $pv/b,$pv/b2
on 1 cmirrorctl domain vg north missing
on 1 cmirrorctl domain vg --prefer west
domains_are 'west declared 2 declared 2'
check_refusal 1 'no domain east' cmirrorctl domain vg --prefer east
check_refusal 1 'has no PV' cmirrorctl domain vg south $pv/b,/dev/none
check_refusal 1 'LVM tag' cmirrorctl domain vg 'so"uth' $pv/b
san_start a
view_wait 1 'verdict, .arrays[].name' 'ok north west' 150
word_check vg/both new 4
aux_vgs_remove

echo "== the only room for a log copy is beside the single log"
on 1 vgcreate -qq --shared vg $pv/{a,a2,b,b2}
on 1 lvcreate -y -m1 --mirrorlog disk -l1 -n full vg $pv/a $pv/b
on 1 lvconvert -y --mirrorlog disk vg/full $pv/b2
on 1 lvextend -l2 vg/full $pv/a $pv/b
on 1 lvcreate -an -Zn -l100%PVS -n filler vg $pv/b
on 1 cmirrorctl policy vg --apply
for lv in full full_mlog; do arrays_are $lv 'a b'; done
aux_vgs_remove

echo "== two domains are not replaced by one array"
on 1 "vgcreate -qq --shared vg $pv/[ab] && lvcreate -qq -y -m1 -L4M -n data vg"
on 1 "cmirrorctl domain vg east $pv/a && cmirrorctl domain vg west $pv/b"
san_luns_add a 3
check_refusal 1 'could meet on the array' cmirrorctl replace vg @east,@west $pv/a2,$pv/a3,$pv/b2
arrays_are data 'a b'

echo "== leg offline names an LV that is not active here"
on 1 lvcreate -qq -an -Zn -l1 -n linear vg $pv/a
on 1 cmirrorctl leg offline @east 2>&1 | has 'WARNING: other LVs, such as linear'
on 1 cmirrorctl leg online @east
view_wait 1 verdict ok 90
aux_vgs_remove
