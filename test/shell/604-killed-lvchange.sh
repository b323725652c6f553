#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Another readahead, which goes the way of a permission and lets the writers go on.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_command() { echo lvchange -r $((1024 + 8 * SECONDS)) vg/data; }
change_table
