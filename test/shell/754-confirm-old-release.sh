#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A coordinator of the first release cannot take confirm-off: the command says so. When a current
# node coordinates, recovery completes beside that release.
# long
# release 47986ff
# subjects: cluster health releases
# rig: bare --module 1 --nodes 2 --two-node
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

cluster_up
vg_up
log_format 1
mirror data 8M
wait_sync vg/data
bg 2 writer 'while dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct status=none
	do touch /run/written; sleep 0.2; done'
wait_for 30 'a write' on 2 test -e /run/written
on 2 'echo torn | dd of=/dev/mapper/vg-data_mimage_1 bs=4k seek=1 conv=sync,nocreat oflag=direct'
pause 2
power_cycle
bg_wait writer || :
log_format 2	# removes the key, which that release rejects
version_copy 1 release
on 2 'tr -d - < /proc/sys/kernel/random/uuid > /etc/machine-id'
cluster_up
vg_up
check_version 1 release release
for n in 1 2; do on $n lvchange -aly vg/data; done

ctl_wait 2 '[.coordinator, .resync.wait_cause]' '[1,"machine-replaced"]'
ctl_says 2 1 'not confirmed on n1: it runs an older release' confirm-off 2
ctl_must 2 .resync.wait_cause machine-replaced

on 1 lvchange -aln vg/data
on 1 lvchange -aly vg/data
for n in 2 1; do ctl_wait $n .health in-sync 60; done
check_legs vg/data
