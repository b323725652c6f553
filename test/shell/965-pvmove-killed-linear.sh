#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A linear LV moves under GFS2, with every victim in every phase.
# long
# subjects: kills pvmove
# rig: trio-arrays --script-time 6000
. "$RIG_SRC/test/shell/lib/move-kills.sh"

arrays_vg a b c
on 1 lvcreate -y -an -Zn -L80M -n data vg /dev/mapper/a
on_all lvchange -asy vg/data
# The disk may fail just after the commit, and then it has the only copy.
move_kills '^finish:disk'
on_all lvchange -an vg/data
arrays_remove
