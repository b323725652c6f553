#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirror gets another name.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_command() { echo lvrename vg/data other; }
change_table
