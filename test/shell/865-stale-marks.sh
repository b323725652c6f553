#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Plain LVM does not activate a mirror with a stale leg, even if its PV is present. Other LVs stay
# usable, and a PV is restored only when all mirrors on it are rebuilt.
# long
# subjects: arrays metadata
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

missing_pvs() { on 1 vgs --noheadings -o vg_missing_pv_count vg 2> /dev/null | tr -d ' '; }
write() { on 2 dd if=/dev/urandom of="/dev/vg/$1" bs=4k count=1 oflag=direct status=none; }

outage_mirror 16M
echo "an offline leg that has its PV to itself, deactivated at once"
on 1 'cmirrorctl leg offline /dev/mapper/a && lvchange -an vg/data'
stock_refuses 2
check_refusal 2 'stale leg' env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
on 2 lvchange -asy vg/data
legs_wait 'offline current'
on 2 cmirrorctl leg online /dev/mapper/a
wait_for 60 "clean metadata" metadata_is_clean

echo "an offline leg beside other LVs"
mirror second 8M
on 1 lvcreate -qq -an -Zn -L 4M -n linear vg /dev/mapper/a
wait_sync vg/second
on 1 'cmirrorctl leg offline /dev/mapper/a vg/second && lvchange -an vg/second'
on 2 lvm.plain lvchange -aey vg/second vg/linear
check_inactive vg/second 2
write linear
on 2 lvchange -an vg/linear

echo "the array fails and returns while one stale mirror is inactive"
array_fail a
write data
mark_wait
array_restore a
legs_wait 'current current'
wait_for 60 "the removal of one mark" fails is_marked
[ "$(missing_pvs)" = 1 ] || die "the PV was restored with a stale leg on it"
wait_for 30 "the reason" grep -q 'missing until vg/second' "$RIG_DIR"/log/syslog-[12]
on 1 'lvchange -asy vg/second && cmirrorctl leg online /dev/mapper/a vg/second'
wait_for 60 "clean metadata" metadata_is_clean
on 1 lvchange -aey vg/linear
check_legs vg/data

echo "a repair removes the stale leg, and with it the marks"
on 1 lvremove -qq -y vg/second vg/linear
array_fail b
write data
mark_wait
on 1 'lvconvert -y --repair --use-policies vg/data && vgreduce --removemissing vg'
wait_for 60 "the removal of the marks" fails is_marked
[ -z "$(get_lv 1 vg/data lv_skip_activation)" ] || die "the linear LV is still skipped"
on_all lvchange -an vg/data
arrays_remove
