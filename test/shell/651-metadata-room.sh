#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvcreate stops while the metadata still has room for stale marks, and its remedy works online.
# vgextend does not undo it.
# long
# subjects: metadata scale
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"

all_marked() {
	local tags
	tags=$(on 1 lvs --noheadings -o lv_tags vg 2> /dev/null) &&
		! grep -qv cmirror_stale <<< "$tags"
}

arrays=(a b c d)
for array in a b c d; do array_create $array; done
on 1 vgcreate -qq --shared --metadatasize 60k --dataalignment 64k vg /dev/mapper/{a,b}
mirrors_generate 5
on 1 vgchange -qq -ay vg
for i in {1..9}; do on 1 lvcreate -qq -m1 -l1 -n "more$i" vg || break; done
for form in '-m1 vg' vg '-s vg/m1'; do
	check_refusal 1 'kept for failures.*--metadatasize 16m' "lvcreate -l1 -n data $form"
done

array_fail a
wait_for 60 "the stale marks" all_marked
on 1 lvextend -qq -l +1 vg/m1
array_restore a
wait_for 90 "clean metadata" metadata_is_clean

echo "the remedy"
on 1 vgextend --metadatasize 16m vg /dev/mapper/{c,d}
on 1 pvchange -x n /dev/mapper/{c,d}
on 1 pvchange --metadataignore y /dev/mapper/{a,b}
on 1 lvcreate -m1 -l1 -n data vg
wait_sync vg/data
for array in a c; do array_fail $array; done
wait_for 60 "the stale marks" all_marked
for array in a c; do array_restore $array; done
wait_for 90 "clean metadata" metadata_is_clean
legs_are 'current current'
on 1 lvremove -qq -y vg

echo "vgextend keeps the size of the areas"
area_kib() { on 1 pvs --noheadings --nosuffix --units k -o pv_mda_size "/dev/mapper/$1" | xargs; }
readd() { # readd ARRAY [OPTION...]
	on 1 "vgreduce -qq vg /dev/mapper/$1 && pvremove -qq /dev/mapper/$1"
	on 1 vgextend -qq "${@:2}" vg "/dev/mapper/$1"
}
readd b
[ "$(area_kib b)" = "$(area_kib c)" ]
readd b --metadatasize 2m
[ "$(area_kib b)" = 3068.00 ]
readd b --config metadata/pvmetadatasize=8192
[ "$(area_kib b)" = 5116.00 ]
on 1 'vgreduce -qq vg /dev/mapper/b && pvcreate -qq -y /dev/mapper/b'
on 1 'vgextend vg /dev/mapper/b 2>&1' | has 'WARNING: .* to 1020 KiB, instead of 17404'
arrays_remove
