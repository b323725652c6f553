#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A suspend is killed while it waits for a write. A leg that fails later must still catch up.
# long
# subjects: changes module
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/arrays.sh"

write='dd if=/dev/urandom of=/dev/vg/data bs=4k count=1 oflag=direct'

arrays_vg a b
on 1 lvcreate -qq -y -m1 -L4M -n data vg
wait_sync vg/data

on 2 dmsetup suspend b
bg 2 writer "$write"
wait_for 20 'a write in flight' on 2 \
	'grep -v " 0$" /sys/block/$(basename $(realpath /dev/vg/data))/inflight'
fails on 2 timeout 2 dmsetup suspend --nolockfs vg-data
on 2 dmsetup resume b
bg_wait writer 30

# Node 2 keeps its paths, and so its table.
array_refuse_writes b 1
on 1 "$write"
fails on 1 cmirrorctl health
array_restore b 1
wait_for 40 'good health' on 1 cmirrorctl health
fails on 2 grep needs_resume /proc/cmirror
arrays_remove
