#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two lockspaces on two regions with different members: a change in one causes no recovery in the
# other. The loss of one of three cluster regions fences no node.
# long
# subjects: heartbeat
# rig: bare --disks 6
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

# As the kernel of node 2, which is in both, counts them.
recoveries() { on 2 dmesg | grep -cE "dlm: $1: dlm_recover [0-9]+\$"; }

hb_create
on 1 'cmirrorctl region create --lockspace a /dev/mapper/hb4 &&
	cmirrorctl region create --lockspace b /dev/mapper/hb5'
on_all "case \$RIG_NODE in 1) set 4 ;; 2) set 4 5 ;; 3) set 5 ;; esac
	$hb_command \${@/#//dev/mapper/hb}"
on_each "1 2" dlm_tool join a
on_each "2 3" dlm_tool join b
on 2 cmirrorctl status || :
hb_shows 2 '^a /dev/mapper/hb4 active n1 n2$'
hb_shows 2 '^b running [0-9]+ n2 n3$'
hb_says 2 'cmirrorctl region status --json' '"region":"b",[^}]*"members":\["n2","n3"\]'
before_a=$(recoveries a) before_b=$(recoveries b)

echo "one cluster region fails on all nodes"
hb_fail 1
failed_at=$SECONDS

echo "node 3 cannot join lockspace a without its region"
fails on 3 dlm_tool join a
hb_wait_log 3 'cannot join lockspace a: this node and n1 do not use the same'
[ "$(recoveries a)" = "$before_a" ] || die "a refused join caused a recovery"

echo "node 3 enters a and leaves it, and stays in b"
on 3 'cmirrorctl region join /dev/mapper/hb4 && dlm_tool join a'
hb_refuses 3 'cmirrorctl region leave a' 'still in its lockspace'
on 3 'dlm_tool leave a && cmirrorctl region leave a'
hb_wait_log 2 'region a: n3 left'
hb_shows 2 '^b /dev/mapper/hb5 active n2 n3$'

while [ $SECONDS -lt $((failed_at + hb_dead_s + 5)) ]; do sleep 1; done
hb_shows 2 '^cluster:2 /dev/mapper/hb2 active n1 n2 n3$'
hb_shows 2 'WARNING: the heartbeat on /dev/mapper/hb1 has failed'
hb_restore 1
wait_for 20 "the region's return" hb_shows 2 '^cluster:1 /dev/mapper/hb1 active n1 n2 n3$'

echo "node 1 loses region a while it is in the lockspace"
hb_fail 4 1
hb_wait_reset 1
hb_wait_log 2 'cluster rig: n1 failed and is fenced'
wait_for 5 "the recovery of a" hb_shows 2 '^a running [0-9]+ n2$'
echo "recoveries: a $(($(recoveries a) - before_a)), b $(($(recoveries b) - before_b))"
[ "$(recoveries a)" -gt "$before_a" ] || die "no recovery in a"
[ "$(recoveries b)" = "$before_b" ] || die "a recovery in b"

echo "the daemon stops only without lockspaces, and then cleanly"
on 3 pkill -x cmirror-dlmd
hb_shows 3 'will stop when its lockspaces are released'
on 3 dlm_tool leave b
hb_stop 3
hb_shows 2 '^n3 2 left$'
hb_start 3
hb_wait_log 2 'cluster rig: n3 returned'

echo "a paused node resets when it resumes"
pause 3
hb_wait_log 2 'cluster rig: n3 failed and is fenced'
resume 3
wait_for 2 "the reset of node 3" node_gone 3
