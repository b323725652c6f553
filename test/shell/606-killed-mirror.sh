#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A linear LV becomes a mirror.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_from() { legs_are 1; }
change_command() { echo lvconvert -b -m1 vg/data; }
change_table
