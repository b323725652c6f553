#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A LUN without a log copy comes back as a snapshot. It holds the second half of one leg, and a leg
# of a mirror with a single log. Only the regions that differ are copied. Then the start of a LUN
# is restored, with old metadata but without the log copy at its end.
# long
# subjects: identity
# rig: pair-small
. "$RIG_SRC/test/shell/lib/restore.sh"

spare=d
arrays_vg a b c
on 1 lvcreate -qq -y -m1 -L16M -R512K -n data vg /dev/mapper/{a,b}
wait_sync vg/data
on 1 lvextend -qq -L+16M vg/data /dev/mapper/{c,b}
on 1 lvcreate -qq -y -m1 -L16M -R512K --mirrorlog disk -n single vg /dev/mapper/{c,b,a}
wait_sync vg/data
wait_sync vg/single

snapshot_take c
word_put 2 data 20 new
word_put 2 single 15 new
dirty_bits_wait 1
dirty_bits_wait 2
array_fail c
for lv in data single; do
	legs_wait '*failed*' vg/$lv
	mark_wait vg/$lv
done
snapshot_restore c
resync_compare 0
before=$(array_written_kib c)
array_restore c
word_check data 20 new
word_check single 15 new
written=$(($(array_written_kib c) - before))
((written >= 1024 && written <= 2048)) || die "$written KiB were written for two regions"
wait_for 60 "clean metadata" metadata_is_clean

on 1 lvremove -qq -y vg/single

echo "== the mirror is inactive meanwhile, and heals by itself"
snapshot_take c
word_put 1 data 24 idle
on 1 lvchange -an vg/data
array_fail c
mark_wait
snapshot_restore c
array_restore c
fails on 1 cmirrorctl health --cluster
wait_for 120 "clean metadata" metadata_is_clean
on 1 lvchange -asy vg/data
word_check data 24 idle

snapshot_take b
word_put 1 data 4 newer
on 1 lvchange -qq --addtag later vg/data
on 1 lvchange -qq --deltag later vg/data
dirty_bits_wait 1
array_fail b
legs_wait 'current failed'
mark_wait
snapshot_restore b count=16
before=$(array_written_kib b)
array_restore b
word_check data 4 newer
written=$(($(array_written_kib b) - before))
((written >= 512 && written <= 2048)) || die "$written KiB were written for one region"
wait_for 60 "clean metadata" metadata_is_clean
arrays_remove
