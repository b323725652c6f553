#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Inactive on one node: the other writes on; active again it is in sync and sees what it wrote.
# long
# subjects: activation
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
mirror data 32M
wait_sync vg/data
on 2 lvchange -aln vg/data
check_inactive vg/data 2
check_active vg/data 1
seed=$SRANDOM
on 1 verify write --dev /dev/vg/data --seed $seed --area 0:1024 --seconds 3 --rate 200 \
	> "$RIG_DIR/journal"
on 2 lvchange -aly vg/data
check_active vg/data "1 2"
check_synced vg/data 2
on 2 verify check --dev /dev/vg/data --seed $seed --area 0:1024 --from /host/journal
# deactivated everywhere by any node, and back
on 2 lvchange -an vg/data
check_inactive vg/data "1 2"
on 1 lvchange -ay vg/data
check_active vg/data "1 2"
check_synced vg/data 1
check_legs vg/data
