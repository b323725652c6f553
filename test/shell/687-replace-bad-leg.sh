#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A leg that is being replaced or moved is not the source of the copy, even after a power failure.
# long
# subjects: pvmove repair scrub
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/good-leg.sh"

arrays_vg a b c
data_create a b

echo '== pvmove'
damage a
on 2 pvmove -i1 $pv/a $pv/c
check_good b c
get_lv 1 vg/data devices | has '^data_mimage_0' || die 'the moved leg is no longer the first'
on 1 cmlvm firstleg vg/data $pv/b

echo '== lvconvert --replace, with a power failure'
damage b
damage a	# its free extents still hold the data
# Writes to that place of the new leg hang, so the copy cannot end.
place="/dev/ubda $((array_offset + 11048))"
on_all "echo '0 11048 linear /dev/ubda $array_offset
	11048 8 delay $place 0 $place 600000 $place 0
	11056 $((array_sectors - 11056)) linear /dev/ubda $((array_offset + 11056))' |
	dmsetup load a && dmsetup resume a"
on 1 lvconvert -y -b --replace $pv/b vg/data $pv/a
fails check_good a
arrays_power_cycle a b c
on 1 lvchange -asy vg/data
on 2 lvconvert -y -i1 --replace $pv/b vg/data $pv/a
check_good c a

echo '== adding or moving a leg could spread known damage'
damage c
ctl_says 1 3 differs scrub start --wait vg/data
check_refusal 2 'found differences' lvconvert -y -m+1 vg/data
check_refusal 2 'found differences' pvmove $pv/a $pv/b
check_refusal 2 'found differences' pvmove --test $pv/a $pv/b

echo '== cmirrorctl replace of an inactive mirror'
on 1 lvchange -an vg/data
on 1 cmirrorctl replace --yes vg $pv/c $pv/b
check_good a b

echo '== cmirrorctl replace completes a replacement that has begun'
on 1 lvchange -asy vg/data
on 1 vgextend -qq vg $pv/c
on 1 lvconvert -y -b --replace $pv/a vg/data $pv/c
on 2 cmirrorctl replace --yes vg $pv/a $pv/c
check_good b c

echo '== the alarm ends with its LV, although a new one takes the name'
damage b
ctl_says 1 3 differs scrub start --wait vg/data
wait_for 30 "the alarm" fails on 1 cmirrorctl health
on 1 'lvremove -qq -y vg/data && lvcreate -qq -y -m1 -L8M -n data vg'
wait_for 60 "health" on 1 cmirrorctl health --cluster

echo '== a move keeps a chosen order of three legs'
on 1 "vgextend -qq vg $pv/a && lvconvert -qq -y -i1 -m2 vg/data && cmlvm firstleg vg/data $pv/a"
order=$(get_lv 1 vg/data devices)
for array in b c; do
	on 1 pvmove -qq -i1 --alloc anywhere $pv/$array:0-1 $pv/$array
	[ "$(get_lv 1 vg/data devices)" = "$order" ] || die "the order is no longer $order"
done
arrays_remove
