#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An active mirror changes its log format in both directions, without a resync.
# long
# rig: --nodes 2 --two-node --token 10000 --cluster --module 1
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

arrays_vg a b c
log_format 1
on 1 lvcreate -y -m1 --mirrorlog disk -L 16M -n data vg /dev/mapper/{a,b,c}
wait_sync vg/data
format_is 1
writers_start /dev/vg/data 600 256 10
on 1 "echo marker | dd of=/dev/mapper/vg-data_mimage_1 bs=4k seek=3072 conv=sync oflag=direct"

echo "== the upgrade waits for every configured node"
on 2 lvchange --refresh vg/data
on 2 'pkill -x clvmd; while pgrep -x clvmd; do sleep 0.2; done'
log_format 2
sleep 10
fails grep -q 'changing to log format' "$RIG_DIR/log/syslog-1"
on 2 clvmd
wait_for 60 "the upgrade" format_is 2
conditions_wait 'current current'

echo "== a node that joins uses the format of the others"
on 2 pkill -TERM -x verify
writers_wait 60 2
log_format 1
on 2 'lvchange -aln vg/data && lvchange -aly vg/data'
format_is 2

echo "== a degraded mirror stays on format 2"
array_fail a
conditions_wait 'failed current'
on 2 lvchange --refresh vg/data
format_is 2
array_restore a
conditions_wait 'current current'
wait_for 60 "metadata without a missing PV" check_stock vg

echo "== a refresh returns to format 1"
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
