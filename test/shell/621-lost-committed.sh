#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk dies when a change is committed, and no node has its new table yet.
# long
# subjects: arrays changes repair
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/lost.sh"

lost_table committed \
	'-m1: resumes '{1,2}' lvextend -L+4M' \
	'-m1 --mirrorlog disk: '{'resumes 1','waits 3'}' lvextend -L+4M' \
	'-m1: resumes 3 lvconvert -b -m2' \
	'-m2: resumes 1 lvconvert -R1m' \
	'-m2: waits 1 lvconvert --mirrorlog core' \
	'-m2 --mirrorlog core: '{'resumes 1','waits 4'}' lvconvert --mirrorlog disk' \
	'-m1 --mirrorlog '{core,disk}': resumes '{1,2}' lvconvert --mirrorlog mirrored' \
	'-m1: resumes 2 lvchange -r 2048' \
	'-asy: resumes 2 lvconvert -b -m1'
