#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A change that cannot be had: one line with the reason, a failure, and nothing is changed.
# long
# subjects: changes commands snapshots
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/stock.sh"

count=0
state() { stock_state "$lv" 2> /dev/null && get_lv 1 "$lv" vg_seqno; }
refused() { # refused NODE TEXT COMMAND...
	local before said
	before=$(state)
	said=$(check_refusal "$@")
	echo "${*:3}: $said"
	[ "$(wc -l <<< "$said")" = 1 ] || die "more than one line"
	[ "$(state)" = "$before" ] || die "changed: $(diff <(echo "$before") <(state))"
	count=$((count + 1))
}

lv=vg/data
on 1 lvcreate -y -m1 -L8M -n data vg /dev/ubd{a,b,c}
wait_sync $lv

echo "no space"
refused 1 Insufficient lvextend -L+4G $lv
refused 1 Insufficient lvconvert -m+3 $lv
refused 1 Insufficient lvconvert -m+1 $lv /dev/ubdd:7

echo "wrong PV"
refused 1 'not found' lvextend -l+1 $lv /dev/nope
refused 1 'not found' lvconvert -m+1 $lv /dev/nope
refused 1 'No leg' lvconvert -m0 $lv /dev/ubdd

echo "not active"
on 3 lvchange -aln $lv
refused 3 Insufficient lvconvert -m+3 $lv
refused 3 Insufficient lvextend -L+4G $lv
refused 3 'reserved' lvrename $lv snapshot
check_inactive $lv 3

echo "somebody else's lock"
on 2 lvchange -aey $lv
refused 1 'locked by other host' "lvreduce -y -l-1 $lv > /dev/null"
refused 1 'active exclusively' lvchange -asy $lv

echo "a snapshot in the way"
on 2 lvcreate -qq -s -l1 -n snap $lv
[ "$(get_status 2 client)" = kmod ] || refused 2 'has snapshots' lvchange -asy $lv
on 2 lvremove -y vg/snap
on 2 lvchange -asy $lv

echo "partial VG"
on 1 lvcreate -qq -an -Zn -l1 -n lost vg /dev/ubdd
on 1 dd if=/dev/zero of=/dev/ubdd bs=4k count=1 oflag=direct status=none
refused 1 'nsufficient' lvconvert -m+2 $lv
refused 1 'nsufficient' lvextend -L+4G $lv
refused 1 'single disk log' lvcreate -m1 -l1 --mirrorlog disk vg
on 1 "lvrename $lv other && lvrename vg/other $lv"
on 1 vgreduce --removemissing --force vg

echo "VG not shared"
lv=own/data
on 1 vgcreate -qq own /dev/ubdd
on 1 lvcreate -qq -an -Zn --type mirror -m1 --mirrorlog core --alloc anywhere -l1 -n data own
refused 1 'not shared' lvchange -asy $lv
on 1 'vgremove -qq -ff own && vgextend -qq vg /dev/ubdd'
echo "$count refusals"
