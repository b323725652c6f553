#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# The loader of a table is killed behind its CTR, and the kernel sends no DTR: cmirrord finds that
# out by itself. (Loads that are only slow: test/hub/test_phantoms.c.)
# subjects: log
# rig: --module none
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
disk log 4M
disk leg0 16M
disk leg1 16M
daemon_start
long=$(table_ours cmt-131 $log 1024 $leg0 $leg1)
short=${long/#0 32768/0 16384}

given_up() { dmesg | grep -c "couldn't start dmlogd" || true; }
instances() { cmirrorctl dump | awk -F= '$1 == "instances" { n += $2 } END { print n + 0 }'; }
has_instances() { [ "$(instances)" = "$1" ]; }
log_is_free() { python3 -c "import os; os.open('$log', os.O_EXCL)" 2> /dev/null; }
writes() { dd if=/dev/urandom of=/dev/mapper/cmt bs=4k count=1 oflag=direct status=none; }

# is_asked PID: that process sleeps, and so it has for a while.
is_asked() {
	grep -q '^State:.D' "/proc/$1/status" && sleep 0.5 && grep -q '^State:.D' "/proc/$1/status"
}

# is_given_up TABLE: by a kill of its loader. It is not if kthreadd is quicker than the signal.
is_given_up() {
	local before pid
	before=$(given_up)
	kill -STOP "$daemon_pid"
	dmsetup load cmt --table "$1" &
	pid=$!
	until_true 20 "a CTR that waits" is_asked $pid
	kill -KILL $pid
	kill -CONT "$daemon_pid"
	wait $pid 2> /dev/null || true
	dmsetup clear cmt
	[ "$(given_up)" -gt "$before" ]
}
killed_load() { until_true 60 "a load that the kernel gives up" is_given_up "$1"; }

say "the first table"
dmsetup create cmt --notable
killed_load "$short"
until_true 10 "a log device that is closed" log_is_free

say "beside a table that runs, and one that is loaded"
dmsetup load cmt --table "$short"
dmsetup resume cmt
wait_synced cmt
killed_load "$short"
dmsetup load cmt --table "$short"
sleep 3
has_instances 2 || die "$(instances) instances for two tables"
dmsetup resume cmt
has_instances 1 || die "$(instances) instances for one table"
writes

say "of another shape, and the former is taken back"
dmsetup suspend --noflush --nolockfs cmt
killed_load "$long"
until_true 10 "the former shape" dmsetup load cmt --table "$short"
dmsetup resume cmt
writes
wait_synced cmt
mirror_remove cmt
until_true 10 "a log device that is closed" log_is_free
