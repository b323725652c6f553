#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# While the metadata of a mirror change, its former log runs nowhere: not where cmirrord has missed
# the suspend, and where it does run the change is taken back.
# long
# subjects: changes log
# rig: trio --module none
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
replays() { cat "$RIG_DIR"/log/console-? | grep -c 'Userspace log server not found' || true; }

written() {
	writers_start /dev/vg/data 2 1024 50
	writers_wait
}

all_good() {
	local node
	check_tables vg/data
	for node in 1 2 3; do writers_check $node /dev/vg/data; done
	written
	wait_sync vg/data 120
	check_legs vg/data
}

# suspend_missed COMMAND...: neither cmirrord nor its holder hears of the suspend on node 2. The
# next one is asked for the mirror's status before the new table is there.
suspend_missed() {
	local waiting
	waiting=$(said_count 2 'stays suspended here')
	sleep 8 # a kernel that has something left to ask would not suspend without an answer
	change_held "$@"
	on 2 'pid=$(cat /run/cmirrord.pid); kill -STOP $pid; kill -KILL $(pgrep -x cm-holder) $pid'
	worker2_signal CONT
	wait_for 60 "other metadata" said_more 2 'stays suspended here' "$waiting"
	worker2_signal STOP
	on 2 'cmirrord; dmsetup status vg-data'
	worker2_signal CONT
	bg_wait change 60
	all_good
}

mirror data 24M
wait_sync vg/data
written

# A second device keeps the log running on node 2, as a late replay of the kernel would.
on 2 'dmsetup table vg-data | dmsetup create twin'
before=$(replays)
check_refusal 1 'n2: .*is still busy' lvextend -L+4M vg/data
on 2 dmsetup remove --retry twin
all_good
[ "$(replays)" = "$before" ] || die "a table that was taken back had to tell so twice"

suspend_missed lvextend -L+4M vg/data
suspend_missed lvconvert --mirrorlog core vg/data
