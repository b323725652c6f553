#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With a deadline, writers, a mirrored snapshot and LVM go on while an array hangs, and all heals.
# A short stall, and a stall of both arrays, cost no leg.
# long
# subjects: arrays latency module policy snapshots stalls
# rig: pair-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/origins.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

outage_mirror 8M
stalls_prepare a b
tables=$(on 1 dmsetup table)
check_refusal 1 'from 5 to 3600' cmirrorctl policy vg --io-deadline 4
on 1 cmirrorctl policy vg --io-deadline $deadline_s --json | jq -e ".io_deadline == $deadline_s"
guards_wait 4
[ "$(on 1 dmsetup table)" = "$tables" ] || die "the guards have changed a table line"

echo "== a table has its guards from the start"
monitors_signal() { on_all "pkill -$1 -o -f '^clvmd --worker monitor'"; }
monitors_signal STOP
on 1 lvcreate -qq -y -m1 --nosync -L 4M -n new vg
guards_are 8 || die "a new mirror lacks guards"
on 1 lvextend -qq -L +4M vg/new
guards_are 8 || die "an extended mirror lacks guards"
monitors_signal CONT
on 1 lvremove -qq -y vg/new
load_start
snapshot_take 1 snap -m1
guards_wait 8

echo "== stalls that cost no leg"
on_all dmesg -C
on_all 'dmsetup suspend --noflush --nolockfs under-b; sleep 3; dmsetup resume --noudevsync under-b'
load_continues
on_all "dmsetup suspend --noflush --nolockfs under-a under-b; sleep $((deadline_s + 3))
	dmsetup resume --noudevsync under-a; sleep 2; dmsetup resume --noudevsync under-b"
load_continues
on_all '! dmesg | grep "missed the I/O deadline"'
legs_are 'current current'
load_verify

echo "== the first array hangs"
load_start
array_hang a
legs_wait 'failed current'
load_continues
load_stop
writers_latency_check "1 2" $(((deadline_s + 5) * 1000))
soon 2 lvs vg
snapshot_check snap
mark_wait
soon 1 lvcreate -y -m1 -L 4M -n other vg
soon 1 lvremove -y vg/other
# A node whose writer waited for a mark when the array stopped has no write that hangs.
has_finding 1 late-writes || has_finding 2 late-writes
check_refusal 2 'writes that hang' vgreduce --removemissing vg
check_refusal 2 'writes that hang' vgreduce --removemissing --force vg
legs_are 'failed current'
check_refusal 2 'writes that hang' lvm.plain vgreduce --removemissing --config log/verbose=0 vg

array_continue a
legs_wait 'current current'
wait_for 90 "good health" on_all cmirrorctl health
deadline_remove
snapshot_check snap
on 1 lvremove -y vg/snap
healed_check
on_all '! grep . /proc/cmirror-guard/devices'
stalls_remove
