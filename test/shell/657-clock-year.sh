#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# One node's clock is a year ahead, then a year behind, then right. Each time, an outage heals with
# all writes, also on an inactive mirror, and scrubs are due, run and end.
# long
# subjects: arrays cluster scrub snapshots
# rig: pair-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

scrub_is() { view_is "$1" 'lv("data").scrub | .state, .result' "$2"; }
# Within two days of the time of node 1, which scrubs.
scrub_is_new() {
	scrub_is "$1" 'idle clean' &&
		view_is "$1" "lv(\"data\").scrub.time - $(on 1 date +%s) | fabs < 172800" true
}
origin_locks() { on 1 'stat -c %z /run/cmirror/clvmd/*.origin_lock'; }

# year_passes STEP ARRAY NODE: the timer of NODE finds the scrub due.
year_passes() {
	echo "== node 1: $1"
	on 1 "date -s '$1'"
	on 1 lvchange -qq -ay vg/idle
	array_fail "$2"
	legs_wait "$(without "$2")"
	mark_wait vg/idle
	on 1 lvchange -qq -an vg/idle
	load_continues
	array_restore "$2"
	legs_wait 'current current'
	wait_for 120 'the healing of both mirrors' metadata_is_clean
	on "$3" cmirrorctl scrub start --older-than 30
	for n in 1 2; do wait_for 90 "the scrub on node $n" scrub_is_new $n; done
	view_wait 1 verdict ok 60
}

outage_mirror 16M
mirror idle 4M
wait_sync vg/idle
load_start
on 1 cmirrorctl scrub start vg/data
wait_for 60 'the first scrub' scrub_is_new 1
year_passes 'now + 1 year' a 1
year_passes '2 years ago' b 2

echo "== a snapshot's lock is not taken again and again"
on 1 'lvcreate -qq -y -m1 --nosync -L 4M -n origin vg && lvcreate -qq -s -L 4M -n snap vg/origin'
taken=$(origin_locks)
sleep 6
[ "$(origin_locks)" = "$taken" ] || die "the origin's lock was taken again"
on 1 lvremove -qq -f vg/origin

year_passes 'now + 1 year' a 1
load_stop

echo '== the mirrors start without an array'
on 1 vgchange -qq -an vg
array_fail b
on 2 vgchange -qq -ay vg
array_restore b
healed_check
arrays_remove
