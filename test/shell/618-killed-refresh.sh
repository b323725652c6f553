#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A refresh, which goes from node to node and commits nothing.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_verb=refresh
change_command() { echo lvchange --refresh vg/data; }
phases_of() { [ "$1" = commit1 ] || echo prepared:0 suspended:0 resumed:0; }
change_table
