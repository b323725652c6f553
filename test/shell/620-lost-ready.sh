#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk dies when a change has been tried, and some nodes have suspended the mirror.
# long
# subjects: arrays changes repair
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/lost.sh"

lost_table ready \
	'-m1: resumes '{1,2}{' lvextend -L+4M',' lvconvert -b -m2'} \
	'-m1 --mirrorlog disk: '{'resumes 1','waits 3'}{' lvextend -L+4M',' lvconvert -b -m2'} \
	'-m1 --mirrorlog core: resumes '{1,2}' lvextend -L+4M'
