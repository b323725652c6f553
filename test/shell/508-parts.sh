#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Legs and logs are no LVs for anybody: every command refuses them, the mirror active or not.
# long
# subjects: commands snapshots
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

mirror data 8M
wait_sync vg/data
on 2 lvchange -aln vg/data
check_refusal 2 'log of vg/data cannot be changed' lvconvert -y -m0 vg/data_mlog
check_refusal 2 'vg/data_mlog is a clustered LV' lvconvert --of-a-newer-lvm -m0 vg/data_mlog
on 2 lvchange -aly vg/data
for state in "active everywhere" inactive; do
	[ "$state" != inactive ] || on 1 lvchange -an vg/data
	echo "$state"
	for part in data_mimage_0 data_mlog data_mlog_mimage_1; do
		fails on 1 lvremove -f "vg/$part"
		fails on 1 lvextend -l+1 "vg/$part"
		fails on 1 lvreduce -f -l-1 "vg/$part"
		fails on 1 lvrename vg "$part" other
		fails on 1 lvconvert -y --type mirror -m1 "vg/$part"
		fails on 1 lvconvert -y -m0 "vg/$part"
		fails on 1 lvconvert -y --splitmirrors 1 -n other "vg/$part"
		fails on 1 lvchange -y --resync "vg/$part"
		fails on 1 lvcreate -y -s -l1 -n snap "vg/$part"
		check_shape vg/data 2 mirrored
	done
done
# Stock lvm activates a part alone, read-only, to look into it. The mirror waits for its end.
on 1 "lvm.plain lvchange -y -aey vg/data_mimage_1 2>&1" || :
on 1 lvs -a vg
on 1 "lvm.plain lvchange -y -an vg/data_mimage_1 2>&1" || :
on 1 lvchange -asy vg/data
check_active vg/data "1 2"
check_synced vg/data
check_stock
