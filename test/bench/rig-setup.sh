# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Three nodes with disks in memory. The VG "setup" has the policy and the deadline that setup gives,
# and the VG "vg" has no deadline.
. "$RIG_SRC/test/bench/lib.sh"
# shellcheck disable=SC2034,SC2154 # of lib.sh
size_sect=$((area_mib * 2048))

on 1 'vgcreate -qq --shared vg /dev/ubd[ab] && vgcreate -qq --shared setup /dev/ubd[cd]'
on_all 'vgchange -qq --lock-start && modprobe md-cluster'
on 1 cmirrorctl policy vg --mirrors 1
on 1 cmirrorctl policy setup --mirrors 1 --io-deadline 40 --fence-after 80
for vg in vg setup; do
	on 1 lvcreate -qq -y -n data -L "$area_mib" $vg
	on_all lvchange -qq -aly $vg/data
	on 1 "$copying" await /dev/$vg/data
done
wait_for 30 "the guards" on_all "[ \$(sort -u /proc/cmirror-guard/tables | wc -l) = 4 ]"
cluster_md usual '/dev/ubde /dev/ubdf'
on_each '2 3' mdadm --assemble --quiet /dev/md/usual /dev/ubde /dev/ubdf
fill /dev/{vg,setup}/data /dev/md/usual
serve "$1"
