#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A thin pool follows its writers, and keeps each flushed write when a daemon, an array or its owner
# fails.
# long
# subjects: thin activation cluster kills
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/thin.sh"

# shellcheck disable=SC2034 # writers_start reads it
writers_flush=1
disk=/dev/vg/disk

arrays_vg a b
on 1 lvcreate -T -m1 -L 64M -V 1G -n disk vg/web
fill 1 disk source

echo '== a migration'
check_refusal 2 'locked by other host' lvchange -asy vg/disk
on 1 lvchange -asy vg/disk
get_table 2 vg/disk | has thin-standby
pool_runs_on web 1
holds 2 disk source
pool_runs_on web 2
fill 2 disk destination
on 2 lvchange -aey vg/disk
holds 2 disk destination
is_active_on web_tdata 2

echo '== two writers take turns, also while clvmd is killed'
on 2 'lvchange -asy vg/disk && blkdiscard -f /dev/vg/disk'
writers_start $disk 3600 1024 50
load_continues
for n in 1 2; do
	on "$n" 'pkill -KILL -o -x clvmd; while pgrep -x -f clvmd; do sleep 0.1; done; clvmd'
	load_continues
done
alarm_kinds_wait 1 pool-contended

echo '== and while an array is away'
array_fail a
load_continues
legs_wait 'failed current' vg/web_tdata
array_restore a
legs_wait 'current current' vg/web_tdata
legs_wait 'current current' vg/web_tmeta
writers_finish 2

echo '== the owner crashes'
on 2 udevadm settle
load_continues 1
pool_runs_on web 1
crash_fenced 1
load_lost 1
writers_check 2 $disk
pool_runs_on web 2
arrays_boot 1 a b
on 2 lvchange -an vg/disk
pool_check web
on 1 lvchange -ay vg/disk
writers_check 1 $disk
on 1 lvremove -y vg/web
pools_are_gone
arrays_remove
