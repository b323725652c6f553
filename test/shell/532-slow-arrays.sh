#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Without a deadline: slow writes are reported, and an array that hangs can be taken offline.
# long
# subjects: arrays health module stalls
# rig: pair-arrays --module all --script-time 600
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

outage_mirror 32M
on 1 pvchange -qq --addtag west /dev/mapper/b

echo "== slow writes"
array_target b "delay /dev/ubdb $array_offset 0 /dev/ubdb $array_offset 1500" 1
on 1 dd if=/dev/urandom of=/dev/vg/data bs=4k count=6 oflag=direct status=none
check_refusal 1 'mapper/b.* is slow: its writes take' cmirrorctl health
array_restore b 1
on 1 dd if=/dev/urandom of=/dev/vg/data bs=4k count=20 oflag=direct status=none
wait_for 30 "good health" on 1 cmirrorctl health

echo "== leg offline for an array that hangs"
stalls_prepare b
array_hang b
bg 1 earlier "$(block_write earlier 10)"
soon 1 cmirrorctl leg offline @west
legs_are 'current offline'
soon 1 "$(block_write later 20)"
soon 2 "$(block_write later 30)"
soon 1 lvs vg
soon 2 lvs vg
mark_wait
array_continue b
bg_wait earlier
on 1 cmirrorctl leg online @west
legs_wait 'current current'
check_legs vg/data
stalls_remove
