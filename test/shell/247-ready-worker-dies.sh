#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A worker has said that it is ready for a change, and dies: the change is refused for that reason,
# and nobody's writers wait for a time-out.
# long
# subjects: changes latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

# The one with the VG's lock is started when all are ready.
mirror data 40M
wait_sync vg/data
writers_start /dev/vg/data 300 2048 20
bg 1 victim 'renice -n -20 $$
	until pkill -STOP -f "^clvmd --worker commit"; do sleep 0.01; done
	pkill -KILL -f "^clvmd --worker change"
	pkill -CONT -f "^clvmd --worker commit"'
check_refusal 1 'n1: the worker died' lvextend -L+4M vg/data
bg_wait victim
step lvextend -L+4M vg/data
writers_good /dev/vg/data

# One dies with the mirror suspended, before the leader's own node has said that it has done so.
suspended=$(said_count 2 'change vg/data: done')
ready_held lvextend -L+4M vg/data
on 1 'pkill -STOP -f "^clvmd --worker change"'
ready_release
wait_for 60 "node 2 to suspend it" said_more 2 'change vg/data: done' "$suspended"
worker2_signal KILL
sleep 1
on 1 'pkill -CONT -f "^clvmd --worker change"'
fails bg_wait change 120
has 'n2: the worker died; clvmd resumes' "$RIG_DIR/log/bg-change" || die "it is not told why"
wait_for 60 "the next change" on 1 lvextend -L+4M vg/data
check_tables vg/data

# The leader's cmirrord dies when it is ready: it is not clvmd that is to be started. With the stock
# client lvm itself waits for it.
if [ "$(get_status 1 client)" = kmod ]; then
	ready_held lvextend -L+4M vg/data
	on 1 'kill -KILL $(cat /run/cmirrord.pid)'
	ready_release
	fails bg_wait change 120
	has 'cmirrord is not running' "$RIG_DIR/log/bg-change" || die "another daemon is blamed"
	cluster_up
fi
writers_check 1 /dev/vg/data
