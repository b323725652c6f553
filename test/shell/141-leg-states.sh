#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Log format 2 on one node: each array fails under a write and returns, with a restart of cmirrord
# in between. Only the missed regions are copied.
# long
# subjects: arrays log
# rig: --module none
# shellcheck source=test/shell/lib/one-legs.sh
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one-legs.sh"
conditions=("failed current" "current failed") missed=("3 0" "0 3")

for array in 0 1; do
	say "array $array fails"
	until_true 30 "no dirty bits" key_is marks 0
	array_set $array error
	region_write 3 &
	legs_become "${conditions[array]}"
	wait $!
	replies report kind=leg-failed kind=leg-changed leg=$array condition=failed
	region_write 9
	daemon_kill9
	daemon_start --log-level info
	region_write 20 &
	legs_become "${conditions[array]}"
	wait $!
	holds_data $dm/cmt
	until_true 30 "three missed regions" key_is legs_missed "${missed[array]}"
	leg_return $array
	copied=$(daemon_stat regions_resynced)
	[ "$copied" = 3 ] || die "$copied regions were copied, not 3"
done

say "a suspended copy delays the write, but not cmirrord"
dmsetup suspend cmt-log1
region_write 25 &
sleep 1
legs_are "current current"
kill -0 $!
dmsetup resume cmt-log1
wait $!

say "only the flush before a dirty bit is cleared finds this failure"
region_write 26
mirror_load cmt-leg1 "0 32768 flakey $leg1 0 0 1000"
legs_become "current failed"
leg_return 1

if [ -z "$client" ]; then
	say "cmirrord dies between the pin and the suspend of a reload"
	replies "legs-failed uuid=$uuid legs=1" ok
	replies "$pin_request" ok
	daemon_kill9
	dmsetup suspend --noflush --nolockfs cmt &
	daemon_start --log-level info
	wait $!
	dmsetup load cmt --table "$(table_of leg0 leg1)"
	array_set 0 error
	pin_and_resume witnesses_complete=1
	region_write 27 &
	legs_become "failed current"
	wait $!
	leg_return 0
fi
mirror_remove cmt
