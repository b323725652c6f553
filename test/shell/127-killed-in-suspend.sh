#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrord dies while a suspend waits for it. The next one ends that suspend, though it has never
# seen the table run, and takes a table of another shape.
# long
# subjects: log
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
disk log 4M
disk leg0 16M
disk leg1 16M
daemon_start
table=$(table_ours cmt-127 $log 1024 $leg0 $leg1)
mirror_make cmt "${table/#0 32768/0 16384}"
wait_synced cmt
dd if=/dev/urandom of=/dev/mapper/cmt bs=4k count=1 oflag=direct status=none

kill -STOP "$daemon_pid"
dmsetup suspend --noflush --nolockfs cmt &
suspend_pid=$!
until_true 20 "a suspend that waits" grep -q '^State:.[DS]' /proc/$suspend_pid/status
sleep 2
daemon_kill9
daemon_start
wait $suspend_pid

until_true 20 "a longer table" dmsetup load cmt --table "$table"
dmsetup resume cmt
wait_synced cmt
dd if=/dev/urandom of=/dev/mapper/cmt bs=1M seek=12 count=1 oflag=direct status=none
mirror_remove cmt
legs_equal $leg0 $leg1
