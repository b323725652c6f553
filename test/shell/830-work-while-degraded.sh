#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Mirrors are extended, created and snapshotted while an array is lost or offline, and catch up.
# long
# subjects: arrays changes snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

missing_count() { on 1 lvm.plain vgs --noheadings -o vg_missing_pv_count vg 2> /dev/null | xargs; }
is_flagged() { [ "$(missing_count)" = 1 ]; }
seqno() { on 1 lvm.plain vgs --noheadings -o vg_seqno vg 2> /dev/null; }
fill() { on 1 dd if=/dev/urandom "of=/dev/vg/$1" bs=1M "seek=$2" count=1 oflag=direct status=none; }

# work ARRAY STATE: the legs on that array have this state.
work() {
	local before
	mark_wait
	wait_for 30 "the MISSING flag" is_flagged
	before=$(seqno)
	on 1 'lvextend -t -l+1 vg/data && lvcreate -t -m1 -l1 vg'
	check_refusal 1 'nsufficient' lvextend -L+1G vg/data
	check_refusal 1 'nsufficient|Not enough' lvcreate -m1 -l1 --mirrorlog core vg
	[ "$(seqno)" = "$before" ] || die "a test or a refusal has committed"

	on 2 lvextend -l+1 vg/data
	fill data $(($(on 1 blockdev --getsize64 /dev/vg/data) / 1048576 - 1))
	on 2 lvcreate -an -m1 -l1 -n idle vg
	is_marked vg/idle || die "an inactive new mirror has no stale mark"
	on 2 lvremove -y vg/idle
	on 2 lvcreate -y -m1 -l2 -n new vg
	legs_wait "current $2" vg/new
	fill new 5
	on 2 lvcreate -s -l1 -n snap vg/new
	on 2 lvextend -l+1 vg/snap
	! get_lv 1 vg/snap devices | has "unknown\|mapper/$1" || die "the store is on array $1"
	on 2 'lvremove -y vg/snap && lvchange -an vg/new && lvextend -l+1 vg/new'
	on 2 'grep -q MISSING /etc/lvm/backup/vg && ! grep -rq "id = .cmirro" /etc/lvm'
	stock_refuses_new
	on 2 lvchange -asy vg/new
	fill new 9
	load_continues
	is_flagged || die "the MISSING flag is gone"
}

stock_refuses_new() {
	check_refusal 1 'partial LV' lvm.plain lvchange -K -aey vg/new
	on 1 lvm.plain lvchange -an vg/new
}

# heal ARRAY COMMAND...: the unwritten part of vg/data is not copied.
heal() {
	local before copied
	resync_compare 0
	before=$(array_written_kib "$1")
	"${@:2}"
	legs_wait 'current current' vg/new
	healed_check
	check_legs vg/new
	copied=$(($(array_written_kib "$1") - before))
	((copied < 48 * 1024)) || die "$copied KiB were copied"
	on 1 lvremove -y vg/new
}

outage_mirror 64M
echo "== the array with the first leg is lost"
load_start
array_fail a
work a failed
load_stop
heal a array_restore a

echo "== the other array is offline, and then all nodes lose power"
load_start
on 1 cmirrorctl leg offline /dev/mapper/b
work b offline
load_stop
arrays_power_cycle a b
on 1 lvchange -asy vg/data vg/new
legs_wait 'current offline' vg/new
heal b on 1 cmirrorctl leg online /dev/mapper/b
arrays_remove
