#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A stale leg never becomes the source, even if another VG UUID has made the log unusable.
# long
# subjects: repair scrub
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/good-leg.sh"

is_marked() { get_lv 1 "$1/data" lv_tags | has cmirror_stale; }
refuses_stale() { ctl_says 1 1 'mimage_0 is stale' "${@:2}" --from $pv/a "$1/data"; }

arrays_vg a b c
array_create d
arrays+=(d)
on 1 vgcreate -qq --shared other $pv/d
on 2 vgchange -qq --lock-start other
data_create a b
# With this LV, the PV is not flagged as missing, so LVM would split the VG.
on 1 lvcreate -qq -an -Zn -L4M -n linear vg $pv/a
on 1 cmirrorctl leg offline $pv/a
data_write new
wait_for 60 'the stale mark' is_marked vg
refuses_stale vg check --repair
refuses_stale vg scrub start --repair
on 1 lvchange -an vg/data
refuses_stale vg resync start --yes
check_refusal 1 'Cannot resync' lvchange -y --resync vg/data
check_refusal 1 'another VG UUID' vgsplit vg other $pv/{a,b}
check_refusal 1 'another VG UUID' vgchange --uuid vg

echo '== plain LVM moves it'
on 1 lvm.plain vgsplit vg other $pv/{a,b}
refuses_stale other resync start --yes
check_refusal 1 'lvchange --resync|force-activate' lvconvert -y --mirrorlog core other/data
check_refusal 1 'lvchange --resync|force-activate' lvconvert -y -m0 other/data $pv/b
on 1 lvchange -y --resync other/data
on 1 lvchange -asy other/data
wait_for 60 'the rebuild' fails is_marked other
check_good a b
arrays_remove
