# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Three nodes with disks in memory. The VG "setup" has the policy and the deadline that setup gives,
# and the VG "vg" has no deadline. The VG "mapped" is like the first, on multipath maps.
. "$RIG_SRC/test/bench/lib.sh"
# shellcheck disable=SC2034 # of lib.sh
size_mib=1300 size_sect=$((1300 * 2048))

maps_create g h i j
on 1 'vgcreate -qq --shared vg /dev/ubd[ab] && vgcreate -qq --shared setup /dev/ubd[cd] &&
	vgcreate -qq --shared mapped /dev/mapper/map-[gh]'
on_all 'vgchange -qq --lock-start && modprobe md-cluster'
on 1 cmirrorctl policy vg --mirrors 1
for vg in setup mapped; do setup_policy $vg; done
for vg in vg setup mapped; do policy_mirror $vg; done
guards_await 8
cluster_md usual '/dev/ubde /dev/ubdf'
on_each '2 3' mdadm --assemble --quiet /dev/md/usual /dev/ubde /dev/ubdf
cluster_md mapped '/dev/mapper/map-i /dev/mapper/map-j'
on_each '2 3' mdadm --assemble --quiet /dev/md/mapped /dev/mapper/map-{i,j}
fill /dev/{vg,setup,mapped}/data /dev/md/{usual,mapped}
serve "$1"
