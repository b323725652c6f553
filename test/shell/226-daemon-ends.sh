#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# How cmirrord ends, and what the others make of it: cleanly with nothing active; by SIGTERM with a
# mirror active (as if killed); for too long (the node is fenced); its cluster software gone under
# it (it fences itself).
# long
# subjects: cluster log
. "$RIG_SRC/test/shell/lib/aux.sh"
has_members() { [ "$(get_status "$1" members)" = "$2" ]; }
stop() { # stop NODE [DAEMON]
	on "$1" "kill -TERM \$(cat /run/${2-cmirrord}.pid)
		while [ -e /run/${2-cmirrord}.pid ]; do sleep 0.1; done"
}

# nothing active: they leave, without a trace; a lockspace would keep dlm_controld from ending
stop 3 clvmd
stop 3
on 3 'ls /sys/kernel/dlm' | grep -v '^lvm_' && die "that is left of the lockspaces"
wait_for 20 "two members" has_members 1 1,2
on 3 'ls /run/cmirror' | grep -E '^(log-|cmirrord)' && die "that is left in /run/cmirror"
cluster_up
wait_for 20 "three members" has_members 1 1,2,3

mirror data 48M
wait_sync vg/data
conf_set "$(rig_ids)" 'daemon_return_timeout = 15'
for n in 1 2 3; do
	stop $n
	on $n 'ls /run/cmirror' | grep -q '^log-' || die "node $n: no file for its successor"
	cluster_up
done
on_all 'dd if=/dev/urandom of=/dev/vg/data bs=64k count=16 oflag=direct status=none'
check_active vg/data "1 2 3"
on 2 'cmirrorctl log' | grep -q 'taking them over' || die "node 2 took nothing over"

# away for too long: the coordinator keeps its lock until it is fenced
stays_away() {
	local other=$(($1 % 3 + 1)) third=$((($1 + 1) % 3 + 1))
	on "$1" 'kill -KILL $(cat /run/cmirrord.pid)'
	wait_for 60 "fencing of node $1, whose cmirrord does not return" eval "! alive $1"
	on_each "$other $third" cmirrorctl log | has 'having it fenced' ||
		die "nobody had it fenced"
	wait_sync vg/data 120 $other
	start "$1"
	cluster_up
	vg_up
	wait_for 30 "the mirror on node $1" check_active vg/data "$1"
	on "$1" cmirrorctl log | fails has 'taking them over' || die "node $1 took old state over"
}
wait_for 30 "node 1 as the coordinator" eval '[ "$(get_status 1 coordinator)" = 1 ]'
stays_away 1
stays_away 3

# corosync dies under an active mirror
corosync_dead() { # corosync_dead NODE
	wait_for 40 "the end of node $1, by itself or fenced" eval "! alive $1"
	wait_for 40 "the proof that node $1 is dead" fenced "$1"
}
on 2 'kill -KILL $(pidof corosync)' || : # the node may be gone before the answer
corosync_dead 2
start 2
cluster_up
vg_up
on 2 lvchange -asy vg/data

# the same, while cmirrord has a message to send, of a suspend: it ends by itself, with no core dump
on 2 'kill -STOP $(cat /run/cmirrord.pid)
	dmsetup suspend --noflush vg-data > /dev/null 2>&1 &
	sleep 1
	kill -KILL $(pidof corosync)
	kill -CONT $(cat /run/cmirrord.pid)' || :
corosync_dead 2
on 1 'dd if=/dev/urandom of=/dev/vg/data bs=64k count=16 oflag=direct status=none'
wait_sync vg/data 120 1
check_legs vg/data 1
