#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A leg that is being replaced or moved is not the source of the copy, even after a power failure.
# long
# rig: --cluster --nodes 2 --two-node --disks 3 --token 10000
. "$RIG_SRC/test/shell/lib/good-leg.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

arrays_vg a b c
data_create a b

echo '== adding a leg would spread known damage'
damage a
ctl_says 1 3 differs scrub start --wait vg/data
check_refusal 2 'found differences' lvconvert -y -m+1 vg/data

echo '== pvmove'
on 2 pvmove -i1 $pv/a $pv/c
check_good b c
ctl_says 1 0 clean scrub start --wait vg/data

echo '== lvconvert --replace, with a power failure'
damage b
array_slow a
on 1 lvconvert -y -b --replace $pv/b vg/data $pv/a
fails check_good a
arrays_power_cycle a b c
on 1 lvchange -asy vg/data
on 2 lvconvert -y -i1 --replace $pv/b vg/data $pv/a
check_good c a

echo '== cmirrorctl replace of an inactive mirror'
on 1 lvchange -an vg/data
damage c
on 1 cmirrorctl replace --yes vg $pv/c $pv/b
check_good a b
arrays_remove
