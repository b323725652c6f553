#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk log becomes a mirrored log.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_from() {
	[ "$(get_lv 1 vg/data_mlog segtype)" = linear ] || insist lvconvert --mirrorlog disk vg/data
}
change_command() { echo lvconvert --mirrorlog mirrored vg/data; }
change_table
