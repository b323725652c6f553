#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Commands work, and give mirrors their full protection, while node 3 is down: before it has ever
# run clvmd, and after a reboot of the others. An objection to log format 2 is remembered too.
# long
# subjects: arrays cluster policy pvmove snapshots
# rig: trio-arrays --module all --script-time 1200
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

clvmd_stop() { on_each "$1" 'pkill -ox clvmd; while pgrep -x clvmd; do sleep 0.2; done'; }
level_wait() { wait_for 30 "level $1" on_all grep -qx "$1" /var/lib/cmirror/format-level; }
has_mirrored_log() { on 1 lvs -a -o lv_name vg | has "$1_mlog_mimage_1"; }

echo "== nothing is known of node 3, as after an upgrade from 0.2.0"
crash_fenced 3
clvmd_stop '1 2'
on_all 'rm -f /run/cmirror/format-level /var/lib/cmirror/format-level; clvmd'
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

echo "== after an objection, only all nodes together return to format 2"
log_format 1
on 1 lvcreate -qq -m1 -L 4M -n old vg
level_wait 1
for n in 1 2; do crash $n; done
arrays_boot '1 2' a b c d
on 1 lvchange -asy vg/old
format_is 1 vg/old
check_refusal 1 'only 2 of 3' lvcreate -m1 --mirrorlog mirrored -L 4M -n refused vg
on 1 lvchange -an vg/old
start 3
cluster_up
level_wait 2

echo "== that agreement survives a power failure"
for n in 1 2 3; do crash $n; done
arrays_boot '1 2' a b c d
on 1 lvchange -asy vg/old
wait_for 60 "log format 2" format_is 2 vg/old
on 1 cmirrorctl policy vg --mirrors 1 --activation local
on 2 lvcreate -qq -L 4M -n guest vg
has_mirrored_log guest
on_all vgchange -qq -an vg
arrays_remove
