#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 500 shared snapshots run on a node. The next one is refused, and leaves nothing behind.
# long
# weight: 10
# rig: --nodes 1 --cluster --module all --size 1G --mem 6G --token 30000 --script-time 1800
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"

state() { on 1 'vgs -o seqno vg; dmsetup ls | sort; ls /run/cmirror/csnapd'; }

on 1 'vgcreate -qq -y --shared --metadatasize 8m vg /dev/ubd[ab]'
snapshots_each=10
mirrors_generate 51
on 1 lvchange -ay vg/m1	# csnapd's lockspace needs udev
udev_stop
bg 1 activation lvchange -ay vg/m{2..50}
bg_wait activation 900
[ "$(on 1 csnapd --status | grep -c '^lv=')" = 500 ] || die "csnapd lacks snapshots"
on 1 'echo new > /dev/mapper/vg-m50 && cmp -n 512 /dev/mapper/vg-m50_s500 /dev/zero'

before=$(state)
check_refusal 1 'at most 500 snapshots' lvcreate -s -l1 -n extra vg/m1
check_refusal 1 'at most 500 snapshots' lvchange -ay vg/m51
diff <(echo "$before") <(state) || die "a refusal has left something behind"
on 1 'lvchange -an vg/m1 && lvchange -ay vg/m51'
trap - EXIT	# removing the snapshots would take as long as activating them
power_cycle
