#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A clone from just before a power failure replaces the first leg's LUN. Its leg record is as new as
# the other, but it must not become the source of the recovery.
# long
# rig: --nodes 2 --two-node --cluster --disks 3 --size 100M --token 10000
. "$RIG_SRC/test/shell/lib/restore.sh"

outage_mirror 8M
snapshot_take a
word_put 1 data 0 new
arrays_power_cycle a b
on_all 'cmirrorctl accept-pv --yes vg /dev/mapper/a'	# these LUNs have no WWIDs to remember
array_fail a
array_restore c
on 1 cmirrorctl accept-pv --yes vg /dev/mapper/c
is_marked vg/data
on 2 lvchange -asy vg/data
word_check data 0 new
arrays=(a b c)
arrays_remove
