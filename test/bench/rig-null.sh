# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
. "$RIG_SRC/test/bench/lib.sh"
on_all modprobe dm-mirror
on_all modprobe dm-log-userspace
for node in $(rig_live); do bg "$node" "null$node" nulllog; done
on_all "dmsetup create leg --table '0 $size_sect linear /dev/ubda 2048'
	dmsetup create leg0 --table '0 $size_sect linear /dev/ubda $((2 * size_sect))'
	dmsetup create leg1 --table '0 $size_sect linear /dev/ubdb $((2 * size_sect))'
	dmsetup create null --table '0 $size_sect mirror \
		userspace 4 null integrated_flush clustered-core $region_sect \
		2 /dev/mapper/leg0 0 /dev/mapper/leg1 0 1 handle_errors'"
fill /dev/mapper/{null,leg}
serve "$1"
