#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Discards go to all legs, past the log (cmirror(7)), while a node writes elsewhere; what is
# written there afterwards is on all legs.
# long
# subjects: commands
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

mirror data 32M
wait_sync vg/data
written /dev/vg/data
on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M seek=20 count=12 oflag=direct status=none
writers_start /dev/vg/data 20 1500 50 2	# 6 to 12 MiB
for ((i = 0; i < 10; i++)); do
	on 1 blkdiscard -f -o 20M -l 12M /dev/vg/data
	on 2 blkdiscard -f -o 24M -l 4M /dev/vg/data
done
left=$(on 1 "set -o pipefail
	dd if=/dev/vg/data bs=1M skip=24 count=1 iflag=direct status=none |
	tr -d '\\0' | wc -c")
[ "$left" = 0 ] || die "nothing was discarded"
writers_wait 60
writers_check 1 /dev/vg/data
kept /dev/vg/data
on 2 dd if=/dev/urandom of=/dev/vg/data bs=1M seek=20 count=12 oflag=direct status=none
check_synced vg/data
check_legs vg/data
