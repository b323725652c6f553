# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For the scripts of the rigs that hold the contenders: rig-*.sh. Each makes its devices, has a
# function `devices_up NODE` for a node that has booted again, and ends with `serve "$1"`.
# shellcheck disable=SC2034 # of those scripts
region_sect=1024 size_mib=1024 size_sect=$((1024 * 2048))
. "$RIG_SRC/test/bench/measure.sh"
cc -O2 -o "$RIG_DIR/dm-status" "$RIG_SRC/test/bench/dm-status.c"

# Two disks for legs, and one for the log of the local mirror.
vg_of_three() {
	RIG_DISKS=3 vg_up
	on_all modprobe dm-mirror
}

# ours NAME MIB ARGUMENTS...: with the default log, which has format 2 and a copy beside each leg.
ours() {
	on 1 lvcreate -qq -y -m1 --nosync -n "$1" -L "$2" vg "${@:3}"
	on 1 "dmsetup table vg-$1 | grep -q ' logs=[0-9:]*,[0-9:]* '"
}

# maps_create LETTER...: /dev/mapper/map-LETTER, a multipath map whose one path is /dev/ubdLETTER.
maps_create() {
	# LVM recognizes only SCSI and NVMe disks as paths.
	on_all "echo 'devices { global_filter = [ \"r|^/dev/ubd[$*]|\" ] }' \
		>> /etc/lvm/lvmlocal.conf"
	on_all "modprobe -a dm-multipath dm-service-time && for x in $*; do
		sectors=\$(blockdev --getsz /dev/ubd\$x)
		dmsetup create map-\$x --uuid mpath-\$x --table \"0 \$sectors \
			multipath 0 0 1 1 service-time 0 1 1 /dev/ubd\$x 1\" || exit; done"
}

setup_policy() { on 1 cmirrorctl policy "$1" --mirrors 1 --io-deadline 40 --fence-after 80; }

# policy_mirror VG: VG/data as its policy makes it, in sync and active on all nodes.
policy_mirror() {
	on 1 lvcreate -qq -y -n data -L "$size_mib" "$1"
	on_all lvchange -qq -aly "$1/data"
	on 1 "$copying" await "/dev/$1/data"
}

# guards_await COUNT: a mirror has four, for its legs and log copies.
guards_await() {
	wait_for 30 "the guards" on_all "[ \$(sort -u /proc/cmirror-guard/tables | wc -l) = $1 ]"
}

# Cluster MD, in sync from the start.
cluster_md() { # cluster_md NAME DISKS [OPTIONS...]
	local name=$1 disks=$2
	shift 2
	on 1 "mdadm --create /dev/md/$name --run --quiet --level=1 --raid-devices=2 --nodes=4 \
		--bitmap=clustered --assume-clean --size=$((size_sect / 2)) $* $disks"
	wait_for 60 "the link from udev" on 1 test -b "/dev/md/$name"
}

# plain NAME DISK [MIB]: an LV that all nodes have.
plain() {
	on 1 lvcreate -qq -y -an -Zn -Wn -L "${3:-$size_mib}" -n "$1" vg "$2"
	on_all lvchange -qq -asy "vg/$1"
}

# fill DEVICE...: the disks are sparse files, whose holes are quick to read and slow to write.
fill() {
	local device
	for device; do
		on 1 dd if=/dev/zero of="$device" bs=1M count="$area_mib" oflag=direct status=none
	done
}

# slow_disks MIB NS: /dev/sda to /dev/sdd, in the memory of node 1.
slow_disks() {
	on 1 "modprobe sd_mod && modprobe scsi_debug add_host=4 per_host_store=1 dev_size_mb=$1 \
		vpd_use_hostno=1 ndelay=$2"
	wait_for 60 "the slow disks" on 1 'ls /dev/sd{a,b,c,d} > /dev/null 2>&1'
}

nodes_tune() {
	# Otherwise udev probes a device after each writer closes it, during the next measurement.
	on_all "mkdir -p /run/udev/rules.d &&
		echo 'OPTIONS:=\"nowatch\"' > /run/udev/rules.d/99-bench.rules &&
		udevadm control --reload"
	# The disks hold mostly zeros, and every contender is to write what it copies.
	on_all 'file=/sys/module/dm_log_cmirror/parameters/resync_compare
		[ ! -e $file ] || echo 0 > $file'
}

# serve NAME: says "ready" to the pipe NAME.answers, and does the lines of the pipe NAME.orders
# until it is closed. Each is "SECS DEVICE COPY NODES HOW ARGUMENTS": measure_HOW, whose rows are
# the answer, and then "done".
serve() {
	local secs device copy nodes how args
	nodes_tune
	exec 3> "$1.answers"
	echo ready >&3
	while read -r secs device copy nodes how args <&4; do
		# shellcheck disable=SC2086 # words
		"measure_$how" $args
		echo 'done' >&3
	done 4< "$1.orders"
}
