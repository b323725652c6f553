#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A release that knows no holds keeps the deadline off, also if it joins later.
# long
# release 2ae8b510
# subjects: releases stalls
# rig: bare --module all --nodes 2 --two-node --disks 4 --size 100M
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/release.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

clvmd_replace() {
	daemon_stop 2 clvmd
	version_copy 2 "$1"
	on 2 'clvmd && clvmd --await-quorum'
}

cluster_up
outage_mirror 8M
on 1 cmirrorctl policy vg --io-deadline $deadline_s
guards_wait 4

clvmd_replace release
guards_wait 0 1
wait_for 30 "the warning" check_refusal 1 'runs a release before 0.4.0' cmirrorctl health
check_refusal 1 'runs a release before 0.4.0' cmirrorctl policy vg --io-deadline 20

clvmd_replace current
guards_wait 4
wait_for 30 "good health" on_all cmirrorctl health
arrays_remove
