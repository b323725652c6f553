#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A change while daemons are away, or back too early: nobody is left with another table, nor with a
# suspended mirror.
# long
# subjects: changes
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
running() { on_all dmsetup info -c --noheadings -o suspended vg-data; }
none_suspended() { ! running | has Suspended; }

mirror data 24M
wait_sync vg/data
writers_start /dev/vg/data 600 1024 50

# Both daemons of node 2 are away, in no view, and its kernel writes by the old table.
on 2 'pkill -KILL -x clvmd; kill -KILL $(cat /run/cmirrord.pid)'
check_refusal 1 'on a node that is awaiting fencing' lvreduce -y -L-4M vg/data
check_refusal 1 'on a node that is awaiting fencing' lvconvert --mirrorlog core vg/data
cluster_up
wait_for 60 "a shorter mirror" on 1 lvreduce -y -L-4M vg/data
check_tables vg/data

# The leader's clvmd dies, and is back before node 2 has done what it was told to.
whole='clvmd.*membership .*: 3 nodes'
views=$(said_count 1 "$whole")
change_held lvconvert --mirrorlog core vg/data
on 1 'pkill -KILL -o -x clvmd; sleep 1; clvmd'
wait_for 30 "clvmd in the cluster again" said_more 1 "$whole" "$views"
worker2_signal CONT
fails bg_wait change 60
wait_for 60 "an end of it on all nodes" none_suspended
check_tables vg/data
on_all pkill -TERM -x verify	# for how long they had to wait depends on this test
writers_wait 120
for node in 1 2 3; do writers_check $node /dev/vg/data; done
wait_sync vg/data
check_legs vg/data
check_stock
