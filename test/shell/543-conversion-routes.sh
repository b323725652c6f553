#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvconvert gives the requested result whoever runs the LV, and a refused one changes nothing.
# long
# subjects: changes commands repair scrub snapshots
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/scrub.sh"

pv=/dev/mapper
b_replace() {
	on 1 'lvremove -y vg/data && vgreduce --removemissing vg'
	on 1 "dd if=/dev/zero of=/dev/ubdb bs=1M count=8 oflag=direct"
	array_restore b
	on 1 vgextend -y vg $pv/b
}

arrays_vg a b c
echo '== an origin that plain LVM runs'
on 1 "lvcreate -y -L4M -n data vg $pv/a && lvcreate -s -L4M -n snap vg/data"
check_refusal 1 Insufficient lvconvert -y --type mirror -m1 vg/data $pv/a
fails on 1 cmirrorctl status vg/snap
on 1 lvconvert -y -i1 --type mirror -m1 vg/data $pv/a $pv/b
on 1 lvs vg/data_mlog_mimage_1

echo '== refusals'
on 1 lvconvert -y -i1 -m1 vg/snap
before=$(on 1 lvs -a -o name,devices vg)
check_refusal 1 'not permitted|nosuch' lvconvert --type cache --cachevol nosuch vg/data
[ "$(on 1 lvs -a -o name,devices vg)" = "$before" ]
on 1 'lvremove -y vg/snap && dmsetup suspend vg-data'
check_refusal 1 'is suspended' lvcreate -s -L4M vg/data
on 1 dmsetup resume vg-data

echo '== an origin with a mirrored store is handed over only for a command that runs'
on 1 'lvcreate -y -asy -L4M -n linear vg && lvcreate -s -m1 -L4M -n snap vg/linear'
on 1 'lvchange -an vg/linear && lvchange -aey vg/linear && lvcreate -y -an -Zn -L8M -n fast vg'
cache='lvconvert --type cache --cachevol fast vg/linear'
before=$(on 1 lvs -a -o name,uuid,devices vg)
check_refusal 1 'Erase all' "echo n | $cache"
check_refusal 1 'Are you sure' 'lvconvert --type raid1 -m1 vg/linear < /dev/null'
[ "$(on 1 lvs -a -o name,uuid,devices vg)" = "$before" ]
on 1 lvchange -ay vg/fast
check_refusal 1 'mirrored again' "exec 3< /dev/vg/fast; $cache -y 3<&-; exit \$?"
on 1 lvs vg/snap_mimage_1
wait_for 60 'the copy' on 1 'cmirrorctl status vg/snap | grep -q in-sync'
on 1 'echo y | lvconvert --type raid1 -m1 vg/linear'
[ "$(get_lv 1 vg/linear segtype)" = raid1 ]
on 1 'udevadm settle; lvremove -y vg/linear vg/fast'

for repair in 'cmirrorctl check --repair' 'lvchange -y --resync'; do
	echo "== $repair ends the refusals of a scrub"
	fill 1 data kept
	leg_spoil data_mimage_1 1
	syncaction 1 check data '.differing_bytes == 4096'
	check_refusal 1 'found differences' pvmove --test $pv/b $pv/c
	on 1 "$repair vg/data"
	wait_sync vg/data
	on 1 pvmove --test $pv/b $pv/c
done
on 1 lvremove -y vg/data

echo '== the only spare PV holds the separate log'
separate=--config=allocation/mirror_logs_require_separate_pvs=1
on 1 lvcreate -y -m1 -L4M -n data $separate vg $pv/{a,b} $pv/c:0
wait_sync vg/data
array_fail b
on 1 lvconvert -y -i1 --repair $separate vg/data
[ "$(get_lv 1 vg/data segtype)" = mirror ]
b_replace

echo '== an inactive mirror loses its only log'
on 1 lvcreate -y -m1 --mirrorlog disk -L4M -n data vg $pv/a:0 $pv/b
domain east a
domain west b c
fill 1 data kept
wait_sync vg/data
on 1 lvchange -an vg/data
array_fail b
on 1 'lvconvert -y --repair vg/data && lvchange -ay vg/data'
holds 1 data kept
check_domains data 'east west'
b_replace
arrays_remove
