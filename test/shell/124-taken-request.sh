#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# cmirrord dies with a request in hand. The next one has the kernel repeat it at once: by itself
# that does so after 15 s, for each such death.
# subjects: log
# rig: --module none
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
disk log 4M
disk leg0 8M
disk leg1 8M
dmsetup create cmtlog --table "0 $(sectors $log) linear $(majmin $log) 0"
daemon_start
mirror_make cmt "$(table_ours cmt-124 /dev/mapper/cmtlog 1024 $leg0 $leg1)"
wait_synced cmt

dmsetup suspend --noflush --nolockfs cmtlog # the mark waits
dd if=/dev/urandom of=/dev/mapper/cmt bs=4k count=1 seek=512 oflag=direct status=none &
writer=$!
sleep 1
kill -0 $writer || die "the write has not waited for its mark"
kill -KILL "$daemon_pid"
dmsetup resume cmtlog
until_true 10 "the end of cmirrord" eval "! kill -0 $daemon_pid 2> /dev/null"
daemon_start
wait $writer || die "the write failed"
! dmesg | grep 'cmt-124.*Request timed out' || die "the kernel has waited for its own timer"
mirror_remove cmt
legs_equal $leg0 $leg1
daemon_stop
[ ! -e /run/cmirror/inbox ] || die "nothing is active, and a file is left"
