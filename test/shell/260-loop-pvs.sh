#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node finds PVs above loop devices, although its udev has not seen their labels.
# long
# subjects: commands
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/arrays.sh"

for array in a b; do
	array_create $array
	for n in 1 2; do
		loop=$(on $n losetup --direct-io=on --show -f /dev/ubd$array)
		array_target $array "linear $loop $array_offset" $n
	done
done
arrays=(a b)
on_all udevadm settle
on 1 vgcreate -qq --shared vg /dev/mapper/{a,b}
on_all vgchange -qq --lock-start vg
mirror data 4M -qq
wait_sync vg/data
sleep 10
wait_for 30 'good health' on 2 cmirrorctl health --cluster
arrays_remove
on_all losetup -D
