#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The log device dies, and then cmirrord. The next one cannot open the log; yet the mirror can be
# suspended and get another log device, and the write that has waited for it ends well.
# long
# subjects: log
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
has_ended() { ! kill -0 "$1" 2> /dev/null; }
disk log 4M
disk spare 4M
disk leg0 16M
disk leg1 16M
dmsetup create cmt-log --table "0 $(sectors $log) linear $log 0"
daemon_start
mirror_make cmt "$(table_ours cmt-128 /dev/mapper/cmt-log 1024 $leg0 $leg1)"
wait_synced cmt

mirror_load cmt-log "0 $(sectors $log) error"
daemon_kill9
daemon_start
head -c 4096 /dev/urandom > $T/block
dd if=$T/block of=/dev/mapper/cmt bs=4k seek=1000 oflag=direct status=none &
write_pid=$!
until_true 60 "a failed log" eval 'cmirrorctl dump | grep -x log_failed=1 > /dev/null'
fails has_ended $write_pid

dmsetup suspend --noflush --nolockfs cmt &
suspend_pid=$!
until_true 60 "the suspend" has_ended $suspend_pid
wait $suspend_pid
until_true 30 "a table with the other log" \
	dmsetup load cmt --table "$(table_ours cmt-128 $spare 1024 $leg0 $leg1)"
dmsetup resume cmt
until_true 60 "the write" has_ended $write_pid
wait $write_pid
wait_synced cmt
mirror_remove cmt
legs_equal $leg0 $leg1
cmp -n 4096 $T/block $leg1 0 $((1000 * 4096))
