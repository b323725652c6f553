#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All is copied anew, and nothing committed.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_command() { echo lvchange -y --resync vg/data; }
phases_of() { echo prepared:0 suspended:0 suspended:50 resumed:0; }
change_table
