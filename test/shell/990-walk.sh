#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The random walk of commands and faults, with a new seed; see doc/internals/walk.md.
# long
# subjects: latency walk
# rig: trio-arrays --disks 5 --size 48M --script-time 10800
. "$RIG_SRC/test/shell/lib/walk.sh"

walk_random 80
