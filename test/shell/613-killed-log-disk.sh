#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The log goes from memory to disk.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_from() { log_is core; }
change_command() { echo lvconvert --mirrorlog disk vg/data; }
change_table
