#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The log goes to another disk.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_command() {
	local to=/dev/ubdc
	! get_lv 1 vg/data_mlog devices | has $to || to=/dev/ubdd
	echo lvconvert --mirrorlog disk vg/data $to
}
change_table
