#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Health is critical while I/O to a snapshot hangs, although its origin and its server are idle.
# long
# subjects: health snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"

block=(bs=4k count=1 status=none)

arrays_vg a b c
mirror data 8M --nosync
on 1 lvcreate -s -m0 -L 8M -n snap vg/data /dev/mapper/c
on 1 dd if=/dev/zero of=/dev/vg/snap oflag=direct "${block[@]}"
wait_for 30 "good health" on 1 cmirrorctl health

on 1 dmsetup suspend --noflush --nolockfs c
bg 1 read dd if=/dev/vg/snap of=/dev/null iflag=direct "${block[@]}"
wait_for 20 "an alarm" fails on 1 cmirrorctl health
for lv in vg/data vg/snap; do
	ctl_says 1 2 'vg/data: I/O has been held for over 10 s: a snapshot waits' health $lv
done

on 1 dmsetup resume c
bg_wait read
wait_for 30 "good health" on 1 cmirrorctl health
on 1 lvremove -y vg/snap
arrays_remove
