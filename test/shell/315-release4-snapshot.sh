#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All nodes of the fourth release have lost power. The current build keeps the contents of their
# mirrored snapshot, and notices a restored LUN by their checkpoint.
# long
# subjects: releases snapshots
# rig: pair-arrays --size 128M
. "$RIG_SRC/test/shell/lib/checkpoint.sh"
. "$RIG_SRC/test/shell/lib/recording.sh"

recording_load 2ae8b510 snapshot
legs_differ data
checkpoint_note
arrays_start '1 2' a b c

echo "== the checkpoint"
checkpoint_check

echo "== the snapshot, after a new exception from each node"
on_all lvchange -aay vg/data
legs_wait 'current current'
wait_sync vg/data
torn_settle data
for n in 1 2; do blocks_write $n data later $((1024 + n)) 1; done
mirror_check data
contents_check '1 2' snap
legs_wait 'current current' vg/snap
wait_for 60 "equal legs of the snapshot" check_legs vg/snap
wait_for 60 "clean metadata" metadata_is_clean
on 1 lvremove -qq -y vg/snap vg/single
recording_close a b c
