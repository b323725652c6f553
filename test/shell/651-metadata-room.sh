#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvcreate stops while the metadata still has room for stale marks, and its remedy works online.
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
arrays_remove
