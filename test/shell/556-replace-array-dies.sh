#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The old array dies while cmirrorctl replace moves a leg. The same command rebuilds all mirrors.
# long
# subjects: arrays pvmove
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"

pv=/dev/mapper
mirrors=(data guest idle shared)

arrays_vg a b
domain east a
domain west b
array_create c
for lv in "${mirrors[@]}"; do
	mirror "$lv" 4M -qq
	fill 1 "$lv" "$lv"
	wait_sync "vg/$lv"
done
on 1 lvchange -an vg/idle
on 2 lvchange -aey vg/guest

# The pause stands for a copy of many hours, for which the other mirrors must not wait.
on 1 cmirrorctl resync pause vg/data
bg 1 replace cmirrorctl replace vg @west $pv/c
wait_for 60 'the move' grep Moved "$RIG_DIR/log/bg-replace"
array_fail b
fill 2 data later
wait_for 120 'the new legs' grep 'data: synchronizing' "$RIG_DIR/log/bg-replace"
on 1 cmirrorctl resync resume vg/data
bg_wait replace 120 || die "replace has not succeeded: $(cat "$RIG_DIR/log/bg-replace")"
fails grep 'guest: moving' "$RIG_DIR/log/bg-replace"

[ "$(on 1 vgs --noheadings -o pv_name vg | sort | xargs)" = "$pv/a $pv/c" ]
wait_for 60 'the deactivation' is_active_on idle ''
is_active_on guest 2
on 2 lvchange -asy vg/guest vg/idle
for lv in "${mirrors[@]}"; do
	check_domains "$lv" 'east west'
	outage_nodes=2 legs_wait 'current current' "vg/$lv"
	holds 2 "$lv" "${lv/data/later}"
	check_legs "vg/$lv" 2
done
arrays=(a b c)
arrays_remove
