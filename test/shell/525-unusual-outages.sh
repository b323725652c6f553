#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Outages at unusual moments keep the data: a mirrored store that has only its stale leg when its
# origin starts, and the loss of all arrays between a commit and the new log.
# long
# subjects: arrays changes snapshots
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/modes.sh"

has_logged() { grep -q "$1" "$RIG_DIR/log/syslog-1"; }

arrays_vg a b c d
on 1 lvcreate -y -m1 -L 8M -n data vg /dev/mapper/{a,b}
on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M count=8 oflag=direct status=none
wait_sync vg/data
sum=$(half_sum_of data)

echo "== the store cannot start, and nothing of its mirror is left"
on 1 lvcreate -s -m1 -L 4M -n snap vg/data /dev/mapper/{c,d}
legs_wait 'current current' vg/snap
on 1 cmirrorctl leg offline /dev/mapper/c
on 1 dd if=/dev/vg/data of=/dev/vg/data bs=64k count=1 iflag=direct oflag=direct status=none
on 1 lvchange -y -an vg/data
array_fail d
on 1 lvchange -y -asy vg/data
has_logged 'the store of vg/snap is out of reach'
on 1 '! dmsetup ls | grep -e snap_mimage -e snap_mlog'
same "$(half_sum_of data)" "$sum" "the origin"
array_restore d
on 1 lvremove -y vg/snap
wait_for 60 "clean metadata" metadata_is_clean

echo "== all arrays fail right after a commit"
on 1 "for array in ${arrays[*]}; do dmsetup load \$array --table '0 $array_sectors error'; done"
# clvmd could open the new log while dmsetup sleeps.
bg 1 outage env ATPHASE_PV=/dev/mapper/d chrt -f 1 atphase vg-data committed sh -c \
	"pkill -STOP -x 'clvmd|cm-worker'
	dmsetup resume --noflush --nolockfs --noudevsync ${arrays[*]}
	pkill -CONT -x 'clvmd|cm-worker'"
wait_for 10 "the watcher" on 1 pgrep -x atphase
bg 1 extension lvextend -L 16M vg/data
bg_wait outage
# The leader or the part of this node meets the outage, whichever reads next.
wait_for 60 "another attempt" has_logged 'stays suspended \(everywhere\|here\), trying again'
for array in "${arrays[@]}"; do array_restore "$array"; done
bg_wait extension 120
same "$(on 1 blockdev --getsize64 /dev/vg/data)" $((16 << 20)) "the size"
same "$(half_sum_of data)" "$sum" "the extended mirror"
legs_wait 'current current'
wait_sync vg/data
check_legs vg/data
arrays_remove
