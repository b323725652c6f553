#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Snapshots of a mirror that both nodes write: each is one instant, and keeps its contents through
# other snapshots, an extension, a change of the mirror and a reactivation.
# long
# subjects: snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/origins.sh"

mirror data 8M
wait_sync vg/data
load_start
snapshot_take 1 one
snapshot_take 2 two -c 64k
stack_is one two
[ "$(get_lv 2 vg/data copy_percent)" = 100.00 ] || die "the mirror has lost its sync state"

echo "extension"
on 2 lvcreate -s -n small -L 4M vg/data
on 2 lvextend -L 8M vg/small
snapshot_check small
load_verify
on 2 dd if=/dev/zero of=/dev/vg/data bs=1M count=6 oflag=direct status=none
snapshot_check small
load_start
on 1 lvremove -y vg/small

echo "changes of the origin"
on 1 'lvextend -l +1 vg/data && lvrename vg/data other && lvrename vg/other data'
on 2 lvchange --refresh vg/data
on 2 lvconvert -y --mirrorlog disk vg/data

echo "an open snapshot stays"
on 2 "dmsetup create holder --table '0 8 linear /dev/vg/one 0'"
check_refusal 1 'n2: .*in use' lvremove -y vg/one
on 2 dmsetup remove --retry holder
load_verify

echo "reactivation, and dm-snapshot's view"
on 1 lvchange -an vg/data
check_inactive vg/data "1 2"
on 2 lvm.plain lvchange -aey vg/data
[ "$(on 2 "$(sum_command two)")" = "${snapshot_sums[two]}" ] || die "dm-snapshot reads other data"
on 2 lvm.plain lvchange -an vg/data
on 1 lvchange -asy vg/data
load_start
snapshot_check one two

echo "removal under load"
on 2 lvremove -y vg/one
stack_is two
load_continues
snapshot_check two
on 2 lvremove -y vg/two
stack_is
check_active vg/data "1 2"
load_verify
wait_sync vg/data
check_legs vg/data
