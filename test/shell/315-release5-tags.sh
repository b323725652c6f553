#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All nodes of the fifth release lose power while an array is offline. The current build keeps their
# deadline and the offline array, mirrors the snapshot that awaits that array, and rolls back their
# snapshot set.
# long
# release 21715ae8
# subjects: releases snapshots stalls
# rig: bare --module all --nodes 2 --two-node --size 200M
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/shell/lib/sets.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

is_offline() { on 1 pvs -o pv_tags | has cmirror_offline; }

version_copy '1 2' release
cluster_up
for n in 1 2; do check_version $n release release; done
arrays_vg a b
on 1 cmirrorctl policy vg --mirrors 1 --io-deadline 60
for lv in data wal; do
	mirror $lv 4M
	wait_sync vg/$lv
	fill 1 $lv old
done
on 1 lvcreate -qq -s -L8M -n before vg/data vg/wal
for lv in data wal; do legs_wait 'current current' vg/${lv}_before; done
on 1 cmirrorctl leg offline /dev/mapper/a
for lv in data wal; do fill 2 $lv new; done
on 1 lvcreate -qq -s -L8M -n late vg/data
store_is_on late b
has_tag cmirror_mirror_due

arrays_power_cycle a b
for n in 1 2; do check_version $n current current; done
on_all lvchange -aay vg/data vg/wal

echo "== the deadline and the offline array"
wait_for 30 "the guards" on_all grep -q . /proc/cmirror-guard/tables
policy_is .io_deadline 60
for lv in data wal; do
	legs_wait 'offline current' vg/$lv
	holds 1 $lv new
done
is_offline

echo "== the array returns"
on 2 cmirrorctl leg online /dev/mapper/a
fails is_offline
wait_for 150 "the mirror of the snapshot" store_is_on late a b
for lv in data wal late data_before wal_before; do legs_wait 'current current' vg/$lv; done
holds 2 late new
on 1 lvremove -qq -y vg/late

echo "== the set"
set_is before data_before wal_before
on 2 lvconvert --merge -i1 "$(set_tag before)"
set_is before
for lv in data wal; do
	holds 1 $lv old
	wait_sync vg/$lv
	check_legs vg/$lv
done
check_handover
