#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Without a deadline: slow writes are reported, and an array that hangs can be taken offline.
# long
# subjects: arrays health module stalls
# rig: pair-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

outage_mirror 32M
on 1 pvchange -qq --addtag west /dev/mapper/b

echo "== slow writes"
array_target b "delay /dev/ubdb $array_offset 0 /dev/ubdb $array_offset 1500" 1
on 1 dd if=/dev/urandom of=/dev/vg/data bs=4k count=6 oflag=direct status=none
check_refusal 1 'mapper/b.* is slow: its writes take' cmirrorctl health
on 1 cmirrorctl status --json | jq -e '.mirrors[0].legs[1].slow_write_latency_us > 1000000'
on 1 cmirrorctl stats --openmetrics | has 'leg_slow_writes.*mimage_1.* 1$'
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
wait_for 30 "the alarm" has_finding 1 io-hung
check_refusal 2 'earlier requests hang' lvchange --refresh vg/data
soon 1 cmirrorctl policy vg --io-deadline $deadline_s
wait_for 30 "the warning" has_finding 1 no-deadline
soon 1 "$(block_write later 20)"
array_continue b
bg_wait earlier
guards_wait 4
deadline_remove
on 1 cmirrorctl leg online @west
legs_wait 'current current'
check_legs vg/data

echo "== it hangs while it is offline, also for a node without the mirror"
wait_for 60 "clean metadata" metadata_is_clean
on 2 lvchange -aln vg/data
on 1 cmirrorctl leg offline @west
mark_wait
array_hang b
hidden_wait 2
soon 2 lvs vg
array_continue b
on 1 cmirrorctl leg online @west
outage_nodes=1 legs_wait 'current current'
wait_for 60 "clean metadata" metadata_is_clean
stalls_remove
