#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Plain LVM forks the metadata. All nodes report it, nothing builds on it, and either side can be
# kept.
# long
# subjects: arrays metadata
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/arrays.sh"

is_reported() { on_all 'cmirrorctl health | grep -q "CRITICAL.*metadata of vg has forked"'; }

# fork COMMAND_ON_A COMMAND_ON_B
fork() {
	array_fail b 1
	array_fail a 2
	on 1 "$1"
	on 2 "$2"
	array_restore b 1
	array_restore a 2
}

# is_complete TAGS
is_complete() {
	[ "$(on 1 'sleep 2; vgs --noheadings -o vg_missing_pv_count,vg_tags vg' | xargs)" = "0 $1" ]
}

# keep ARRAY TAGS
keep() {
	on 2 cmirrorctl force-metadata --yes vg "/dev/mapper/$1"
	wait_for 90 "a complete VG" is_complete "$2"
	wait_for 30 "the end of the alarm" on_all 'sleep 1; cmirrorctl health'
}

arrays_vg a b
mirror data 4M
wait_sync vg/data
on 1 'lvcreate -qq -L 4M -n plain vg /dev/mapper/a && lvchange -an vg/data'

echo "== both sides have the same sequence number"
fork 'lvm.plain vgchange --addtag a1 vg' 'lvm.plain vgchange --addtag b1 vg'
wait_for 60 "the alarm" is_reported
on 1 'grep -l \"a1\" /var/lib/cmirror/forked-* && grep -l \"b1\" /var/lib/cmirror/forked-*'
check_refusal 1 'has forked' vgck --updatemetadata vg
check_refusal 1 'has forked' vgcfgrestore -y vg
check_refusal 1 'has forked' lvrename vg/plain other
check_refusal 2 'has forked' lvchange -asy vg/data
check_refusal 2 'active LVs on n1' cmirrorctl force-metadata --yes vg /dev/mapper/b
on 1 vgchange -an vg
check_refusal 1 'has forked' lvchange -aey vg/plain
check_refusal 2 'two arguments' cmirrorctl force-metadata vg
check_refusal 2 'not found' cmirrorctl force-metadata --yes other /dev/mapper/b
check_refusal 2 'no readable metadata' cmirrorctl force-metadata --yes vg /dev/ubdc
check_refusal 2 'was not changed' 'echo n | cmirrorctl force-metadata vg /dev/mapper/b'
keep b b1

echo "== the newer side has removed the other's PV"
on 1 lvremove -y vg/data
fork 'lvm.plain vgchange --addtag a2 vg && lvm.plain vgreduce --removemissing vg' \
	'lvm.plain vgchange --addtag b2 vg'
check_refusal 1 'has forked' vgck --updatemetadata vg
keep b b1,b2

echo "== a PV that a command has flagged as missing is taken back, although it holds no mirror"
on_all 'rm /var/lib/cmirror/flagged-*'
array_fail a
on 1 vgchange --addtag b3 vg
array_restore a
wait_for 90 "a complete VG" is_complete b1,b2,b3

echo "== one array returns, and the other misses the commit that follows: that is no fork"
holds_tag() { on 1 "pvck --dump metadata /dev/mapper/$1 | grep -q '\"$2\"'"; }
array_fail a
on 1 vgchange --addtag b4 vg
array_refuse_writes b
array_restore a
on 1 'vgck --updatemetadata vg || true'
wait_for 60 "the newest metadata on a" holds_tag a b4
array_fail b
on 1 vgchange --addtag b5 vg
array_restore b
wait_for 90 "a complete VG" is_complete b1,b2,b3,b4,b5
arrays_remove
