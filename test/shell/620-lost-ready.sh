#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk dies when a change has been tried, and some nodes have suspended the mirror.
# long
# subjects: arrays changes repair
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/lost.sh"

for part in 1 2 3; do
	mirror data 24M
	lost_in ready $part lvextend -L+4M vg/data
	mirror data 24M
	lost_in ready $part lvconvert -b -m2 vg/data
done
