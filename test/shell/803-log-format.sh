#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An active mirror changes its log format in both directions, without a resync.
# long
# subjects: arrays log
# rig: pair-arrays --module 1
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

leg=/dev/mapper/vg-data_mimage
marker_put() { on 1 "echo $1 | dd of=${leg}_1 bs=4k seek=3072 conv=sync oflag=direct"; }
has_marker() { on 1 "dd if=${leg}_$1 bs=4k skip=3072 count=1 iflag=direct | grep -qa first"; }

arrays_vg a b c
log_format 1
on 1 lvcreate -y -m1 --mirrorlog disk -L 16M -n data vg /dev/mapper/{a,b,c}
wait_sync vg/data
format_is 1
writers_start /dev/vg/data 600 256 10
marker_put first
old_table=$(on 2 dmsetup table vg-data | sed 's/ mirror cmirror-/ cmirror cmirror-/')

echo "== the upgrade waits for every configured node"
on 2 lvchange --refresh vg/data
on 2 'pkill -x clvmd; while pgrep -x clvmd; do sleep 0.2; done'
log_format 2
sleep 10
fails grep -q 'changing to log format' "$RIG_DIR/log/syslog-1"
on 2 clvmd
wait_for 60 "the upgrade" format_is 2
conditions_wait 'current current'

echo "== a node that an interrupted change has left with the old format catches up"
on 2 pkill -TERM -x verify
writers_wait 60 2
on 2 "dmsetup suspend --noflush vg-data && dmsetup load vg-data --table '$old_table' &&
	dmsetup resume --noflush --noudevsync vg-data"
on 2 lvchange --refresh vg/data || :	# the monitor's refresh may come first
wait_for 60 "the format of node 1" format_is 2
has 'being switched to the log format of the other nodes' "$RIG_DIR/log/syslog-2"
conditions_wait 'current current'
writers_check 2 /dev/vg/data

echo "== a node that joins uses the format of the others"
log_format 1
on 2 'lvchange -aln vg/data && lvchange -aly vg/data'
format_is 2
has_marker 1
fails has_marker 0

echo "== a degraded mirror stays on format 2"
array_fail a
conditions_wait 'failed current'
on 2 lvchange --refresh vg/data
format_is 2
array_restore a
conditions_wait 'current current'
wait_for 60 "metadata without a missing PV" check_stock vg

echo "== a refresh returns to format 1"
marker_put second	# the leg has no log copy, so its return has copied the first
on 2 lvchange --refresh vg/data
format_is 1
on 1 pkill -TERM -x verify
writers_wait 60 1
writers_check 2 /dev/vg/data
wait_sync vg/data
fails check_legs vg/data	# a resync would have copied or overwritten the marker
block_write 1 equal
check_legs vg/data
arrays_remove
