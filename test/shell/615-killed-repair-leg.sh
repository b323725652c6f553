#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A lost leg is replaced.
# long
# subjects: changes kills latency repair
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
table_lost=2
change_from() { log_is_mirrored; }
change_command() { echo lvconvert -b -y --repair vg/data; }
change_table
