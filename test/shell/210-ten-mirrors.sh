#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Ten mirrors at once, one of them written, and vgchange with all of them.
# long
# subjects: log scale
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
for i in 0 1 2 3 4 5 6 7 8; do mirror m$i 8M -R 512k; done
mirror m9 8M --nosync
for i in 0 1 2 3 4 5 6 7 8 9; do
	wait_sync vg/m$i 120
	check_active vg/m$i "1 2"
done
writers_start /dev/vg/m4 4 256 100
writers_wait
writers_check 1 /dev/vg/m4
on 1 vgchange -an vg
for i in 0 1 2 3 4 5 6 7 8 9; do check_inactive vg/m$i "1 2"; done
on 2 vgchange -ay vg | has '10 logical volume(s) in volume group "vg" now active' ||
	die "vgchange does not count ten"
check_active vg/m9 "1 2"
check_synced vg/m9 2
check_handover
on 1 lvchange -asy vg
on 2 lvremove -f vg
check_gone vg/m0
