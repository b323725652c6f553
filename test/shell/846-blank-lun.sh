#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A LUN that returns empty replaces its former PV, and replace adds the legs that a repair removed.
# long
# subjects: arrays identity snapshots
# rig: pair-small
. "$RIG_SRC/test/shell/lib/stores.sh"
pv=/dev/mapper

arrays_vg a b
for lv in data guest; do
	on 1 lvcreate -qq -m1 -L 4M -n $lv vg
	word_fill $lv old 4
	wait_sync vg/$lv
done
on 1 lvcreate -qq -s -m1 -L 8M -n snap vg/data

echo "== after an outage"
on 1 lvcreate -qq -an -Zn -l1 -n linear vg $pv/b
array_fail b
word_fill data new 4
mark_wait
array_create b
check_refusal 1 'vg/linear.*not mirrored' cmirrorctl replace vg missing $pv/b
on 1 "lvremove -qq -y vg/linear && cmirrorctl replace vg missing $pv/b"
for lv in data guest snap; do store_is_on $lv a b; done

echo "== while its legs are current, one of them only on another node"
on 1 lvchange -aln vg/guest
on 1 dd if=/dev/zero of=$pv/a bs=1M count=12 oflag=direct status=none
on 1 cmirrorctl replace vg missing $pv/a
legs_wait 'current current'
word_check vg/data new 4
word_check vg/guest old 4 2
check_legs vg/data

echo "== after a repair without room"
on 1 lvchange -aly vg/guest
array_fail b
for lv in data guest snap; do on 1 lvconvert -y --repair vg/$lv; done
on_all lvchange -an vg/guest
array_create b
on 1 "vgextend vg $pv/b && vgreduce --removemissing vg && pvchange -xn $pv/b"
check_refusal 1 'lacks its new leg' cmirrorctl replace vg missing $pv/b
on 1 "vgreduce vg $pv/b && cmirrorctl replace vg missing $pv/b"
for lv in data guest snap; do store_is_on $lv a b; done
check_inactive vg/guest '1 2'
word_check vg/data new 4 2
word_check vg/snap old 4 2
check_legs vg/data
on 2 cmirrorctl replace vg missing $pv/b | has 'nothing to replace'
all_healed
