# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Three nodes with disks in memory. The VG "setup" has the policy and the deadline that setup gives,
# and the VG "vg" has no deadline. The VG "mapped" is like the first, on linear maps.
. "$RIG_SRC/test/bench/lib.sh"
# shellcheck disable=SC2034,SC2154 # of lib.sh
size_sect=$((area_mib * 2048))

on 1 'vgcreate -qq --shared vg /dev/ubd[ab] && vgcreate -qq --shared setup /dev/ubd[cd]'
# The offset hides the labels on the disks below.
on_all "for x in g h i j; do dmsetup create map-\$x \
	--table \"0 $((size_sect + 65536)) linear /dev/ubd\$x 8192\" || exit; done"
on 1 'vgcreate -qq --shared mapped /dev/mapper/map-[gh]'
on_all 'vgchange -qq --lock-start && modprobe md-cluster'
on 1 cmirrorctl policy vg --mirrors 1
for vg in setup mapped; do
	on 1 cmirrorctl policy $vg --mirrors 1 --io-deadline 40 --fence-after 80
done
for vg in vg setup mapped; do
	on 1 lvcreate -qq -y -n data -L "$area_mib" $vg
	on_all lvchange -qq -aly $vg/data
	on 1 "$copying" await /dev/$vg/data
done
wait_for 30 "the guards" on_all "[ \$(sort -u /proc/cmirror-guard/tables | wc -l) = 8 ]"
cluster_md usual '/dev/ubde /dev/ubdf'
on_each '2 3' mdadm --assemble --quiet /dev/md/usual /dev/ubde /dev/ubdf
cluster_md mapped '/dev/mapper/map-i /dev/mapper/map-j'
on_each '2 3' mdadm --assemble --quiet /dev/md/mapped /dev/mapper/map-{i,j}
fill /dev/{vg,setup,mapped}/data /dev/md/{usual,mapped}
serve "$1"
