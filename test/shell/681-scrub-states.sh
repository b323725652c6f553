#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# Scrubs of mirrors that are exclusive, inactive, degraded, striped or created with --nosync.
# subjects: scrub
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/scrub.sh"

arrays_vg a b
mirror data 16M
wait_sync vg/data
check_refusal 2 'syncaction' lvchange --syncaction idle vg/data
on 2 lvchange --test --syncaction repair vg/data
scrub_is 2 data '.state == "idle" and .result == "none"'

on 2 lvchange -aey vg/data
bad_sector 2 data_mimage_0 5
leg_spoil data_mimage_1 9
syncaction 1 check data '.differing_bytes == 4096 and .repaired_bytes == 4096'

on 2 lvchange -an vg/data
bad_sector 1 data_mimage_1 6
syncaction 2 repair data '.result == "repaired" and .repaired_bytes == 8192'
check_inactive vg/data '1 2'

on 1 lvchange -asy vg/data
leg_target data_mimage_1 6 1 error 1
syncaction 2 check data '.result == "unreadable" and .unreadable_bytes == 1048576'
array_restore "$leg_array" 1

on 1 cmirrorctl leg offline /dev/mapper/b
on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M count=4 oflag=direct status=none
on 2 cmirrorctl scrub start
sleep 5
scrub_is 2 data '.state == "waiting" and .differing_bytes == 0'
ctl_says 1 0 'waiting at 0% .the mirror is degraded' scrub status
on 1 cmirrorctl leg online /dev/mapper/b
scrub_ends 2 data '.result == "clean"'

leg_spoil data_mimage_1 5
on 1 lvremove -y vg/data
on 2 lvcreate -y -m1 --nosync -L16M -n new vg
syncaction 1 check new '.result == "unused-differ" and .unused_bytes == 4096'
syncaction 1 check new '.result == "unused-differ"'
leg_spoil new_mimage_1 6
syncaction 1 check new '.differing_bytes == 4096 and .unused_bytes == 4096'
# A write to the old difference does not make room for the new one.
on 2 dd if=/dev/urandom of=/dev/vg/new bs=1M seek=5 count=1 oflag=direct status=none
syncaction 1 check new '.differing_bytes == 4096 and .unused_bytes == 0'
syncaction 1 repair new '.result == "repaired"'
leg_spoil new_mimage_1 5
syncaction 1 check new '.differing_bytes == 4096 and .unused_bytes == 0'
on 1 lvremove -y vg/new
wait_for 20 'the end of the alarm' on 2 cmirrorctl health

# One striped leg and one linear leg, of two segments each, with a core log.
for array in c d; do array_create $array; done
arrays+=(c d)
on 1 "vgextend vg /dev/mapper/[cd] && lvcreate -y -i2 -L8M -n odd vg /dev/mapper/[ab] &&
	lvextend -i1 -L16M vg/odd /dev/mapper/a && lvchange -an vg/odd &&
	lvconvert -y --type mirror -m1 --corelog --stripes 1 vg/odd /dev/mapper/{c,d}:0-1 &&
	lvchange -asy vg/odd"
wait_sync vg/odd
on 1 dd if=/dev/urandom of=/dev/vg/odd bs=1M count=16 oflag=direct status=none
syncaction 2 check odd '.result == "clean"'

# A repair does not copy from a leg that has become the first since the request.
on 1 lvcreate -y -m2 -L8M -n three vg /dev/mapper/{a,b,c}
wait_sync vg/three
leg_spoil three_mimage_1 5
on 1 cmirrorctl leg offline /dev/mapper/a vg/three
on 1 lvchange --syncaction repair vg/three
on 1 lvconvert -y -m1 vg/three /dev/mapper/a
scrub_ends 2 three '.differing_bytes == 4096 and .repaired_bytes == 0'
arrays_remove
