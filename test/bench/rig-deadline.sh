# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# One node with legs of 1 ms, and a mirror in each of two VGs. The VG "guarded" has a deadline.
. "$RIG_SRC/test/bench/lib.sh"
area_mib=64

slow_disks $((area_mib + 16)) 1000000
on 1 'vgcreate -qq --shared vg /dev/sd[ab] && vgcreate -qq --shared guarded /dev/sd[cd]'
for vg in vg guarded; do on 1 lvcreate -qq -y -m1 --nosync -n data -L $area_mib $vg; done
on 1 cmirrorctl policy guarded --io-deadline 30
wait_for 30 "the guards" on 1 "[ \$(sort -u /proc/cmirror-guard/tables | wc -l) = 4 ]"
fill /dev/{vg,guarded}/data
serve "$1"
