#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All nodes of the fifth release have lost power while an array is offline. The current build keeps
# their deadline and the offline array, mirrors the snapshot that awaits that array, and rolls back
# their snapshot set.
# long
# subjects: releases snapshots stalls
# rig: pair-arrays --size 128M
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/shell/lib/sets.sh"
. "$RIG_SRC/test/shell/lib/recording.sh"

is_offline() { on 1 pvs -o pv_tags | has cmirror_offline; }

recording_load 21715ae8 tags
arrays_start '1 2' a b
on_all lvchange -aay vg/data vg/wal

echo "== the deadline and the offline array"
wait_for 30 "the guards" on_all grep -q . /proc/cmirror-guard/tables
policy_is .io_deadline 60
for lv in data wal; do
	legs_wait 'offline current' vg/$lv
	contents_check 1 $lv
done
is_offline

echo "== the array returns"
on 2 cmirrorctl leg online /dev/mapper/a
fails is_offline
wait_for 150 "the mirror of the snapshot" store_is_on late a b
for lv in data wal late data_before wal_before; do legs_wait 'current current' vg/$lv; done
contents_check 2 late
on 1 lvremove -qq -y vg/late

echo "== the set"
set_is before data_before wal_before
on 2 lvconvert --merge -i1 "$(set_tag before)"
set_is before
for lv in data wal; do
	model_copy ${lv}_before $lv
	mirror_check $lv
done
recording_close a b
