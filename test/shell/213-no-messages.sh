#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A write of a hot region: no cluster message, no write of the log. The first write of a clean one:
# one write of the log, no message. Counted by cmirrorctl, by the log device's I/O counters and by
# corosync (what node 2 multicast for any process, membership apart).
# long
# subjects: log scale
# rig: pair --module none
. "$RIG_SRC/test/shell/lib/aux.sh"
mirror data 32M
wait_sync vg/data
counted='n["slot_writes"], n["oos_writes"], n["sb_writes"], n["sent_msgs"]'
. "$RIG_SRC/test/shell/lib/counts.sh"
wait_for 60 "a quiet node 2" quiet

expect "first write" "0 0 1, 1 0 0 0" "$(put 4k 2560 1)"
hot_begin "$(put 4k 2560 1)"
expect "100 hot writes" "0 0 0, 0 0 0 0" "$(put 4k 2561 100)"
hot_end
