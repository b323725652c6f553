#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# PostgreSQL with data checksums runs pgbench on an exclusive mirror, through the loss of each
# array, a snapshot, a crash with a take-over, and a rollback. No committed transaction is missing.
# long
# subjects: clients policy snapshots
# rig: pair-arrays --size 1G --script-time 1200 --disks 3
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/shell/lib/postgresql.sh"

outage() {
	echo "== array $1 fails and returns"
	array_fail "$1"
	pg_continues
	legs_wait "$(without "$1")"
	array_restore "$1"
	legs_wait 'current current'
	pg_continues
}

arrays_vg a b
on 1 cmirrorctl policy vg --mirrors 1 --activation local
on 1 lvcreate -qq -aey -L 256M -n data vg
outage_nodes=1
legs_wait 'current current'
pg_create 1
pg_load_start first
outage a

echo "== a snapshot under load"
before_snapshot=$(pg_ledger)
on 1 lvcreate -qq -s -L 280M -n snap vg/data
store_is_on snap a b
outage b

echo "== node 1 crashes without array a, and node 2 takes over"
legs_wait 'current current' vg/snap
array_fail a
pg_continues
legs_wait 'failed current'
legs_wait 'failed current' vg/snap
crash_fenced 1
pg_load_end
outage_nodes=2
on 2 lvchange -y -aey vg/data
pg_start 2
pg_check "$(pg_acknowledged)"
pg_load_start second
array_restore a
for lv in data snap; do legs_wait 'current current' vg/$lv; done

echo "== node 2 crashes with both arrays, and node 1 takes over"
arrays_boot 1 a b
pg_continues
crash_fenced 2
pg_load_end
outage_nodes=1
on 1 lvchange -y -aey vg/data
pg_start 1
pg_check "$(pg_acknowledged)"
pg_stop
wait_sync vg/data
check_legs vg/data

echo "== the rollback"
on 1 lvconvert --merge -i 1 vg/snap
pg_start 1
pg_check "$before_snapshot"
same "$(pg_ledger | grep -c second || :)" 0 'the clients from after the snapshot'
pg_stop
