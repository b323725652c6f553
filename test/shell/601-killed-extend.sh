#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirror gets longer.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_from() {
	[ "$(data_has seg_size_pe)" = 10 ] || insist lvresize -y -l10 vg/data
	wait_sync vg/data
}
change_command() { echo lvextend -L+4M vg/data; }
change_table
