#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The only log is lost, and is repaired.
# long
# subjects: changes kills latency repair
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
table_lost=3
# A copy of a mirrored log would share its disk with a leg.
change_from() { log_is core; log_is disk; }
change_command() { echo lvconvert -b -y --repair vg/data; }
change_table
