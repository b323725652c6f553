#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-dlmd stops while a region fails or hangs, and no node is reset. A join of a hung region
# ends. The kernel still resets a node without watchdog and daemon whose regions hang.
# long
# subjects: heartbeat
# rig: bare --nodes 2 --disks 6 --script-time 700
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

hb_create
hb_start
hb_settle
hb_hang 4 2
bg 2 join cmirrorctl region join /dev/mapper/hb4

echo "node 1 stops while a region hangs"
hb_hang 3
on 1 pkill -x cmirror-dlmd
wait_for 10 "the leave" hb_shows 2 '^n1 0 left$'
hb_survives $((hb_dead_s + 10)) 1 2
hb_wait_log 1 'hb3 does not respond'
hb_restore 3
wait_for 15 "the daemon's exit" on 1 '! pgrep -x cmirror-dlmd'
on 1 test ! -e /sys/kernel/config/cluster/rig
hb_start 1
hb_wait_region 3 'n1 n2'
hb_settle

wait_for 20 "the end of the join" grep -q 'hb4 does not respond' "$RIG_DIR/log/bg-join"
hb_restore 4 2

echo "node 1 stops and starts while a region fails"
hb_fail 3
hb_stop 1
hb_shows 2 '^n1 0 left$'
hb_survives $((hb_dead_s + 10)) 1 2
on 1 "cmirror-dlmd --no-watchdog $hb_devices"
hb_restore 3
hb_wait_region 3 'n1 n2'

echo "node 1 loses its daemon, and then its regions hang"
on_all dlm_tool join work
hb_settle
on 1 pkill -KILL -x cmirror-dlmd
hb_forget_logs
for region in 1 2 3; do hb_hang $region 1; done
hb_wait_log 2 'n1 failed and is fenced'
node_gone 1 || die "node 1 runs, and counts as fenced"
hb_survives 0 2
