#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A leg and its log copy move under GFS2, with every victim in every phase.
# long
# subjects: kills pvmove
# rig: trio-arrays --script-time 6000
. "$RIG_SRC/test/shell/lib/move-kills.sh"

arrays_vg a b c
on 1 lvcreate -y -m1 -L80M -n data vg /dev/mapper/{a,b}
wait_sync vg/data
move_kills
wait_sync vg/data
check_legs vg/data
arrays_remove
