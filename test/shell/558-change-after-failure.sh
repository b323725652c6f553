#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Extensions and snapshots succeed in the seconds before an idle mirror notices its failed array.
# long
# subjects: arrays changes snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"

arrays_vg a b
on 1 lvcreate -y -m1 -l1 -n data vg /dev/mapper/{a,b}
wait_sync vg/data
fill 1 data first

for command in 'lvextend -l+1 vg/data' 'lvcreate -s -l1 -n snap vg/data'; do
	wait_for 60 'clean metadata' metadata_is_clean
	sleep 6	# until the dirty bits are cleared
	array_fail b
	on 1 "$command"
	array_restore b
	legs_wait 'current current'
done
holds 2 snap first
on 1 lvremove -y vg/snap
check_legs vg/data
arrays_remove
