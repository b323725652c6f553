#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The random walk while node 2 lacks the kernel module, and thus without snapshots.
# long
# weight: 2
# rig: --cluster --disks 5 --size 48M --module 1,3 --token 10000 --script-time 10800
. "$RIG_SRC/test/shell/lib/walk.sh"

walk_random 80
