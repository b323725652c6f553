#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# pvmove writes only the destination, unless the mirror's legs may differ.
# long
# subjects: pvmove scale
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

pv=/dev/mapper
# It neither moves nor is the source.
damage_second_leg() {
	on 1 dd if=/dev/zero of=$pv/vg-data_mimage_2 bs=1M seek=79 count=1 oflag=direct status=none
}

arrays_vg a b c d
on 1 lvcreate -y -m2 -L80M -n data vg $pv/{a,b,d}
wait_sync vg/data
move_fill
resync_compare 0
before=$(array_written_kib d)
moves 'c b d c b d' $pv/a $pv/c
written=$(($(array_written_kib d) - before))
((written < 8192)) || die "the move wrote $written KiB to the other leg"
check_legs vg/data

resync_compare 1
echo "== a region is out of sync at the start"
on 1 cmirrorctl resync pause vg/data
damage_second_leg
on 1 cmirrorctl check --repair vg/data || :
on 1 pvmove -b $pv/c $pv/a
on 1 cmirrorctl resync resume vg/data
move_wait
check_legs vg/data

echo "== cmirrord dies during the move"
on 1 cmirrorctl resync pause vg/data
on 1 pvmove -b $pv/a $pv/c
damage_second_leg
on 2 "$(victim_command cmirrord2 -:0)"
wait_for 30 "the resync" on 1 cmirrorctl resync resume vg/data
move_wait
check_legs vg/data
check_filled 2
arrays_remove
