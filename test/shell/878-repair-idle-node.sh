#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An in-sync mirror with a core log loses its first leg while only one node writes. The idle node
# does not prevent the automatic repair.
# long
# subjects: arrays repair
# rig: pair-arrays --module none
. "$RIG_SRC/test/shell/lib/outage.sh"

arrays_vg a b
on 1 lvcreate -qq -m1 --mirrorlog core -L 4M -n data vg /dev/mapper/{b,a}
wait_sync vg/data
sleep 10	# until every clvmd has seen that
array_fail b
bg 2 write 'echo held | dd of=/dev/vg/data bs=4k conv=sync oflag=direct'
# clvmd resumes the mirror on node 1, where udev then reads the region that is out of sync.
wait_for 20 "that read" on 1 'cmirrorctl dump | grep -x needs_reload=1'
bg_wait write 90
[ "$(get_lv 1 vg/data segtype)" = linear ] || die "the mirror is not repaired"
on 1 'dd if=/dev/vg/data bs=4k count=1 iflag=direct status=none | grep -a held'
on 1 vgreduce --removemissing vg
on_all lvchange -an vg/data
arrays_remove
