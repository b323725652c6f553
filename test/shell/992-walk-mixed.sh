#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The random walk while node 2 lacks the kernel module, and thus without snapshots.
# long
# subjects: latency walk
# rig: trio-arrays --disks 5 --size 48M --module 1,3 --script-time 10800
. "$RIG_SRC/test/shell/lib/walk.sh"

walk_random 80
