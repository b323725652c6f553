#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Commands work, and give mirrors their full protection, while node 3 is down, also after a
# reboot of the others.
# long
# subjects: arrays cluster policy pvmove snapshots
# rig: trio-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

has_mirrored_log() { on 1 lvs -a -o lv_name vg | has "$1_mlog_mimage_1"; }

echo "== node 3 is down"
crash_fenced 3
policy_vg
on 1 lvcreate -qq -m1 -L 4M -n data vg
has_mirrored_log data
on 2 lvcreate -qq -m1 --mirrorlog disk -L 4M -n single vg
format_is 2 vg/single
wait_sync vg/single
on 2 lvconvert -y --mirrorlog mirrored vg/single
has_mirrored_log single
on 1 'lvcreate -qq -L 4M -n linear vg && lvchange -an vg/linear'
on 1 lvconvert -y --type mirror -m1 vg/linear
has_mirrored_log linear
on 1 'set -e; lvextend -L+4M vg/data; lvrename vg single other; lvcreate -s -L 4M -n snap vg/other
	lvremove -y vg/snap; lvremove -y vg/other vg/linear'
wait_sync vg/data
on 1 'pvmove -i1 -n data /dev/mapper/a /dev/mapper/b && lvchange --syncaction check vg/data'

echo "== and after a power failure of the others"
crash 1 2
arrays_boot '1 2' a b c d
on 1 cmirrorctl policy vg --mirrors 1 --activation local
on 2 lvcreate -qq -L 4M -n guest vg
has_mirrored_log guest
on_all vgchange -qq -an vg
arrays_remove
