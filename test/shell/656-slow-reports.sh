#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Nodes whose reports always take longer than the view waits: health waits for them, or uses a
# recent report until the node has news, and a node that is cut off is still fenced.
# long
# subjects: arrays cluster health
# rig: pair-arrays
# breaks its node
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"
cache=/run/cmirror/inventory/records

# reports_take NODES SECONDS: the worker reads that file, which is now a pipe.
reports_take() { on_each "$1" "echo $2 > /run/delay"; }
health_says() { on 1 'cmirrorctl health --cluster || :' | tee /dev/stderr | has -E "$1"; }
is_brought_up() { view_is 1 'verdict, .nodes[1].age_seconds > 0' 'ok true'; }

outage_mirror 16M
on 1 cmirrorctl policy vg --fence-after 20
view_wait 1 'verdict, .vgs[].fence_after' 'ok 20'
reports_take '1 2' 0
on_all "mkfifo /run/pipe && touch $cache && mount --bind /run/pipe $cache"
for n in 1 2; do
	bg $n "delay$n" 'while :; do { sleep "$(cat /run/delay)"; } > /run/pipe; sleep 0.2; done'
done

echo '== health waits'
reports_take '1 2' 3
wait_for 30 'a healthy cluster' health_says '^CMIRROR OK'

echo '== a recent report stands in, with its age'
reports_take 1 0
reports_take 2 10
wait_for 30 'a recent report in the view' is_brought_up
wait_for 30 'and in health' health_says '^CMIRROR OK.*n2 is busy, and its report is [0-9]+ s old'

echo '== but not after a fault'
array_fail b 2
wait_for 30 'the probe' on 2 grep -q unreachable /run/cmirror/inventory/probes
view_is 1 '.health != "ok", .nodes[1].reason' 'true too busy to report in time'

echo '== node 2 is cut off'
reports_take '1 2' 5
array_fail a 2
wait_for 120 'the fencing of node 2' fenced 2
on 1 umount -l $cache
legs_wait 'current current'
arrays_remove
