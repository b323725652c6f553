#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The random walk in a VG with an I/O deadline, where many faults are arrays that stall.
# long
# subjects: stalls walk
# rig: trio-arrays --disks 5 --size 48M --script-time 10800
. "$RIG_SRC/test/shell/lib/walk.sh"

walk_random 80 --deadline 10
