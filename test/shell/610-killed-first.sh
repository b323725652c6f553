#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The first leg goes.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_from() { legs_are 3; }
change_command() { echo lvconvert -m1 vg/data "$(first_pv 1 vg/data)"; }
change_table
