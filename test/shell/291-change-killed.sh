#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Somebody dies while a mirror is suspended for a change: the leader's clvmd, the leader, the worker
# that holds the mirror on another node. The 6xx have every phase and every victim.
# long
# rig: --disks 4 --script-time 1200
. "$RIG_SRC/test/shell/lib/table.sh"
change_command() { echo lvconvert -b -m$((4 - $(data_has stripes))) vg/data; }
CM_VICTIMS="clvmd1 holder2 leader" CM_PHASES=suspended:100 change_table
