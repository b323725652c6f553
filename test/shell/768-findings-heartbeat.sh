#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about the heartbeat or a RAID LV has one severity, and its advice ends it.
# long
# subjects: health heartbeat
# rig: bare --nodes 2 --two-node --disks 6 --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/heartbeat.sh"
. "$RIG_SRC/test/shell/lib/findings/arrays.sh"

heartbeat_prepare
findings_run heartbeat pv_marked_missing heartbeat_lost
