#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A process dies while a snapshot is created or removed. All nodes end up with what the
# metadata says, no write fails, and no snapshot changes. CM_CELLS: "VICTIM:PHASE ..." (change.sh).
# long
# subjects: kills snapshots
# rig: trio --script-time 1500
. "$RIG_SRC/test/shell/lib/origin-kills.sh"

mirror data 8M
wait_sync vg/data
load_start
for kill in ${CM_CELLS:-commit1:suspended holder2:committed commit1:suspended holder2:committed \
	holder2:resumed clvmd1:suspended}; do
	killed "$kill"
done

echo "beside another snapshot"
snapshot_take 3 old
killed holder2:committed
killed holder1:suspended
load_verify
snapshots_remove
