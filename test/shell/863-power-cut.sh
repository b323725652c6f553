#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The mirror runs on array b alone, and all nodes lose power. It is refused with only a, runs with
# only b, and with both rebuilds just the missed regions of a. Plain LVM does not activate it.
# long
# subjects: arrays cluster
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

outage_mirror 64M
load_start
array_fail a
load_continues
mark_wait

arrays_power_cycle a
load_lost '1 2'
check_refusal 1 'stale|not current|is current|out of date' lvchange -asy vg/data
check_inactive vg/data '1 2'
stock_refuses 2

on_all dmsetup remove --retry a
array_restore b
on_all lvchange -aay vg/data
legs_wait 'failed current'
writers_check 2 /dev/vg/data
load_start

arrays_power_cycle a b
load_lost '1 2'
stock_refuses 1
resync_compare 0
on_all lvchange -aay vg/data
healed_check
copy_check "$(array_written_kib a)"
arrays_remove
