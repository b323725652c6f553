#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Snapshots of a striped LV that plain LVM has activated in shared mode. Plain LVM cannot load
# dm-snapshot beside them, and nodes that cannot take part are named.
# long
# subjects: snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/origins.sh"
. "$RIG_SRC/test/shell/lib/release.sh"
lvm=lvm.plain

on 1 $lvm lvcreate -y -an -i 2 -L 8M -n data vg
on_all $lvm lvchange -asy vg/data

echo "missing daemons"
daemon_stop 2 csnapd
check_refusal 1 'n2: csnapd is not running' lvcreate -s -n one -L 4M vg/data
daemon_stop 2 clvmd
daemon_stop 2 cmirrord
check_refusal 1 'clvmd is not running on n2' lvcreate -s -n one -L 4M vg/data
cluster_up
stack_is

load_start
snapshot_take 2 one

echo "plain LVM on an active node"
fails on 1 $lvm lvchange --refresh vg/data
fails on 1 $lvm lvchange --refresh vg/one
[ -z "$(on 1 dmsetup table --inactive vg-data)" ] || die "plain LVM has loaded a table"
stack_is one
load_verify

echo "plain LVM on an inactive node"
on 2 lvchange -aln vg/data
check_inactive vg/data 2
check_refusal 2 'locked by other host' $lvm lvchange -asy vg/data
check_refusal 2 'locked by other host' $lvm lvchange -y -asy vg/one
check_refusal 2 'locked by other host' $lvm lvchange -aey vg/data

echo "plain LVM comes first"
on_all lvchange -aln vg/data
on 2 $lvm lvchange -asy vg/data
check_refusal 1 'plain LVM' lvchange -asy vg/data
on 2 $lvm lvchange -an vg/data
on_all lvchange -asy vg/data
load_start
snapshot_check one

echo "plain lvremove takes no lock, so the nodes follow it"
on 1 $lvm lvremove -y vg/one || :
[ -z "$(snapshots_listed)" ] || on 1 $lvm lvremove -y --driverloaded n vg/one
wait_for 60 "the end of the snapshot's devices" stack_is
load_continues

echo "without snapshots, the LV and its lock are LVM's again"
snapshot_take 2 two
on 1 lvremove -y vg/two
stack_is
load_verify
on 2 $lvm lvchange -an vg/data
check_refusal 2 'locked by other host' $lvm lvchange -aey vg/data
on 2 $lvm lvchange -asy vg/data
on_all $lvm lvchange -an vg/data
on 2 $lvm lvremove -y vg/data
