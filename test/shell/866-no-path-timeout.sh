#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# no_path_timeout turns a multipath map that queues into a failed leg, but never the last current
# one. The map queues again afterwards, even if clvmd was killed in between.
# long
# subjects: arrays san
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

path() { on_all dmsetup message "$2" 0 "$1_path" "/dev/mapper/path-$2"; }
queues() { on_all "dmsetup table $1 | grep -q queue_if_no_path"; }
clvmd_kill() { on_all 'pkill -KILL -x "clvmd|cm-worker"; while pidof -q clvmd; do sleep .1; done'; }

# The arrays are maps from the start. Under a running mirror, a new map would be another LUN.
array_restore() {
	array_target "path-$1" "linear /dev/ubd$1 $array_offset"
	array_target "$1" "multipath 3 queue_if_no_path queue_mode bio 0 1 1 \
		round-robin 0 1 1 /dev/mapper/path-$1 1"
}

on_all "echo 'devices { global_filter = [ \"r|/path-|\" ] }' > /etc/lvm/lvmlocal.conf"
outage_mirror 32M
load_start

echo "by default, I/O waits"
path fail a
sleep 5
queues a
path reinstate a
load_continues
legs_are 'current current'

clvmd_kill
conf_set '1 2' 'no_path_timeout = 6'
on_all clvmd

echo "all paths are lost, and return one by one"
path fail a
path fail b
sleep 15
on_all 'for map in b a; do
	dmsetup message $map 0 reinstate_path /dev/mapper/path-$map; sleep 2; done'
load_continues
! grep 'failing its I/O' "$RIG_DIR"/log/syslog-* || die "the later map got no time to return"

echo "one map stays away"
path fail a
load_continues
legs_wait 'failed current'
mark_wait

echo "the last current leg keeps queueing"
path fail b
sleep 12
queues b
path reinstate b
load_continues

clvmd_kill
path reinstate a
fails queues a
conf_set '1 2'
on_all clvmd
wait_for 30 "queueing on a" queues a
load_stop
healed_check
arrays_remove
on_all 'dmsetup remove --retry path-a path-b && : > /etc/lvm/lvmlocal.conf'
