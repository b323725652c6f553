#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# clvmd runs every mirror of a shared VG, however it came to be, and the sub-LVs and settings that
# its commands add do not get in the user's way.
# long
# subjects: changes commands policy repair
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"

pv=/dev/mapper
is_ours() {
	[[ $(on 1 dmsetup table "vg-$1") == *cmirror-disk*logs=*,* ]] ||
		check_say "clvmd does not run $1 with a mirrored log"
}
pv_renew() {
	on 1 "lvremove -qq -y vg && vgreduce -qq --removemissing vg"
	on 1 "dd if=/dev/zero of=/dev/ubd$1 bs=1M count=8 oflag=direct status=none"
	array_restore "$1"
	on 1 vgextend -qq -y vg "$pv/$1"
}

arrays_vg a b c d
echo '== mirror_segtype_default'
default=--config=global/mirror_segtype_default=mirror
on 1 "lvcreate -qq -y -L4M -n on vg && lvcreate -qq -an -Zn -L4M -n off vg"
on 1 "lvconvert -y -i1 -m1 $default vg/on && lvconvert -y -m+1 $default vg/off"
on 1 lvchange -aey vg/off
is_ours on
is_ours off

echo '== a RAID LV becomes a mirror'
fill 1 on kept
on 1 lvconvert -y --type raid1 vg/on
on 1 lvconvert -y --type mirror -m1 vg/on
is_ours on
holds 1 on kept
wait_sync vg/off
on 1 'lvconvert -y --type raid1 vg/off && lvconvert -y --type mirror -m1 --mirrorlog disk vg/off'
[[ $(on 1 dmsetup table vg-off) == *cmirror-disk* ]]
fails on 1 lvs vg/off_mlog_mimage_0
on 1 lvconvert -y --mirrorlog mirrored vg/off

echo '== settings that our commands set too'
for config in 'devices { ignore_suspended_devices=1 }' "global/activation=1 # why" \
	      "report { prefixes=1 } devices { issue_discards=1 }"; do
	said=$(on 1 "lvchange --config '$config' --refresh vg/on &&
		lvextend --config '$config' -l+1 vg/on" 2>&1)
	[[ $said != *WARNING* ]] || die "with $config: $said"
done
wait_sync vg/on

echo '== a leg or a log copy that was activated by itself'
on 1 lvchange -an vg
for stop in 'lvchange -an vg' 'vgchange -an vg' 'lvchange -aln vg'; do
	on 1 'lvchange -qq -y -ay vg/on_mimage_1 && lvchange -qq -y -ay vg/off_mlog_mimage_0'
	on 1 "lvchange -an vg/on && test -b $pv/vg-on_mimage_1"
	on 1 "$stop"
	on 1 "! dmsetup ls | grep ^vg-"
done

echo '== a VG at its limit of LVs'
on 1 'lvremove -qq -y vg && vgchange -qq --logicalvolume 1 vg'
on 1 "lvcreate -qq -y -L4M -n data vg $pv/a"
fill 1 data kept
on 1 "pvmove -i1 $pv/a $pv/c && lvconvert -y -i1 --type mirror -m1 vg/data $pv/b $pv/c"
array_fail b
on 1 lvconvert -y -i1 --repair vg/data
is_ours data
holds 1 data kept
[ "$(on 1 vgs --noheadings -o max_lv vg 2> /dev/null)" -eq 1 ]
check_refusal 1 'Maximum number' lvcreate -y -m1 -L4M vg
check_refusal 1 'Maximum number' lvcreate -s -L4M vg/data
pv_renew b
on 1 vgchange -qq --logicalvolume 0 vg

for repair in 'lvconvert -y --repair vg/data' "cmirrorctl replace vg missing $pv/d"; do
	echo "== an inactive mirror loses its only log: $repair"
	on 1 "lvcreate -qq -y -m1 --mirrorlog disk -L4M -n data vg $pv/{a,b} $pv/c:0"
	fill 1 data kept
	wait_sync vg/data
	on 1 lvchange -an vg/data
	array_fail c
	check_refusal 1 'not found' lvconvert -y --replace /dev/nosuch vg/data
	on 1 lvs vg/data_mlog
	on 1 "$repair && lvchange -ay vg/data"
	is_ours data
	holds 1 data kept
	pv_renew c
done

echo '== --apply, with full PVs and the log on a PV of two extents'
on 1 "pvresize -qq -y --setphysicalvolumesize 10M $pv/{b,d} &&
	pvresize -qq -y --setphysicalvolumesize 18M $pv/{a,c}"
on 1 "lvcreate -qq -y -m1 --mirrorlog disk -l4 -n data vg $pv/{a,c} $pv/b:0"
fill 1 data kept
wait_sync vg/data
domain east a b
domain west c d
on 1 'cmirrorctl policy vg --mirrors 1 && cmirrorctl policy vg --apply'
is_ours data
check_domains data 'east west'
holds 1 data kept

echo '== --apply, with an LV that has grown onto the other array'
on 1 "lvremove -qq -y vg && pvresize -qq $pv/{a,b,c,d}"
on 1 "lvm.plain lvcreate -qq -y -l2 -n data vg $pv/a && lvm.plain lvextend -qq -l+1 vg/data $pv/c"
fill 1 data kept
on 1 cmirrorctl policy vg --apply
is_ours data
check_domains data 'east west'
holds 1 data kept

for removal in 'vgremove -f vg' 'vgremove -f -S vg_name=vg' \
	       'lvchange -an vg && lvm.plain lvremove -f vg && vgremove vg'; do
	echo "== with a mirrored snapshot: $removal"
	on 1 "lvcreate -qq -s -L4M -n snap vg/data && lvs vg/snap_mimage_1 && $removal"
	left=$(on 1 "pvs --noheadings -o vg_name,pv_pe_alloc_count $pv/[abcd]" 2>&1 | xargs)
	[ "$left" = '0 0 0 0' ] || die "the PVs are not empty: $left"
	arrays_vg a b c d
	on 1 lvcreate -qq -y -m1 -L4M -n data vg
done
arrays_remove
