#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A clone from just before a power failure replaces the first leg's LUN. Its leg record is as new as
# the other, but it must not become the source of the recovery.
# long
# subjects: identity
# rig: pair-small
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
wait_for 60 "clean metadata" metadata_is_clean

echo "== a blank LUN gets the identity of a lost PV that holds no log copy"
array_create d
on 1 'vgextend -qq vg /dev/mapper/d && lvextend -qq -L+8M vg/data /dev/mapper/d /dev/mapper/b'
wait_sync vg/data
word_put 1 data 10 tail
uuid=$(on 1 pvs --noheadings -o uuid /dev/mapper/d | xargs)
on 1 'vgcfgbackup -qq -f /tmp/before vg && vgchange -qq -an vg'
array_fail d
array_create e
on 1 pvcreate -y --uuid "$uuid" --restorefile /tmp/before /dev/mapper/e
on 1 cmirrorctl accept-pv --yes vg /dev/mapper/e
on 1 vgcfgrestore -y -f /tmp/before vg
on 1 lvchange -asy vg/data
word_check data 10 tail
arrays=(a b c d e)
arrays_remove
