#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With a deadline, writers go on when an array hangs during a scrub, or as the target of a move.
# A new PV gets guards too.
# long
# subjects: arrays module pvmove scrub stalls
# rig: pair-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/origins.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

arrays_vg a b c
on 1 lvcreate -y -m1 -L 32M -n data vg /dev/mapper/{a,b}
wait_sync vg/data
stalls_prepare b c
on 1 cmirrorctl policy vg --io-deadline $deadline_s
guards_wait 4
load_start

echo "== a scrub"
array_target b "delay /dev/mapper/under-b $array_offset 300 /dev/mapper/under-b $array_offset 0"
bg 1 scrub cmirrorctl scrub start --wait vg/data
wait_for 30 "the scrub" on 1 'cmirrorctl scrub status vg/data | grep running'
array_hang b
legs_wait 'current failed'
load_continues
array_continue b
array_target b "linear /dev/mapper/under-b $array_offset"
legs_wait 'current current'
bg_wait scrub 120
wait_for 90 "good health" on_all cmirrorctl health

echo "== a move"
on 1 cmirrorctl resync rate 1M vg/data
bg 1 move pvmove -i1 /dev/mapper/b /dev/mapper/c
wait_for 30 "guards on the target" on_all '[ "$(wc -l < /proc/cmirror-guard/devices)" = 3 ]'
array_hang c
wait_for 60 "abandoned writes" on 1 'cmirrorctl status --json | grep -q late-writes'
load_continues
on 1 cmirrorctl resync rate unlimited vg/data
array_continue c
bg_wait move 120 || wait_for 90 "another move" on 1 pvmove -i1 /dev/mapper/b /dev/mapper/c
[ "$(on 1 pvs --noheadings -o pv_pe_alloc_count /dev/mapper/b)" -eq 0 ]

echo "== a PV that is used as soon as it is added"
array_create d
arrays+=(d)
on 1 'vgextend vg /dev/mapper/d && lvextend -L +4M vg/data /dev/mapper/{a,d}'
guards_wait 5
load_stop
deadline_remove
healed_check
stalls_remove
