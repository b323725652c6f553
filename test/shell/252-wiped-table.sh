#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An error table in place of a mirror raises an alarm, and a refresh restores the mirror.
# long
# subjects: arrays snapshots
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/arrays.sh"

is_reported() { on 2 'cmirrorctl health || :' | has 'has replaced the mirror'; }
wipe() {
	on 2 dmsetup wipe_table "$1"
	wait_for 30 "the alarm for $1" is_reported
}
is_restored() {
	on 2 dd if=/dev/vg/data of=/dev/null bs=4k count=1 iflag=direct status=none
	wait_for 30 'good health' on 2 cmirrorctl health
}

arrays_vg a b
mirror data 4M -qq
wait_sync vg/data
wipe vg-data
fails on 2 'lvchange --refresh vg/data < /dev/vg/data'
sleep 5
is_reported || die 'the alarm has expired'
on 2 lvchange --refresh vg/data
is_restored

on 2 lvchange -aey vg/data
wipe vg-data
on 2 lvchange --refresh vg/data
is_restored
fails on 1 lvchange -aly vg/data

on 2 'lvchange -asy vg/data && lvcreate -qq -s -L4M -n snap vg/data'
wipe vg-data
on 2 lvchange --refresh vg/data
is_restored
wipe vg-data-real
on 2 'lvchange -aln vg/data && lvchange -aly vg/data'
is_restored
on 1 lvremove -qq -y vg/snap
arrays_remove
