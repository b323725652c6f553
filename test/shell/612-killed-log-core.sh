#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The log goes from disk to memory.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_from() { log_is disk; }
change_command() { echo lvconvert --mirrorlog core vg/data; }
change_table
