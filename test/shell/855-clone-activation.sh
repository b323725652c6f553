#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node that has just booted does not activate on a clone. A VG, or one PV, can still move.
# long
# subjects: activation identity
# rig: pair-small
. "$RIG_SRC/test/shell/lib/clones.sh"

outage_mirror 8M
word_write 1 old
disk_clone a c
sum=$(disk_sum c)
word_write 1 new
on 1 lvchange -an vg/data

echo "== node 2 boots with the clone, while node 1 only has the lockspace"
crash 2
wait_for 60 "fencing of node 2" fenced 2
arrays_boot 2 b c
fails on 2 lvchange -aly --activationmode complete vg/data
refusal_wait 2 c 'is a duplicate'
on 2 lvchange -aly --activationmode degraded vg/data
outage_nodes=2 legs_wait 'failed current'
word_check new 2
word_write 2 newer

echo "== the original appears too"
array_restore a 2
outage_nodes=2 legs_wait 'current current'
on 1 lvchange -ay vg/data
heals_on a newer
on 2 'lvchange -an vg/data && lvchange -ay vg/data'
heals_on a newer
[ "$(disk_sum c)" = "$sum" ] || die "the clone was written"
on 2 dmsetup remove --retry c
wait_for 60 "clean metadata" metadata_is_clean

echo "== the whole VG moves"
on 1 vgchange -an vg
on_all dmsetup remove --retry a b
disk_clone a c
disk_clone b d
for array in c d; do array_restore $array; done
on 1 vgchange -ay vg
heals_on c newer

echo "== one PV moves"
array_fail c
word_write 1 newest
disk_clone c a
array_restore a
refusal_wait 1 a
check_refusal 1 'no PV of' cmirrorctl accept-pv --yes vg /dev/ubdb
on 1 cmirrorctl accept-pv --yes vg /dev/mapper/a
heals_on a newest
array_restore c
refusal_wait 2 c 'is a duplicate'
on_all dmsetup remove --retry c
arrays=(a d)
arrays_remove
