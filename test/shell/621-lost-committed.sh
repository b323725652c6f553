#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk dies when a change is committed, and no node has its new table yet.
# long
# subjects: arrays changes repair
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/lost.sh"

for part in 1 2 3; do
	mirror data 24M
	lost_in committed $part lvextend -L+4M vg/data
done
mirror data 24M
lost_in committed 3 lvconvert -b -m2 vg/data
mirror data 24M -m2
lost_in committed 1 lvconvert -R1m vg/data
mirror data 24M -m2
lost_in committed 1 lvconvert --mirrorlog core vg/data
for part in 1 4; do
	mirror data 24M -m2 --mirrorlog core
	lost_in committed $part lvconvert --mirrorlog disk vg/data
done
mirror data 24M
lost_in committed 2 lvchange -r 2048 vg/data
on 1 lvcreate -y -L24M -asy -n data vg
on_all lvchange -asy vg/data
lost_in committed 2 lvconvert -b -m1 vg/data
