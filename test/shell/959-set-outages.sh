#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Snapshot sets of two mounted GFS2 file systems, while an array is away, and when the leader's node
# crashes. A set is refused if a node lacks the memory for its workers or its snapshots.
# long
# subjects: arrays clients snapshots
# rig: pair-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/sets.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

# shellcheck disable=SC2034 # for change.sh
dead=

arrays_vg a b

echo '== limits, and the list'
on 1 'for lv in disk{1..16}; do lvcreate -qq -L4M -n $lv vg || exit; done'
refused 1 'at most 16' lvcreate -s -L4M vg/disk{1..17}
refused 1 'would lock .* of memory' lvcreate -s -L4M vg/disk{1..16}
memory_leave 1 150000
refused 1 'too many LVs.*memory' lvcreate -s -L4M vg/disk{1..16}
on 1 umount /mnt
on 1 lvcreate -qq -s -L4M -n big vg/disk{1..3}
listed_as() {
	on 1 cmirrorctl snapshot-sets vg |
		has -E "^@cmirror_set=vg/big +20[-0-9: ]+ $1 .* disk2_big"
	on 2 cmirrorctl snapshot-sets --json vg |
		jq -r '.sets[] | "\(.name) \(.state) \(.size) \(.snapshots | length)"' |
		has -x "big $1 3 $2"
}
listed_as complete 3
on 1 lvremove -qq -y vg/disk1_big
listed_as incomplete 2
on 1 'vgchange -qq -an vg && lvremove -qq -y vg'
on 1 cmirrorctl snapshot-sets vg | has 'no snapshot sets'

echo '== GFS2'
on 1 cmirrorctl policy vg --mirrors 1 > /dev/null
for lv in one two; do
	mirror $lv 48M --nosync
	on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:$lv -j 2 -J 8 -r 32 /dev/vg/$lv
	on_all "mkdir -p /srv/$lv && mount -o noatime /dev/vg/$lv /srv/$lv"
done
on 1 'echo cached > /srv/one/file'
on 2 'echo cached > /srv/two/file'
on 2 lvcreate -qq -s -L16M -n gfs vg/one vg/two
for lv in one two; do
	on_all "echo later > /srv/$lv/file && umount /srv/$lv"
	on 1 "mount -o ro,lockproto=lock_nolock,locktable=rig:copy /dev/vg/${lv}_gfs /mnt &&
		cat /mnt/file && umount /mnt" | has -x cached
done
on 1 lvremove -qq -y vg/one vg/two

echo '== an array is away'
mirror data 4M --nosync
mirror wal 4M --nosync
alternate_start '1 2' data wal
array_fail a
for lv in data wal; do legs_wait '@(failed current|current failed)' vg/$lv; done
on 2 lvcreate -s -L4M -n degraded vg/data vg/wal
is_instant degraded
array_restore a
for lv in data wal {data,wal}_degraded; do legs_wait 'current current' "vg/$lv"; done
wait_for 90 'the return of the PV' on 1 '[ $(vgs --noheadings -o vg_missing_pv_count vg) = 0 ]'
set_remove degraded

echo '== the leader crashes while the LVs are suspended'
alternate_stop
alternate_start 2 data wal
fault_change_killed leader suspended 0 lvcreate -s -L4M -n crash vg/data vg/wal
alternate_continues
wait_for 90 'the cleanup' on 2 '! lvs vg | grep _newcow_'
[[ $(on 2 lvs --noheadings -o name vg | xargs) == @('data wal'|'data data_crash wal wal_crash') ]]
alternate_stop
arrays_boot 1 a b
on_all vgchange -qq -an vg
arrays_remove
