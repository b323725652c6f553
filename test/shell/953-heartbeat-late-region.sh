#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A region that is missing at the start, and returns for one node only, counts toward that node's
# majority. o2hb itself would not count it.
# long
# subjects: heartbeat
# rig: bare --nodes 2 --disks 6 --script-time 400
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

hb_create
hb_fail 3
hb_start
on_all dlm_tool join work
hb_settle
hb_restore 3 1
wait_for 30 "region 3 on node 1" hb_shows 1 '/hb3 active n1$'

for fault in fail hang; do
	echo "region 1 ${fault}s for node 1"
	"hb_$fault" 1 1
	hb_survives $((hb_dead_s + 10)) 1 2
	hb_restore 1 1
	hb_wait_region 1 'n1 n2'
done

echo "region 1 fails for both nodes, which leaves node 2 without a majority"
hb_fail 1
hb_wait_reset 2
hb_wait_log 1 'n2 failed and is fenced'
hb_survives 10 1
hb_shows 1 '^work running [0-9]+ n1$'

echo "the next O2CB cluster does not inherit a threshold of weeks"
on 1 dlm_tool leave work
hb_stop 1
on 1 'cd /sys/kernel/config/cluster; mkdir next; [ "$(cat next/heartbeat/dead_threshold)" -lt 100 ]'
on 1 rmdir /sys/kernel/config/cluster/next
