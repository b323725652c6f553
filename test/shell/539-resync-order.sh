#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A new mirror's first copy rests while a degraded mirror is rebuilt, but not below resync_min_rate.
# long
# subjects: arrays module
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
conf=/etc/cmirror/cmirror.conf
max_copies=/sys/module/dm_log_cmirror/parameters/max_copies
regions=56

daemon_restart() {
	on 1 'pkill -KILL -x cmirrord; while pidof -q cmirrord; do sleep 0.1; done; cmirrord'
}
synced() { on 1 dmsetup status "vg-$1" | sed -E 's|.* ([0-9]+)/[0-9]+ .*|\1|'; }
has_begun() { (($(synced data) > 0)); }
is_rebuilt() { sleep 0.3 && [ "$(synced data)" = $regions ]; }

# Sets $copied to the regions that a new mirror copies during a rebuild of all of vg/data.
race() {
	local lv
	for lv in data new; do mirror $lv $((2 * regions))M -R 2M --nosync; done
	on 1 'cmirrorctl resync pause && lvchange -y --resync vg/new'
	on 1 cmirrorctl leg offline /dev/mapper/b vg/data
	on 1 dd if=/dev/zero of=/dev/vg/data bs=2M count=$regions oflag=direct status=none
	on 1 cmirrorctl leg online /dev/mapper/b vg/data
	legs_wait 'current rebuilding'
	# With one region at a time, this delay of reads sets the pace, and not the processor.
	array_target a "delay /dev/ubda $array_offset 300 /dev/ubda $array_offset 0"
	on 1 cmirrorctl resync resume vg/data
	wait_for 60 "the start of the rebuild" has_begun
	on 1 cmirrorctl resync resume vg/new
	wait_for 90 "the rebuild" is_rebuilt
	copied=$(synced new)
	echo "the new mirror has copied $copied regions"
	array_restore a
	wait_sync vg/new
	wait_for 60 "clean metadata" metadata_is_clean
	on 1 lvremove -qq -y vg
}

usual_copies=$(on 1 cat $max_copies)
on 1 "echo 1 > $max_copies"
arrays_vg a b
race
((copied < regions / 2)) || die "the new mirror has not rested"

on 1 "mkdir -p ${conf%/*} && echo 'resync_min_rate = 10000' > $conf"
daemon_restart
race
((copied >= regions / 2)) || die "the new mirror has rested despite the minimum rate"

on 1 "rm $conf && echo $usual_copies > $max_copies"
daemon_restart
arrays_remove
