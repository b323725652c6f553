#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An inactive mirror and its snapshots are changed while an array is away, by the commands that
# Incus runs. Unlike the Incus test, this one also runs on Debian 12.
# long
# subjects: activation arrays snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/guests.sh"

snapshot() { on 1 lvcreate -n "$1" -s /dev/vg/"$2" -ky -l 100%ORIGIN -pr "${@:3}"; }

outage_mirror 4M
mirror idle 4M
wait_sync vg/idle
scribble 1 data
sum=$(sum_of 1 data) idle_sum=$(sum_of 1 idle)
on 1 lvchange -an vg/data vg/idle
snapshot away idle -m0 /dev/mapper/a
array_fail a

snapshot before data
check_inactive vg/data "1 2"
on 2 lvchange -aey vg/data
scribble 2 data
mark_wait
on 2 lvchange --setactivationskip y /dev/vg/data
on 2 lvchange -an vg/data
on 1 lvresize -l +100%ORIGIN -f /dev/vg/before
on 2 lvresize -L 8M -f /dev/vg/data
on 1 lvresize -l +100%ORIGIN -f /dev/vg/before
on 1 lvs --units m -o lv_size vg/before | has ' 12.00m' ||
	die "the store has not grown with its origin"
for lv in before data away idle; do on 1 lvrename /dev/vg/$lv /dev/vg/${lv}2; done
check_refusal 1 'already exists' lvrename vg/data2 idle2
check_inactive vg/data2 "1 2"

array_restore a
on 1 lvchange -K -asy vg/data2
wait_for 90 "clean metadata" nothing_is_stale
[ -n "$(get_lv 1 vg/data2 lv_skip_activation)" ] || die "the user's skip flag is gone"
check_legs vg/data2
check_sum 2 before2 "$sum"
on 1 lvresize -l +100%ORIGIN -f /dev/vg/before2
on 1 lvchange -asy vg/idle2
check_sum 2 away2 "$idle_sum"
on 1 lvremove -f vg/data2 vg/idle2
guests_end
