#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Regions of another size.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_command() {
	get_table 1 vg/data | has ' 1024 ' && echo lvconvert -R 1m vg/data ||
		echo lvconvert -R 512k vg/data
}
change_table
