#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A leg is split off.
# long
# subjects: changes kills latency
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/table.sh"
change_from() {
	[ -z "$(get_lv 1 vg/part lv_name)" ] || on 1 lvremove -y vg/part
	legs_are 3
}
change_command() { echo lvconvert --splitmirrors 1 --name part vg/data; }
change_table
