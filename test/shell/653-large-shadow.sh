#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Other LVM commands do not see the shadow of a large VG, whatever they make of MD signatures.
# long
# subjects: metadata scale
# rig: single-arrays --size 1G --disks 3
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"

# In the node. An open descriptor keeps each shadow PV after the command, with its contents.
extend_and_scan() {
	local node pid
	lvextend -qq -l +1 vg/m1 &
	pid=$!
	until losetup -nO BACK-FILE | grep -q cmirror; do kill -0 $pid && sleep 0.05 || return; done
	node=$(losetup -nO NAME | sort | head -n 1)
	# shellcheck disable=SC2094 # both only read
	{
		wait $pid && grep -qa m1_mimage_0 "$node" &&
			lvm.plain pvs --nolocking --config devices/md_component_detection=0 -o +uuid
	} 3< "$node"
}
no_loops() { fails on 1 grep loop /proc/partitions; }

arrays=(a b)
for array in a b; do array_create $array; done
on 1 vgcreate -qq --shared --metadatasize 8m vg /dev/mapper/{a,b}
mirrors_generate 400
on 1 lvchange -ay vg/m1
wait_sync vg/m1
array_fail a
wait_for 60 "the failed leg" legs_counted failed 1
seen=$(on 1 "$(declare -f extend_and_scan); extend_and_scan")
[[ $seen != *cmirro-rsha* ]] || die "LVM sees the shadow: $seen"
wait_for 20 "the end of the loop devices" no_loops
array_restore a
wait_for 90 "clean metadata" metadata_is_clean
check_legs vg/m1
on 1 lvchange -an vg/m1
mirrors_generate 1
arrays_remove
