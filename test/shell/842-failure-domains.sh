#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# No command puts two legs into one declared domain unless asked, and other PV tags mean nothing.
# long
# subjects: arrays policy pvmove
# rig: pair-arrays --disks 5 --size 64M
. "$RIG_SRC/test/shell/lib/domains.sh"

create() { on 1 lvcreate -qq -y -m1 -n m "$@"; }
remove() { on 1 lvremove -qq -y vg/m; }

arrays_vg a b c d e	# 14 extents each
on 1 pvchange -qq --addtag ssd /dev/mapper/{a,b,c,d,e}
echo '== an unrelated tag'
create -an -l1 vg @ssd
on 1 lvextend -qq -l+1 vg/m
remove
echo '== a leg gets two further PVs, and their temporary tags are removed'
for activation in -an -asy; do
	create $activation -l2 vg /dev/mapper/{a,b}
	on 1 lvextend -l+4 vg/m /dev/mapper/{b,c:0-1,d:0-1}
	on 1 pvs --noheadings -o lv_name,pv_name | awk '/.m_mimage_0/ { print $2 }' | sort -u |
		xargs | has '^/dev/mapper/a /dev/mapper/c /dev/mapper/d$'
	on 1 pvs --noheadings -o pv_tags | sort -u | xargs | has '^ssd$'
	remove
done
echo '== LVM pairs the largest areas, and then has only one PV left'
areas=(/dev/mapper/{a,b}:0-2 /dev/mapper/{c,d,e}:0-1)
check_refusal 1 Insufficient lvcreate -m1 -Cy --corelog -l6 -n m vg "${areas[@]}"
check_refusal 1 Insufficient lvm.plain lvcreate --type mirror -m1 --corelog -l6 -an vg "${areas[@]}"
create -an --corelog -l6 vg "${areas[@]}"
on 1 pvs --noheadings -o lv_name,pv_name | awk '/m_mimage/' | sort -u | wc -l | has '^5$'
on 1 lvs -a --noheadings -o lv_allocation_policy vg | sort -u | xargs | has '^inherit$'
check_stock vg
remove
domain east a b c
domain west d e

echo '== creation'
for shape in -l2 -l20 '-l4 -i2'; do
	# shellcheck disable=SC2086 # several options
	create -an $shape vg
	on 1 lvextend -qq -l+2 vg/m
	check_domains m 'east west'
	check_stock vg
	remove
done
check_refusal 1 'failure domain of its own' lvcreate -m1 -l15 -n m vg @east /dev/mapper/d
check_refusal 1 'failure domain of its own' lvcreate -m1 -l1 -n m vg @east
create -an -l1 --alloc anywhere vg @east
check_domains m 'east east'
remove

echo '== extension, inactive and active'
create -an -l2 vg
on 1 lvextend -l+13 vg/m
check_domains m 'east west'
on 1 'lvreduce -f -l2 vg/m && lvchange -asy vg/m'
check_refusal 2 'share a failure domain' lvextend -l+1 vg/m @east
on 2 lvextend -l+13 vg/m
check_domains m 'east west'
on 1 lvreduce -f -l2 vg/m
wait_sync vg/m

echo '== conversion'
check_refusal 1 'own failure domain' lvconvert -y -m2 vg/m
on 1 'lvconvert -y -m0 vg/m @west && lvconvert -y --type mirror -m1 vg/m'
check_domains m 'east west'
on_all lvchange -an vg/m
check_refusal 1 'own failure domain' lvconvert -y -m2 --corelog vg/m
on 1 'lvchange -asy vg/m && lvchange --writemostly @west vg/m'
get_lv 1 vg/m lv_tags | has writemostly
on 1 lvchange --writemostly @west:n vg/m

echo '== moves'
check_refusal 1 'apart' pvmove @west
check_refusal 1 'apart' pvmove @west @east
on 1 pvchange -qq --deltag east /dev/mapper/c
domain north c
on 1 pvmove @west
check_domains m 'east north'

echo '== with a domain missing'
array_fail c
mark_wait vg/m
on 1 'lvextend -l+1 vg/m && lvcreate -y -m1 -l1 -n k vg @east @north'
for lv in m k; do check_domains $lv 'east north'; done
on 1 'lvchange -an vg/k && cmirrorctl force-activate --yes vg/k @east'
on 1 cmirrorctl force-metadata --yes vg @east
on 1 lvconvert -y --repair vg/m
on 1 cmirrorctl replace vg @north
for lv in m k; do
	check_domains $lv 'east west'
	check_legs vg/$lv
done
arrays_remove
