#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A command that waits for a copy says why it stands still. It goes on when the cause has
# ended.
# long
# subjects: arrays changes policy pvmove
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

pv=/dev/mapper

says() { wait_for 60 "'$2' from $1" grep -E "$2" "$RIG_DIR/log/bg-$1"; }

arrays_vg a b c
on 1 lvcreate -y -m1 -l1 -n data vg $pv/{a,b}
wait_sync vg/data
on 1 "lvcreate -y -asy -l5 -n kept vg $pv/a && lvcreate -y -asy -l5 -n lost vg $pv/b"
on 1 "cmirrorctl resync pause vg/data && pvmove -b -n data $pv/b $pv/c"
array_slow c
for lv in kept lost; do
	on 1 "lvconvert -y -b -m1 vg/$lv $pv/c && cmirrorctl resync pause vg/$lv"
done
on 1 cmirrorctl policy vg --mirrors 1

bg 1 move pvmove
bg 1 convert lvconvert vg/lost
bg 1 apply cmirrorctl policy vg --apply
for command in move convert apply; do
	says $command 'waits: the resync is paused; run cmirrorctl resync resume'
done

array_fail b
outage_nodes=1 legs_wait 'current failed*'
array_fail c
on 1 cmirrorctl resync resume
says move 'vg/data waits: leg . has failed; restore its PV'
says convert 'vg/lost waits: node 1 reaches no current leg'
says apply 'vg/kept waits: leg 1 has failed; restore its PV'

array_restore b
array_fast c
# Its destination had failed, but may have a full copy again before clvmd aborts the move.
if bg_wait move > /dev/null; then kept=c; else says move 'was aborted'; kept=b; fi
on 1 lvs -a -o devices vg/data_mimage_{0,1} | has "$pv/$kept" || die "vg/data is not on $kept"
bg_wait convert
bg_wait apply
for lv in data kept lost; do legs_wait 'current current' vg/$lv; done
arrays_remove
