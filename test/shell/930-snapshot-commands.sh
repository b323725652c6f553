#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvcreate -s gives a shared LV the snapshots that plain LVM gives an exclusive one. Commands that
# would bypass the cluster are refused.
# long
# subjects: commands pvmove snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/snapshot-commands.sh"

# described ORIGIN OPTIONS...: creates a snapshot, prints what LVM reports, and removes it.
described() {
	on 1 "lvcreate -s vg/$1 ${*:2} | grep -o 'Logical volume.*' &&
		lvs --noheadings -S origin=$1 -o name,size,chunk_size,attr,tags,devices &&
		lvremove -y -S origin=$1"
}
as_plain() {
	local want got
	want=$(described alone "$@")
	got=$(described data "$@")
	[ "$got" = "$want" ] || die "$*: got $got; plain LVM gives $want"
}

refusals() {
	check_refusal 1 'Chunk size' lvcreate -s -l1 -c 3k vg/data
	check_refusal 1 'already exists' lvcreate -s -l1 -n alone vg/data
	check_refusal 1 'wherever its origin' lvcreate -s -l1 -aey vg/data
	check_refusal 1 'Cannot reduce' lvreduce -y -l -1 vg/snap
	check_refusal 1 'not larger' lvresize -y -l 1 vg/snap
	check_refusal 1 'Cannot convert.* is active' lvconvert -y --splitsnapshot vg/snap
	check_refusal 1 'Cannot convert.* mirrored log' lvconvert -y -m1 --corelog vg/snap
	check_refusal 1 'active on another node' lvchange -aey vg/data
	check_refusal 1 'not removed' lvremove vg/snap
	check_refusal 1 'not changed' lvchange -an vg/snap
	on 1 'lvcreate -t -s -l1 vg/data && lvremove -t -y vg/snap && lvchange -ay vg/snap'
	lvs_are alone data snap
}

inactive_node() {
	on 2 vgchange -an vg
	check_inactive vg/snap 2
	on 2 pvmove -i1 -n snap /dev/ubda
	get_lv 1 vg/snap devices | fails has ubda
	check_refusal 2 'remove the snapshots' vgremove -y vg
	check_refusal 2 'on another node' lvconvert --merge vg/snap
	on 2 'lvcreate -s -l1 -n idle vg/data && lvremove -y vg/idle'
	check_inactive vg/data 2
	on 2 lvchange -y -asy vg/snap
	stamp 2 new
	holds snap old
}

exclusive_and_back() {
	on_all lvchange -an vg/data
	on 1 'lvchange --addtag cmirror_invalid vg/snap'
	check_refusal 1 'is invalid' lvchange -ay vg/data
	check_refusal 1 'is invalid' lvconvert --merge vg/snap
	check_refusal 1 'is invalid' lvcreate -s -l1 vg/data
	on 1 'lvchange --deltag cmirror_invalid vg/snap && lvchange -ay vg/data'
	fails on 1 cmirrorctl status vg/snap
	on 1 lvchange -asy vg/data
	on 2 lvchange -asy vg/data
	on_all cmirrorctl health vg/snap
	holds snap old
}

at_the_limit() {
	local i
	for i in {2..16}; do
		stamp 2 "before$i"
		on 1 lvcreate -s -l1 -n "snap$i" vg/data
	done
	check_refusal 2 '16 snapshots, which is the maximum' lvcreate -s -l1 -n extra vg/data
	fails on 1 lvs vg/extra
	stamp 1 after
	for i in {2..16}; do holds "snap$i" "before$i"; done
}

removal() {
	on 1 lvremove -y vg
	lvs_are
	on_all '! dmsetup ls | grep ^vg-'
}

on 1 'lvcreate -y -L 16M -n alone vg && lvcreate -y -an -L 16M -n data vg'
on_all lvchange -asy vg/data
step as_plain -l 30%ORIGIN -c 16 -p r --addtag a /dev/ubdb
step as_plain -l 90%FREE -i 2 -n vg/real
stamp 1 old
on 2 lvcreate -s -l 2 -n snap vg/data /dev/ubda
step refusals
step inactive_node
step exclusive_and_back
step at_the_limit
step removal
steps_end
