#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# o2hb's own timeout. A node without a watchdog depends on it, and so admits only nodes that O2CB
# knows. Unused lockspace regions do not count toward it.
# long
# subjects: heartbeat
# rig: bare --nodes 2 --disks 6 --script-time 400
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

nodes=/sys/kernel/config/cluster/rig/node
daemon="cmirror-dlmd --no-watchdog $hb_devices /dev/mapper/hb4"

hb_create
on 1 cmirrorctl region create --lockspace unused /dev/mapper/hb4

echo "node 1 does not start if O2CB refuses node 2"
hb_says 1 "strace -f -o /dev/null -P $nodes/n2/num -e inject=write:error=ENOMEM \
	timeout $((20 * RIG_SLOW)) $daemon --foreground 2> /tmp/error; echo status \$?" '^status 1$'
hb_says 1 'cat /tmp/error' 'cannot write .*/n2/num'
on 1 test ! -e $nodes

echo "node 2 is added later, and joins only when O2CB on node 1 has accepted it"
on 1 "sed -i '7,\$d' /etc/ocfs2/cluster.conf && $daemon"
on 1 "mkdir $nodes/other && echo ${RIG_NET}2 > $nodes/other/ipv4_address &&
	cp /host/cluster.conf /etc/ocfs2 && pkill -HUP -x cmirror-dlmd"
hb_wait_log 1 'cannot write .*/n2/ipv4_address'
bg 2 start "$hb_command /dev/mapper/hb4"
sleep 20
hb_shows 1 '^n2 1 absent$'
on 1 rmdir $nodes/other
hb_wait_region 4 'n1 n2'
hb_says 1 "cat $nodes/n2/num" '^1$'

echo "an array with a cluster region and the lockspace region hangs for both nodes"
hb_settle
hb_hang 1
hb_hang 4
hb_survives $((hb_dead_s + 10)) 1 2
on_all dlm_tool join work
hb_restore 1
hb_restore 4
hb_wait_region 4 'n1 n2'
on_all dlm_tool join unused
