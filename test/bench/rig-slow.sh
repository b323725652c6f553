# shellcheck shell=bash disable=SC2154,SC2034
# SPDX-License-Identifier: GPL-2.0-only
# One node whose disks are the bottleneck. They are scsi_debug's, which has a queue depth and
# delays by a high-resolution timer; dm-delay has neither.
. "$RIG_SRC/test/bench/lib.sh"
size_mib=512 size_sect=$((512 * 2048)) area_mib=64	# these disks take the node's memory

# measure_slow MS DEPTH HOW ARGUMENTS...: each disk takes MS for a request, DEPTH at a time.
measure_slow() {
	# It refuses while a request is queued, such as a probe from clvmd.
	wait_for 30 "idle disks" \
		on 1 "echo $(($1 * 1000000)) > /sys/bus/pseudo/drivers/scsi_debug/ndelay"
	on 1 "echo $2 | tee /sys/block/sd?/device/queue_depth > /dev/null"
	"measure_$3" "${@:4}"
}

on 1 modprobe md-cluster
slow_disks $((size_mib + 3 * area_mib + 64)) 1000
vg_of_three
on 1 'vgextend -qq vg /dev/sda /dev/sdb && pvchange -qq --addtag near /dev/ubdb'
on 1 "mkdir -p /etc/cmirror && echo 'preferred_pv_tag = \"near\"' >> /etc/cmirror/cmirror.conf"
ours data "$size_mib" /dev/sda /dev/sdb
ours uncopied "$area_mib" --addtag cmirror_copy_buffers=no /dev/sda /dev/sdb
wait_for 30 "the tag" on 1 grep -q copy_buffers=0 /proc/cmirror
ours sites "$area_mib" /dev/sda /dev/ubdb
on 1 "dmsetup create sick --table '0 $(((area_mib + 16) * 2048)) delay /dev/ubdd 8192 20' &&
	vgextend -qq vg /dev/mapper/sick"
ours sick "$area_mib" /dev/mapper/sick /dev/sdb
plain leg /dev/sdb "$area_mib"
plain near /dev/ubdb "$area_mib"
cluster_md usual '/dev/sdc /dev/sdd'
fill /dev/vg/{sites,near} /dev/md/usual
serve "$1"
