#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Starts with an array missing: what the evidence allows starts, and nothing else.
# long
# subjects: activation arrays
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

healed() {
	on 1 vgchange -asy vg
	for lv; do legs_wait 'current current' "vg/$lv"; done
	wait_for 90 "clean metadata" metadata_is_clean
}

arrays_vg a b
echo "== mirrors that have never run start on either array"
on 1 'lvcreate -qq -y -an -Zn -m1 -L 16M -n data vg
	lvcreate -qq -y -an -Zn -m1 --nosync -L 4M -n other vg'
array_fail a
on 1 lvchange -asy vg/data vg/other
block_write 1 removed
array_restore a
healed data other
on 1 vgchange -an vg

echo "== outdated metadata starts only the LVs that the newer one has left alone"
array_fail a
on 1 'lvremove -y vg/data && lvcreate -y -m1 -L 16M -n data vg'
block_write 1 successor
arrays_power_cycle a
check_refusal 2 'has seen newer metadata.*force-metadata vg /dev/mapper/a' lvchange -asy vg/data
check_inactive vg/data "1 2"
on 2 lvchange -asy vg/other
array_restore b
healed data other
block_is 2 successor

echo "== a stale mark counts when the node that knew has lost its files"
on 1 'lvremove -y vg/other && lvcreate -qq -an -Zn -L 4M -n linear vg /dev/mapper/b'
on 1 'lvchange -aey vg/data && cmirrorctl leg offline /dev/mapper/b'
block_write 1 latest
mark_wait
on 1 'lvchange -an vg/data'
on 1 'rm /var/lib/cmirror/witness-* /run/cmirror/witness-*'
array_fail a
check_refusal 1 'legs are stale' lvchange -asy vg/data
array_restore a
on 1 'lvremove -y vg/linear && lvchange -asy vg/data && cmirrorctl leg online /dev/mapper/b'
healed data
block_is 2 latest
check_legs vg/data
arrays_remove
