#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirror with log format 2 loses its only log, and with it the record of which leg is stale.
# long
# subjects: arrays log repair
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

arrays_vg a b c
gives ab/c lvcreate -y -m1 -l2 --nosync --mirrorlog disk -n data vg
on 1 lvcreate -qq -an -Zn -l1 -n other vg /dev/mapper/a
on 1 cmirrorctl leg offline /dev/mapper/a
stamp new
array_fail c
check_refusal 1 'data_mimage_0 is not in sync' lvconvert -f --repair vg/data
array_restore c
wait_for 30 "the log to recover" on 1 cmirrorctl leg online /dev/mapper/a
wait_for 60 "the rebuild" check_current 7

echo "== a repair is killed, and the automatic one finishes it"
array_fail c
bg 2 writer dd if=/dev/zero of=/dev/vg/data bs=4k seek=1500 count=1 oflag=direct
bg 1 victim atphase vg-data suspended sh -c "$(victim_command commit1 -)"
fails on 1 lvconvert -f --repair vg/data
bg_wait victim 60
bg_wait writer 150
check_layout ab/ab
check_stamp new
array_replace c
arrays_remove
