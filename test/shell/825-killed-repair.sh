#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The commit worker dies after each commit of the repair of a first leg with a mirrored log.
# long
# subjects: arrays kills repair
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

repaired() { on 2 lvconvert -y -i1 --repair vg/data && check_layout bc/bc; }
is_marked() { get_lv 1 vg/data lv_tags | has cmirror_stale; }

arrays_vg a b c
# The temporary LV of the killed repair takes the only room.
on 1 lvcreate -qq -an -Zn -l100%PVS -n filler vg /dev/mapper/c:5-
for phase in committed recommitted; do
	gives ab/ab lvcreate -y -m1 -l4 --nosync -n data vg /dev/mapper/{a,b}
	writers_start /dev/vg/data 900 1024 10
	array_fail a
	wait_for 30 "the stale mark" is_marked
	bg 1 victim env ATPHASE_PV=/dev/mapper/b atphase vg-data $phase \
		sh -c "$(victim_command commit1 committed:0)"
	on 1 lvconvert -y -b --repair vg/data || :
	bg_wait victim 100
	echo "left as $(get_layout)"
	writers_stop /dev/vg/data
	wait_for 60 "the next repair" repaired
	wait_for 60 "the cleanup" check_swept
	wait_sync vg/data
	check_legs vg/data
	on 1 lvremove -qq -f vg/data
	array_replace a
done
arrays_remove
