#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A leg and its log move to another array, and the mirror is extended, while both nodes write.
# subjects: changes pvmove
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

arrays_vg a b c
on 1 lvcreate -y -m1 -L 28M -n data vg /dev/mapper/{a,b}
move_fill
load_start
wait_sync vg/data
moves 'c b c b' /dev/mapper/{a,c}
check_filled 2
on 2 lvextend -L +4M vg/data
on_all '[ "$(blockdev --getsize64 /dev/vg/data)" = $((32 << 20)) ]'
writers_finish
healed_check
arrays_remove
