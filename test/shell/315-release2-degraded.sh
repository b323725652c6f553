#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All nodes of the second release have lost power. The current build starts on their heartbeat
# regions, refuses the stale leg, keeps the snapshot's contents, and copies only the missed regions.
# long
# subjects: arrays releases
# rig: bare --nodes 2 --two-node --disks 6 --size 128M
. "$RIG_SRC/test/shell/lib/outage.sh"
hb_threshold=$((35 * RIG_EMULATED))	# corosync must decide within a third of the dead time
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
. "$RIG_SRC/test/shell/lib/recording.sh"

recording_load 7047565 degraded
cp "$recording/cluster.conf" "$RIG_DIR"
arrays_start '1 2' a

echo "== only the witness files know that array a is stale"
check_refusal 1 'stale|not current|is current|out of date' lvchange -asy vg/data
check_inactive vg/data '1 2'

echo "== array b alone"
on_all dmsetup remove --retry a
array_restore b
on_all lvchange -aay vg/data
legs_wait 'failed current'
torn_settle data
contents_check '1 2' data
for n in 1 2; do blocks_write $n data later $((n * 1024 + 64)) 64; done
contents_check '1 2' old

echo "== array a returns"
arrays_return 0 16384 a data
contents_check '1 2' old
on 1 lvremove -qq -y vg/old
on_all '! dmsetup ls | grep -E "^vg-(old|data-real)"'
