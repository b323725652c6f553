#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# One node loses its path to the only good leg when a change is committed.
# long
# subjects: arrays changes repair
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/lost.sh"

part_dies() { on 3 mv /dev/ubda /dev/.ubda; }

on 1 lvcreate -y -L24M -asy -n data vg /dev/ubda
on_all lvchange -asy vg/data
writers_start /dev/vg/data 600 2048 100
lost_when_committed 1 lvconvert -b -m1 vg/data
fails bg_wait change 60 || die "nobody has said that node 3 waits"
check_refusal 3 'sees the first leg' lvconvert -f --repair vg/data
on 3 mv /dev/.ubda /dev/ubda
wait_for 60 "node 3 to go on" has_settled
writers_stop /dev/vg/data
wait_sync vg/data
check_legs vg/data
