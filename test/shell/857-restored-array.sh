#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An array comes back as a snapshot that is seconds old: under the running mirror, while the mirror
# is inactive, and as the only array. No read returns old data.
# long
# subjects: identity
# rig: pair-small
. "$RIG_SRC/test/shell/lib/restore.sh"

outage_mirror 32M
word_put 2 data 8 old
dirty_bits_wait 2
snapshot_take a
word_put 1 data 8 running
dirty_bits_wait 1
array_fail a
legs_wait 'failed current'
mark_wait
snapshot_restore a
array_restore a
word_check data 8 running
wait_for 60 "clean metadata" metadata_is_clean

snapshot_take a
word_put 2 data 16 inactive
on 1 lvchange -an vg/data
array_fail b
snapshot_restore a
check_refusal 1 'restored' lvchange -asy vg/data
array_restore b
on 1 lvchange -asy vg/data
word_check data 16 inactive
wait_for 60 "clean metadata" metadata_is_clean
arrays_remove
