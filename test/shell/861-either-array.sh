#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each array in turn fails while both nodes read and write. Then one refuses writes, and recovers
# under load.
# long
# subjects: arrays
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

outage_mirror 64M
array_outage b
array_outage a

load_start
array_refuse_writes a
load_continues
legs_wait 'failed current'
mark_wait
load_continues
array_restore a
legs_wait 'current current'
load_continues
load_stop
healed_check
arrays_remove
