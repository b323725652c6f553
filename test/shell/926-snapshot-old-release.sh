#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node with the first release, or with its module, is named when a snapshot is refused, and cannot
# activate an origin.
# long
# release 47986ff
# subjects: releases snapshots
# rig: bare --module all --nodes 2 --two-node
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

version_copy 2 release
cluster_up
vg_up
on 1 lvcreate -y -an -L 8M -n data vg
on_all lvchange -asy vg/data
check_refusal 1 'n2 runs an older release' lvcreate -s -n snap -L 4M vg/data

clvmd_switch() {
	daemon_stop 2 clvmd
	version_copy 2 "$1"
	on 2 clvmd
	wait_for 30 "clvmd on node 2" on 2 cmirrorctl status
}

clvmd_switch current
check_refusal 1 'n2: snapshots need the kernel module' lvcreate -s -n snap -L 4M vg/data
on 2 lvchange -an vg/data
on 1 lvcreate -s -n snap -L 4M vg/data
check_refusal 2 'snapshots need the kernel module' lvchange -asy vg/data

clvmd_switch release
check_refusal 2 'locked by other host' lvchange -asy vg/data
check_inactive vg/data 2
