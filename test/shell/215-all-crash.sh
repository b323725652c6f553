#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All nodes lose power at once under writes; stock lvm alone resyncs what is needed, then ours
# takes it over again.
# long
# subjects: cluster log
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
mirror data 32M
wait_sync vg/data
all_crash() {
	writers_start /dev/vg/data 3600 2048 100
	load_continues
	crash 1
	crash 2
	for n in 1 2; do bg_wait write$n > /dev/null || : ; done
	start 1
	start 2
	cluster_up
	vg_up
}
all_crash
# where nobody wrote: stock lvm knows nothing of our slots, so it copies everything
plant 1 vg/data_mimage_1 30
on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
wait_for 60 "sync by stock lvm" check_synced vg/data 1
writers_check 1 /dev/vg/data
check_legs vg/data 1
on 1 lvchange -asy vg/data
check_active vg/data "1 2"
check_synced vg/data 2
writers_check 2 /dev/vg/data

# and what stock lvm has changed by then: the log on disk is still of the shorter mirror
wait_sync vg/data
all_crash
on 2 lvextend -L+16M vg/data
on 2 lvchange -asy vg/data
check_active vg/data "1 2"
wait_sync vg/data
writers_check 2 /dev/vg/data
check_legs vg/data
