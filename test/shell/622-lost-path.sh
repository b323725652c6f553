#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# One node loses its path to the only good leg when a change is committed. It waits, and no
# repair removes that leg. It continues on the new leg when the others have synchronized that.
# long
# subjects: arrays changes repair
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/lost.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

part_dies() { on 3 mv /dev/ubda /dev/.ubda; }

resync_compare 0
throttle 1
on 1 lvcreate -y -L160M -asy -n data vg /dev/ubda
on_all lvchange -asy vg/data
writers_start /dev/vg/data 600 2048 100
lost_when_committed 1 lvconvert -b -m1 -R128k vg/data
fails bg_wait change 60 || die "nobody has said that node 3 waits"
load_continues '1 2'
check_refusal 3 'sees the disk of' lvconvert -f --repair vg/data
[ "$(data_has stripes)" = 2 ] || die "the only good leg is gone"
throttle 100
wait_for 120 "node 3 to go on" has_settled
load_continues
on 3 mv /dev/.ubda /dev/ubda
conditions_wait 'current current'
writers_stop /dev/vg/data
wait_sync vg/data
check_legs vg/data
