#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A snapshot of a mirror that both nodes write is one instant, and a merge rolls back to it.
# subjects: snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/origins.sh"

outage_mirror 8M
load_start
snapshot_take 1 snap
[ "$(get_lv 1 vg/snap_mimage segtype)" = mirror ] || die "the snapshot is not mirrored"
load_verify
snapshot_check snap
[ "$(on 2 "$(sum_command data)")" != "${snapshot_sums[snap]}" ] || die "the origin has not changed"

on 2 lvconvert --merge vg/snap
wait_for 60 "the end of the merge" stack_is
snapshot_sums[data]=${snapshot_sums[snap]}
snapshot_check data
check_legs vg/data
arrays_remove
